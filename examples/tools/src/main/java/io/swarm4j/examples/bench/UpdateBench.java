package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedRuntime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Measures a rolling update of 1,000 replicas on 100 nodes, 50 at a time and without a delay. The
 * tasks start and stop instantly, so the result is the orchestrator's own overhead.
 */
final class UpdateBench {
  private static final int NODES = 100;
  private static final int TASKS = 1_000;
  private static final int PARALLELISM = 50;
  private static final int WARM_UP = 10;
  private static final Duration LONG = Duration.ofMinutes(1);

  private UpdateBench() {}

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    int tasks = extent.of(TASKS, 20);
    double[] wall = new double[samples];
    double[] cpu = new double[samples];
    try (Swarm swarm =
        Swarm.builder()
            .name("bench")
            .managers(1)
            .workers(extent.of(NODES, 5))
            .network(false)
            .runtime((node, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
            .start()) {
      UpdatePolicy policy =
          UpdatePolicy.builder().parallelism(PARALLELISM).monitor(Duration.ofMillis(1)).build();
      swarm.services().create(ServiceSpec.of("web", "sim").withReplicas(tasks).withUpdate(policy));
      Waits.converged(swarm.services().await("web", LONG, Duration.ZERO));
      for (int i = -extent.of(WARM_UP, 1); i < samples; i++) {
        long cpuBefore = cpu();
        double seconds = measure(swarm, tasks);
        if (i >= 0) {
          wall[i] = seconds * 1e3;
          cpu[i] = (cpu() - cpuBefore) / 1e6;
        }
        Waits.converged(swarm.services().await("web", LONG, Duration.ZERO));
      }
    }
    String what = "update: 1k replicas, 50 at a time, ";
    return List.of(
        new Measurement(what + "wall", "ms", wall, false, 1_000, ""),
        new Measurement(what + "CPU", "ms", cpu, false, 1_000, ""));
  }

  private static double measure(Swarm swarm, int tasks) {
    CountDownLatch waiting = new CountDownLatch(tasks);
    long next = swarm.services().get("web").specVersion() + 1;
    AutoCloseable watch =
        swarm.watch(event -> {
          if (event instanceof SwarmEvent.TaskChanged moved
              && moved.isTransition()
              && moved.after().state() == TaskState.RUNNING
              && moved.after().specVersion() == next) {
            waiting.countDown();
          }
        });
    long begin = System.nanoTime();
    swarm.services().update("web", spec -> spec.withTask(spec.task().withForceUpdate(next)));
    try (watch) {
      if (!waiting.await(LONG.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException(waiting.getCount() + " tasks were not replaced");
      }
    } catch (Exception failed) {
      throw new IllegalStateException("the update could not be measured", failed);
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  /** Returns the CPU time of this process in nanoseconds, or 0 if the JVM does not report it. */
  static long cpu() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }
}
