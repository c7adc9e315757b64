package io.swarm4j.model;

import java.time.Duration;

/**
 * The resource usage of a task, or the total usage of the tasks of a service or scope. {@code cpu}
 * and {@code connections} are cumulative and include finished tasks. The other components are
 * current values. See {@code docs/usage.md} in the manual.
 *
 * @param cpu the CPU time consumed so far
 * @param memoryBytes the memory in use, in bytes. It is 0 for Java code, which shares the heap of
 *     its node
 * @param processes the number of processes, or the number of threads for Java code and containers
 * @param openConnections the number of client connections that are currently open
 * @param connections the number of client connections so far
 * @since 0.3.0
 */
public record Usage(
    Duration cpu, long memoryBytes, long processes, long openConnections, long connections) {

  /** The usage in which all values are zero. */
  public static final Usage NONE = new Usage(Duration.ZERO, 0, 0, 0, 0);

  /**
   * {@return the component-wise sum of this usage and another}
   *
   * @param other the usage to add
   */
  public Usage plus(Usage other) {
    return new Usage(
        cpu.plus(other.cpu),
        memoryBytes + other.memoryBytes,
        processes + other.processes,
        openConnections + other.openConnections,
        connections + other.connections);
  }
}
