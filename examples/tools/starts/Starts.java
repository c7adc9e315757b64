import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The measurements of the script {@code run}. The arguments are the program of Compose, and the
 * number of rounds that follow the first one.
 */
public class Starts {
  public static void main(String[] args) throws Exception {
    measure("new JVM", args[0], 1);
    measure("warm JVM", args[0], Integer.parseInt(args[1]));
  }

  private static void measure(String title, String compose, int rounds) throws Exception {
    List<Double> ofSwarm = new ArrayList<>();
    List<Double> ofCompose = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      ofSwarm.add(startSwarm());
      ofCompose.add(run(compose, "--progress=quiet", "up", "--wait", "--pull=never"));
      run(compose, "--progress=quiet", "down", "--volumes", "--timeout=0");
    }
    if (rounds > 0) {
      ofSwarm.sort(null);
      ofCompose.sort(null);
      System.out.printf(
          Locale.ROOT,
          "%s, median of %d: Swarm4J %.2f s, docker compose %.2f s, ratio %.2f%n",
          title,
          rounds,
          ofSwarm.get(rounds / 2),
          ofCompose.get(rounds / 2),
          ofSwarm.get(rounds / 2) / ofCompose.get(rounds / 2));
    }
  }

  private static double startSwarm() {
    long start = System.nanoTime();
    var options = ComposeOptions.builder("starts").containers(true).environment(System.getenv());
    var stack = ComposeFile.read(Path.of("compose.yml").toAbsolutePath(), options.build());
    try (Swarm swarm = Swarm.builder().workers(2).containers(stack).faults(true).start()) {
      swarm.stacks().deploy(stack);
      swarm.stacks().awaitConverged("starts", Duration.ofMinutes(2));
      return (System.nanoTime() - start) / 1e9;
    }
  }

  private static double run(String... command) throws IOException, InterruptedException {
    long start = System.nanoTime();
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException(List.of(command) + " has failed");
    }
    return (System.nanoTime() - start) / 1e9;
  }
}
