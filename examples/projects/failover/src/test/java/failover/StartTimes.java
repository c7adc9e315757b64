package failover;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.testcontainers.containers.ComposeContainer;

/**
 * Measures how long the stack takes to start with Swarm4J, with {@code docker compose up --wait} and
 * with Testcontainers, and how long a fault takes to be in force. Run {@code ./with-engine
 * start-times}.
 */
public final class StartTimes {
  private static final long MILLIS_PER_TICK = 10;

  /** The wall time and the CPU time of the whole machine for each sample, in milliseconds. */
  private final Map<String, List<long[]>> samples = new LinkedHashMap<>();

  private StartTimes() {}

  /** Takes the number of rounds. A further first round warms the JVM up, and is printed by itself. */
  public static void main(String[] args) throws Exception {
    StartTimes first = new StartTimes();
    first.round();
    first.print("in a new JVM");
    StartTimes warm = new StartTimes();
    for (int i = 0; i < Integer.parseInt(args[0]); i++) {
      warm.round();
    }
    warm.print("median");
  }

  private void round() throws Exception {
    try (Swarm swarm = measure("Swarm4J", StartTimes::startSwarm)) {
      Faults faults = swarm.faults();
      measure("partition", () -> faults.isolation("etcd1")).close();
      measure("latency", () -> faults.between("etcd1", "etcd2").latency(Duration.ofMillis(50))).close();
      measure("reset", () -> faults.between("etcd1", "etcd2").reset()).close();
      measure("freeze", () -> faults.freeze("etcd1")).close();
    }

    measure("docker compose", () -> compose("up", "--wait"));
    compose("down", "--volumes", "--timeout", "0");

    try (ComposeContainer stack = new ComposeContainer(new File("compose.yml"))) {
      measure(
          "Testcontainers",
          () -> {
            stack.withPull(false).start();
            return stack;
          });
    }
  }

  private static Swarm startSwarm() {
    ComposeOptions options =
        ComposeOptions.builder("failover").containers(true).environment(System.getenv()).build();
    Stack stack = ComposeFile.read(Path.of("compose.yml"), options);
    Swarm swarm = Swarm.builder().workers(2).containers(stack).faults(true).start();
    swarm.stacks().deploy(stack);
    swarm.stacks().awaitConverged("failover", Duration.ofMinutes(1));
    return swarm;
  }

  private static Process compose(String... words) throws IOException, InterruptedException {
    List<String> command =
        Stream.concat(Stream.of("docker", "compose", "--progress=quiet"), Stream.of(words)).toList();
    Process process = new ProcessBuilder(command).inheritIO().start();
    if (process.waitFor() != 0) {
      throw new IOException(command + " has failed");
    }
    return process;
  }

  private <T> T measure(String name, Callable<T> work) throws Exception {
    long cpu = cpuMillis();
    long start = System.nanoTime();
    T result = work.call();
    long[] sample = {(System.nanoTime() - start) / 1_000_000, cpuMillis() - cpu};
    samples.computeIfAbsent(name, first -> new ArrayList<>()).add(sample);
    return result;
  }

  /** Returns the user, nice and system time of the whole machine, which includes the engine. */
  private static long cpuMillis() throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
    return Arrays.stream(fields, 1, 4).mapToLong(Long::parseLong).sum() * MILLIS_PER_TICK;
  }

  private void print(String title) {
    samples.forEach(
        (name, all) ->
            System.out.printf(
                Locale.ROOT,
                "%s, %s: %d ms, %d ms of CPU time%n",
                name,
                title,
                median(all, 0),
                median(all, 1)));
  }

  private static long median(List<long[]> all, int column) {
    long[] sorted = all.stream().mapToLong(sample -> sample[column]).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
