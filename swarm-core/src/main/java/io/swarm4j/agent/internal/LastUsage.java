package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The highest cumulative figures of a task whose counters vanish with its processes. Thread-safe.
 */
public final class LastUsage {
  private static final long MIN_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 5_000;

  private long cpuNanos;
  private long connections;

  /** Notes a sample, and returns it with figures that are not below earlier ones. */
  public synchronized Usage note(Usage now) {
    cpuNanos = Math.max(cpuNanos, now.cpuNanos());
    connections = Math.max(connections, now.connections());
    return new Usage(
        cpuNanos, now.memoryBytes(), now.processes(), now.openConnections(), connections);
  }

  /** The figures of a task that does not run. */
  public synchronized Usage ofEnded() {
    return new Usage(cpuNanos, 0, 0, 0, connections);
  }

  /**
   * Samples a task of a job while it runs, because it ends without notice. The pause is a tenth of
   * its age, which bounds the share that the last sample misses.
   */
  public static void follow(Container job, Loop loop, BooleanSupplier running) {
    follow(job, loop, running, 0);
  }

  private static void follow(Container job, Loop loop, BooleanSupplier running, long age) {
    long pause = Math.max(MIN_PAUSE_MILLIS, Math.min(age / 10, MAX_PAUSE_MILLIS));
    loop.schedule(
        Duration.ofMillis(pause),
        () -> {
          if (running.getAsBoolean()) {
            job.usage().whenComplete((usage, failure) -> follow(job, loop, running, age + pause));
          }
        });
  }
}
