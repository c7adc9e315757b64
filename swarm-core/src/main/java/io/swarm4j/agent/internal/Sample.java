package io.swarm4j.agent.internal;

import io.swarm4j.model.TaskId;

/**
 * What one node has measured of a task.
 *
 * <p>Connections are counted in one of two ways. A container with a network stack of its own knows
 * their total. Otherwise they are counted where they are handed to the task, which may be on
 * several nodes, and each of these reports a connection once: a lost report loses it.
 *
 * @param cpuNanos CPU time since the task started
 * @param open connections that are open
 * @param connections total since the task started, if its runtime counts them
 * @param newConnections those that this node has handed to it since its last sample
 */
public record Sample(
    TaskId task,
    long cpuNanos,
    long memoryBytes,
    long processes,
    long open,
    long connections,
    long newConnections) {

  /** Cumulative figures alone. */
  public static Sample ofTotals(TaskId task, long cpuNanos, long connections) {
    return new Sample(task, cpuNanos, 0, 0, 0, connections, 0);
  }

  /** Connections that a node has handed to a task. */
  public static Sample ofConnections(TaskId task, long open, long newConnections) {
    return new Sample(task, 0, 0, 0, open, 0, newConnections);
  }

  /** The part that may be reported twice. */
  public Sample repeatable() {
    return ofTotals(task, cpuNanos, connections);
  }
}
