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
    train("swarm.aot", args[0], "WithSwarm", "1");
    train("peer.aot", args[1], "WithTestcontainers");
    for (int round = 0; round <= ROUNDS; round++) {
      if (round == 1) {
        SAMPLES.clear(); // The first round warms up this JVM and the file cache.
      }
      newJvm("first answer, Swarm4J", args[0], "WithSwarm", "1");
      newJvm("first answer, Testcontainers", args[1], "WithTestcontainers");
      newJvm("first answer with an AOT cache, Swarm4J", args[0], "-XX:AOTMode=on", "-XX:AOTCache=swarm.aot", "WithSwarm", "1");
      newJvm("first answer with an AOT cache, Testcontainers", args[1], "-XX:AOTMode=on", "-XX:AOTCache=peer.aot", "WithTestcontainers");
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

  private static void train(String cache, String classPath, String... program) throws Exception {
    ProcessBuilder training = java(classPath, program).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    training.command().add(1, "-XX:AOTCacheOutput=" + cache);
    succeed(training.start());
  }

  private static ProcessBuilder java(String classPath, String... words) {
    List<String> command = new ArrayList<>(List.of("java", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", classPath));
    command.addAll(List.of(words));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }

  /** Measures the time until a new JVM prints that its containers have answered. */
  private static void newJvm(String name, String classPath, String... words) throws Exception {
    Process jvm =
        measure(
            name,
            () -> {
              Process started = java(classPath, words).start();
              if (started.inputReader().lines().noneMatch("answered"::equals)) {
                throw new IOException("the program for '" + name + "' has failed");
              }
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
