package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.SimulatedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from creating a service with 10,000 replicas on 1,000 simulated nodes until all
 * tasks are running. This exercises the control loop, the store and the dispatcher.
 */
final class ScaleBench {
  private static final int NODES = 1_000;
  private static final int TASKS = 10_000;
  private static final int WARM_UP = 5;

  private ScaleBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    int tasks = extent.of(TASKS, 100);
    int warmUp = extent.of(WARM_UP, 1);
    double[] rates = new double[samples];
    try (Swarm swarm = swarm(extent.of(NODES, 10))) {
      for (int i = -warmUp; i < samples; i++) {
        double seconds = measure(swarm, "web" + (i + warmUp), tasks);
        if (i >= 0) {
          rates[i] = tasks / seconds;
        }
      }
    }
    return List.of(
        new Measurement(
            "scale: 10k replicas, 1k nodes",
            "tasks/s",
            rates,
            true,
            10_000,
            "SwarmKit 78 to 600 tasks/s"));
  }

  static Swarm swarm(int nodes) {
    return Swarm.builder()
        .name("bench")
        .managers(1)
        .workers(nodes)
        .network(false)
        .runtime((node, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
        .start();
  }

  /**
   * Creates a service and returns the seconds until all its tasks were running. The service is
   * removed before the method returns.
   */
  static double measure(Swarm swarm, String service, int tasks) {
    CountDownLatch waiting = new CountDownLatch(tasks);
    AutoCloseable watch =
        swarm.watch(event -> {
          if (event instanceof SwarmEvent.TaskChanged moved
              && moved.isTransition()
              && moved.after().state() == TaskState.RUNNING) {
            waiting.countDown();
          }
        });
    long begin = System.nanoTime();
    swarm.services().create(ServiceSpec.of(service, "sim").withReplicas(tasks));
    boolean all = await(waiting);
    double seconds = (System.nanoTime() - begin) / 1e9;
    close(watch);
    if (!all) {
      throw new IllegalStateException(
          waiting.getCount() + " of " + tasks + " tasks are not running");
    }
    swarm.services().remove(service);
    Waits.until(swarm, view -> view.taskCount() == 0, Duration.ofMinutes(1));
    return seconds;
  }

  private static boolean await(CountDownLatch latch) {
    try {
      return latch.await(60, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static void close(AutoCloseable watch) {
    try {
      watch.close();
    } catch (Exception failed) {
      throw new IllegalStateException("a watch could not be closed", failed);
    }
  }
}
