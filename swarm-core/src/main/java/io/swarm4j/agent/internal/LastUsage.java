package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Remembers the highest CPU time and connection total of a task, because the operating system
 * discards these counters when the task's processes exit. This class is thread-safe.
 */
public final class LastUsage {
  private static final long MIN_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 5_000;

  private long cpuNanos;
  private long connections;

  /**
   * Records a sample, and returns it with its cumulative values raised to the highest values seen
   * so far.
   */
  public synchronized Usage note(Usage now) {
    cpuNanos = Math.max(cpuNanos, now.cpuNanos());
    connections = Math.max(connections, now.connections());
    return new Usage(
        cpuNanos, now.memoryBytes(), now.processes(), now.openConnections(), connections);
  }

  /**
   * Returns the usage of a task that is not running. It has the last cumulative values, and zero
   * for all current values.
   */
  public synchronized Usage ofEnded() {
    return new Usage(cpuNanos, 0, 0, 0, connections);
  }

  /**
   * Samples a job's task periodically while it runs, because the task may exit at any time and its
   * counters are then lost. The interval is a tenth of the task's age, between 100 ms and 5 s,
   * which limits the share of usage that the last sample misses.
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
            job.usage().whenComplete((_, _) -> follow(job, loop, running, age + pause));
          }
        });
  }
}
