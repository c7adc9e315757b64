package io.swarm4j.model;

import java.time.Duration;

/**
 * What a task uses, or the sum over the tasks of a service or scope. CPU time and {@code
 * connections} are cumulative and include ended tasks; the other figures are of one moment.
 *
 * @param cpu CPU time used so far
 * @param memoryBytes memory in use; 0 for Java code, which shares the heap of its node
 * @param processes processes, or threads of Java code and of containers
 * @param openConnections connections from clients that are open
 * @param connections connections from clients so far
 */
public record Usage(
    Duration cpu, long memoryBytes, long processes, long openConnections, long connections) {

  /** Nothing was used. */
  public static final Usage NONE = new Usage(Duration.ZERO, 0, 0, 0, 0);

  /** The sum of both. */
  public Usage plus(Usage other) {
    return new Usage(
        cpu.plus(other.cpu),
        memoryBytes + other.memoryBytes,
        processes + other.processes,
        openConnections + other.openConnections,
        connections + other.connections);
  }
}
