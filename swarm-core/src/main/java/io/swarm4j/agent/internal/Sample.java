package io.swarm4j.agent.internal;

import io.swarm4j.model.TaskId;

/**
 * One node's measurement of a task's resource usage.
 *
 * <p>Connections are counted in one of two ways. If the task is a container with its own network
 * stack, its runtime provides the total in {@code connections}. Otherwise, each node counts the
 * connections that it forwards to the task, and reports them in {@code newConnections}. Each of
 * these connections is reported only once, so it is never counted if that sample is lost.
 *
 * @param cpuNanos the CPU time since the task started, in nanoseconds
 * @param open the number of open connections
 * @param connections the total number of connections since the task started, if its runtime counts
 *     them
 * @param newConnections the number of connections that this node has forwarded to the task since
 *     its last sample
 */
public record Sample(
    TaskId task,
    long cpuNanos,
    long memoryBytes,
    long processes,
    long open,
    long connections,
    long newConnections) {

  /** Returns a sample that contains only the cumulative CPU time and connection total. */
  public static Sample ofTotals(TaskId task, long cpuNanos, long connections) {
    return new Sample(task, cpuNanos, 0, 0, 0, connections, 0);
  }

  /** Returns a sample that contains only the connections that a node has forwarded to a task. */
  public static Sample ofConnections(TaskId task, long open, long newConnections) {
    return new Sample(task, 0, 0, 0, open, 0, newConnections);
  }

  /**
   * Returns a copy with only the cumulative CPU time and connection total. Unlike an increment, a
   * total can safely be reported more than once.
   */
  public Sample repeatable() {
    return ofTotals(task, cpuNanos, connections);
  }
}
