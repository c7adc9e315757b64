package io.swarm4j.examples.bench;

import io.swarm4j.Services;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Measures how the CPU time of replacing and removing JVM tasks grows with their number. Each
 * service has two tasks that serve a published port, and all services are updated at once, and then
 * removed.
 */
final class JvmUpdateBench {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int PORT = 7000;

  private JvmUpdateBench() {}

  static List<Measurement> run(Extent extent) {
    // The large swarm comes first, so that the JIT compiler does not inflate the small figure.
    Samples many = measure(extent.of(1_000, 20), extent.samples());
    Samples few = measure(extent.of(100, 2), extent.samples());
    return List.of(
        few.update(),
        many.update(),
        growth("update", few.update(), many.update(), 11),
        few.removal(),
        many.removal(),
        growth("remove", few.removal(), many.removal(), Measurement.NO_TARGET));
  }

  private record Samples(Measurement update, Measurement removal) {}

  private static Measurement growth(String step, Measurement few, Measurement many, double target) {
    double[] ratio = {many.median() / Math.max(1, few.median())};
    return new Measurement(
        step + ": CPU of ten times the JVM tasks", "times", ratio, false, target, "");
  }

  private static Samples measure(int services, int samples) {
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
    double[] update = new double[samples];
    double[] removal = new double[samples];
    for (int i = 0; i < samples; i++) {
      try (Swarm swarm = Swarm.builder().name("bench").workers(2).image("web", server).start()) {
        Services api = swarm.services();
        forAll(
            names,
            name ->
                api.createAsync(
                    ServiceSpec.of(name, "web")
                        .withReplicas(2)
                        .withPort(0, PORT)
                        .withUpdate(atOnce)));
        await(swarm, names, started);

        long before = UpdateBench.cpu();
        forAll(
            names,
            name -> api.updateAsync(name, spec -> spec.withTask(spec.task().withForceUpdate(1))));
        await(swarm, names, started);
        update[i] = (UpdateBench.cpu() - before) / 1e6;

        before = UpdateBench.cpu();
        forAll(names, api::removeAsync);
        if (!swarm.await(view -> view.tasks().isEmpty(), LIMIT)) {
          throw new IllegalStateException("the tasks of the removed services have not ended");
        }
        removal[i] = (UpdateBench.cpu() - before) / 1e6;
      }
    }
    String what = ": " + 2 * services + " JVM tasks at once, CPU";
    return new Samples(
        new Measurement("update" + what, "ms", update, false, Measurement.NO_TARGET, ""),
        new Measurement("remove" + what, "ms", removal, false, Measurement.NO_TARGET, ""));
  }

  private static void forAll(List<String> names, Function<String, CompletionStage<?>> call) {
    names.stream()
        .map(name -> call.apply(name).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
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
