package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the time from creating a service with one task until the task is running, on an idle
 * swarm in this JVM.
 */
final class CreateBench {
  private static final int CREATES = 300;
  private static final int WARM_UP = 600;

  private CreateBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    double[] medians = new double[samples];
    double[] tails = new double[samples];
    try (Swarm swarm = swarm()) {
      measure(swarm, extent.of(WARM_UP, 1));
      for (int i = 0; i < samples; i++) {
        double[] each = measure(swarm, extent.of(CREATES, 3));
        medians[i] = Median.of(each);
        tails[i] = each[each.length * 99 / 100];
      }
    }
    return List.of(
        new Measurement("create: to RUNNING, median", "ms", medians, false, 5, "SwarmKit 200 ms"),
        new Measurement("create: to RUNNING, p99", "ms", tails, false, 50, ""));
  }

  static Swarm swarm() {
    return Swarm.builder()
        .name("bench")
        .managers(1)
        .workers(2)
        .image("idle", task -> task.awaitStop())
        .start();
  }

  /**
   * Creates and removes a service {@code count} times, and returns the milliseconds until its task
   * was running, in ascending order.
   */
  static double[] measure(Swarm swarm, int count) {
    double[] each = new double[count];
    for (int i = 0; i < count; i++) {
      long begin = System.nanoTime();
      swarm.services().create(ServiceSpec.of("web", "idle"));
      Waits.converged(swarm.services().await("web", Duration.ofSeconds(10), Duration.ZERO));
      each[i] = (System.nanoTime() - begin) / 1e6;
      swarm.services().remove("web");
      Waits.until(swarm, view -> view.taskCount() == 0, Duration.ofSeconds(10));
    }
    Arrays.sort(each);
    return each;
  }
}
