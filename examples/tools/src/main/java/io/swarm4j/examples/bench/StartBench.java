package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the time from calling the builder until the first task is running, for a swarm with 3
 * managers and 5 workers. It also measures how long closing the swarm takes.
 */
final class StartBench {
  private static final int WARM_UP = 30;

  private StartBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    double[] start = new double[samples];
    double[] close = new double[samples];
    for (int i = -extent.of(WARM_UP, 1); i < samples; i++) {
      long begin = System.nanoTime();
      Swarm swarm =
          Swarm.builder()
              .name("bench")
              .managers(3)
              .workers(5)
              .image("idle", task -> task.awaitStop())
              .start();
      long running;
      try {
        swarm.services().create(ServiceSpec.of("web", "idle"));
        Waits.converged(swarm.services().await("web", Duration.ofSeconds(10), Duration.ZERO));
        running = System.nanoTime();
      } finally {
        swarm.close();
      }
      if (i >= 0) {
        start[i] = (running - begin) / 1e6;
        close[i] = (System.nanoTime() - running) / 1e6;
      }
    }
    List<Measurement> results = new ArrayList<>();
    results.add(
        new Measurement(
            "start: builder to first RUNNING", "ms", start, false, 50, "SwarmKit 2,100 ms"));
    results.add(new Measurement("start: close", "ms", close, false, 100, ""));
    results.addAll(FirstTaskBench.run(extent));
    return results;
  }
}
