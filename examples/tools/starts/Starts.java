import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The measurements of the script {@code run}. The arguments are the program of Compose, the number
 * of rounds that follow the first one, and whether the swarm has faults. Each round prints a line
 * of samples. Without arguments, the program reads such lines and prints their medians.
 */
public class Starts {
  /** The unit of the counters in {@code /proc/stat}, per second. */
  private static final double TICKS = 100;

  public static void main(String[] args) throws Exception {
    if (args.length == 0) {
      var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      List<String[]> rounds = input.lines().map(line -> line.split(" ")).toList();
      rounds.stream()
          .map(round -> round[0])
          .distinct()
          .sorted()
          .forEach(kind -> report(kind, rounds));
      return;
    }
    String compose = args[0];
    boolean faults = Boolean.parseBoolean(args[2]);
    for (int round = 0; round <= Integer.parseInt(args[1]); round++) {
      String ofSwarm = startSwarm(faults);
      Reading start = Reading.now();
      run(compose, "--progress=quiet", "up", "--wait", "--pull=never");
      String kind = (faults ? "with" : "without") + "-faults,-" + (round == 0 ? "new" : "warm");
      System.out.println(kind + " " + ofSwarm + " " + start.elapsed());
      run(compose, "--progress=quiet", "down", "--volumes", "--timeout=0");
    }
  }

  private static void report(String kind, List<String[]> all) {
    List<String[]> rounds = all.stream().filter(round -> round[0].equals(kind)).toList();
    System.out.printf(
        Locale.ROOT,
        "%s JVM, median of %d: Swarm4J %.2f s (CPU %.2f s), docker compose %.2f s (CPU %.2f s), ratio %.2f%n",
        kind.replace('-', ' '),
        rounds.size(),
        median(rounds, 1),
        median(rounds, 2),
        median(rounds, 3),
        median(rounds, 4),
        median(rounds, 1) / median(rounds, 3));
  }

  private static double median(List<String[]> rounds, int column) {
    return rounds.stream()
        .mapToDouble(round -> Double.parseDouble(round[column]))
        .sorted()
        .toArray()[rounds.size() / 2];
  }

  private static String startSwarm(boolean faults) throws IOException {
    Reading start = Reading.now();
    var options = ComposeOptions.builder("starts").containers(true).environment(System.getenv());
    var stack = ComposeFile.read(Path.of("compose.yml").toAbsolutePath(), options.build());
    try (Swarm swarm = Swarm.builder().workers(2).containers(stack).faults(faults).start()) {
      swarm.stacks().deploy(stack);
      swarm.stacks().awaitConverged("starts", Duration.ofMinutes(2));
      return start.elapsed();
    }
  }

  private static void run(String... command) throws IOException, InterruptedException {
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException(List.of(command) + " has failed");
    }
  }

  /** The clock and the CPU time of the whole machine, in seconds. */
  private record Reading(double clock, double cpu) {
    static Reading now() throws IOException {
      String[] counters = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +");
      long busy = 0;
      for (int column : new int[] {1, 2, 3, 6, 7}) {
        busy += Long.parseLong(counters[column]);
      }
      return new Reading(System.nanoTime() / 1e9, busy / TICKS);
    }

    String elapsed() throws IOException {
      Reading end = now();
      return (end.clock - clock) + " " + (end.cpu - cpu);
    }
  }
}
