import io.swarm4j.Swarm;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/**
 * Builds and pushes one folder through a tenant's API and through the docker CLI, in a random
 * order. A build without cached layers gets new random files.
 */
public class Builds {
  private static final String REGISTRY = "localhost:5000";
  private static final int SAMPLES = 5;
  private static final double TICKS = 100;
  private static final Random RANDOM = new Random();

  /** The elapsed time of a build, and the CPU time of the whole machine, in seconds. */
  record Sample(double seconds, double cpu) {}

  record Side(Path folder, Callable<?> build, List<Sample> samples) {
    double median(ToDoubleFunction<Sample> part) {
      return samples.stream().skip(1).mapToDouble(part).sorted().toArray()[SAMPLES / 2];
    }
  }

  public static void main(String[] args) throws Exception {
    Path work = Path.of(args[0]);
    String config =
        "{version: 0.1, http: {addr: '127.0.0.1:5000'}, storage: {filesystem: {rootdirectory: '%s'}}}";
    Path file =
        Files.writeString(work.resolve("registry.yml"), config.formatted(work.resolve("images")));
    Process registry =
        new ProcessBuilder("docker-registry", "serve", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (Swarm swarm = Swarm.builder().docker().start()) {
      shell("docker tag swarm4j/base localhost/base");
      Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
      swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withUnisolatedBuilds(Duration.ofHours(1)));
      for (int files : List.of(10, 5000)) {
        for (boolean cached : List.of(false, true)) {
          compare(acme, work, files, cached);
        }
      }
    } finally {
      registry.destroy();
    }
  }

  private static void compare(Swarm acme, Path work, int files, boolean cached) throws Exception {
    Path own = work.resolve("own-" + files);
    Path plain = work.resolve("plain-" + files);
    String name = REGISTRY + "/plain/web:1";
    Side ours =
        new Side(
            own,
            () -> acme.images().build(own, REGISTRY + "/acme/web:1", _ -> {}),
            new ArrayList<>());
    Side cli =
        new Side(
            plain,
            () -> shell("docker build -t " + name + " " + plain + " && docker push " + name),
            new ArrayList<>());
    List<Side> sides = new ArrayList<>(List.of(ours, cli));
    for (int sample = 0; sample <= SAMPLES; sample++) {
      Collections.shuffle(sides, RANDOM);
      for (Side side : sides) {
        if (!cached) {
          fill(side.folder(), files);
        }
        double cpu = cpuSeconds();
        long begun = System.nanoTime();
        side.build().call();
        side.samples().add(new Sample((System.nanoTime() - begun) / 1e9, cpuSeconds() - cpu));
      }
    }
    System.out.printf(
        Locale.ROOT,
        "| %d files | %s | %.2f s | %.2f s | %.2f | %.2f | %.2f |%n",
        files,
        cached ? "yes" : "no",
        ours.median(Sample::seconds),
        cli.median(Sample::seconds),
        ours.median(Sample::seconds) / cli.median(Sample::seconds),
        ours.median(Sample::cpu),
        cli.median(Sample::cpu));
  }

  private static void fill(Path folder, int files) throws IOException {
    Files.createDirectories(folder.resolve("app"));
    Files.writeString(
        folder.resolve("Dockerfile"), "FROM localhost/base\nCOPY app /app\nRUN ls /app > /list\n");
    byte[] content = new byte[10_000];
    for (int number = 0; number < files; number++) {
      RANDOM.nextBytes(content);
      Files.write(folder.resolve("app/" + number), content);
    }
  }

  private static String shell(String line) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    if (process.waitFor() != 0) {
      throw new IOException(line + " has failed: " + output);
    }
    return output;
  }

  private static double cpuSeconds() throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split("\\s+", -1);
    return (Long.parseLong(fields[1]) + Long.parseLong(fields[3])) / TICKS;
  }
}
