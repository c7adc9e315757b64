import io.swarm4j.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints the median time of each kind of start, and the CPU time of the whole machine. The arguments are the two class paths. */
public final class Starts {
  private static final int ROUNDS = 5;
  private static final int SERVICES = 10;
  private static final long MILLIS_PER_TICK = 10;

  private static final Map<String, List<long[]>> SAMPLES = new LinkedHashMap<>();

  private Starts() {}

  public static void main(String[] args) throws Exception {
    Files.writeString(
        Path.of("compose.yml"),
        IntStream.range(0, SERVICES)
            .mapToObj(i -> "  s" + i + ": {image: '" + System.getenv("IMAGE") + "', pull_policy: never}\n")
            .collect(Collectors.joining("", "name: starts\nservices:\n", "")));
    for (int round = 0; round <= ROUNDS; round++) {
      if (round == 1) {
        SAMPLES.clear(); // The first round warms up this JVM and the file cache.
      }
      newJvm("first answer, Swarm4J", args[0], "WithSwarm", "1");
      newJvm("first answer, Testcontainers", args[1], "WithTestcontainers");
      measure("ten services, Swarm4J", () -> WithSwarm.converge(SERVICES)).close();
      measure("ten services, Compose", () -> compose("up", "--wait"));
      compose("down");
    }
    newJvm("ten ports with new containers", args[0], "WithSwarm", "10", "data");
    for (int round = 0; round < ROUNDS; round++) {
      newJvm("ten ports after detach()", args[0], "WithSwarm", "10", "data");
    }
    SAMPLES.forEach(
        (name, all) ->
            System.out.printf(Locale.ROOT, "%s: %d ms, %d ms of CPU time%n", name, median(all, 0), median(all, 1)));
  }

  /** Measures the time until a new JVM prints its first line. */
  private static void newJvm(String name, String classPath, String... program) throws Exception {
    List<String> command = new ArrayList<>(List.of("java", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", classPath));
    command.addAll(List.of(program));
    Process jvm =
        measure(
            name,
            () -> {
              Process started = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
              started.inputReader().readLine();
              return started;
            });
    succeed(jvm);
  }

  private static Process compose(String... words) throws IOException, InterruptedException {
    Stream<String> command = Stream.concat(Stream.of("docker", "compose", "--progress=quiet"), Stream.of(words));
    return succeed(new ProcessBuilder(command.toList()).inheritIO().start());
  }

  private static Process succeed(Process process) throws IOException, InterruptedException {
    if (process.waitFor() != 0) {
      throw new IOException("a measured program has failed");
    }
    return process;
  }

  private static <T> T measure(String name, Callable<T> work) throws Exception {
    long cpu = cpuMillis();
    long start = System.nanoTime();
    T result = work.call();
    long[] sample = {(System.nanoTime() - start) / 1_000_000, cpuMillis() - cpu};
    SAMPLES.computeIfAbsent(name, first -> new ArrayList<>()).add(sample);
    return result;
  }

  private static long cpuMillis() throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
    return Arrays.stream(fields, 1, 4).mapToLong(Long::parseLong).sum() * MILLIS_PER_TICK;
  }

  private static long median(List<long[]> all, int column) {
    return all.stream().mapToLong(sample -> sample[column]).sorted().toArray()[all.size() / 2];
  }
}
