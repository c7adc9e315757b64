package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures how the CPU time of replacing JVM tasks grows with their number. Each service has two
 * tasks that serve a published port, and all services are updated at once.
 */
final class JvmUpdateBench {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int PORT = 7000;

  private JvmUpdateBench() {}

  static List<Measurement> run(Extent extent) {
    // The large swarm comes first, so that the JIT compiler does not inflate the small figure.
    Measurement many = measure(extent.of(1_000, 20), extent.samples());
    Measurement few = measure(extent.of(100, 2), extent.samples());
    double[] ratio = {many.median() / Math.max(1, few.median())};
    return List.of(
        few,
        many,
        new Measurement("update: CPU of ten times the JVM tasks", "times", ratio, false, 12, ""));
  }

  private static Measurement measure(int services, int samples) {
    Semaphore started = new Semaphore(0);
    JvmImage server =
        task -> {
          task.serve(PORT, connection -> {});
          started.release();
          task.awaitStop();
        };
    UpdatePolicy atOnce =
        UpdatePolicy.builder().parallelism(0).monitor(Duration.ofMillis(1)).build();
    List<String> names = IntStream.range(0, services).mapToObj(i -> "web" + i).toList();
    double[] cpu = new double[samples];
    try (Swarm swarm = Swarm.builder().name("bench").workers(2).image("web", server).start()) {
      for (String name : names) {
        swarm
            .services()
            .create(
                ServiceSpec.of(name, "web").withReplicas(2).withPort(0, PORT).withUpdate(atOnce));
      }
      await(swarm, names, started);
      for (int i = 0; i < samples; i++) {
        long round = i + 1L;
        long before = UpdateBench.cpu();
        names.stream()
            .map(name ->
                swarm
                    .services()
                    .updateAsync(name, spec -> spec.withTask(spec.task().withForceUpdate(round)))
                    .toCompletableFuture())
            .toList()
            .forEach(CompletableFuture::join);
        await(swarm, names, started);
        cpu[i] = (UpdateBench.cpu() - before) / 1e6;
      }
    }
    return new Measurement(
        "update: " + 2 * services + " JVM tasks at once, CPU",
        "ms",
        cpu,
        false,
        Measurement.NO_TARGET,
        "");
  }

  private static void await(Swarm swarm, List<String> services, Semaphore started) {
    try {
      if (!started.tryAcquire(2 * services.size(), LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "only " + started.availablePermits() + " tasks have started");
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the update could not be measured", stopped);
    }
    services.forEach(name -> Waits.converged(swarm.services().await(name, LIMIT, Duration.ZERO)));
  }
}
