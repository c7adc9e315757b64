package io.swarm4j;

import io.swarm4j.internal.explain.Sentences;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The progress of draining a node, as {@link Nodes#drainProgress} reports it.
 *
 * @param node the host name of the node
 * @param since the time at which the drain began
 * @param until the deadline at which the tasks that remain on the node are stopped
 * @param tasks the number of tasks that the node had when the drain began
 * @param remaining the tasks that are still on the node
 * @param volumes one sentence for each volume whose data only this node has
 * @param movesVolumes whether the drain moves those volumes, and ends only when they have left
 * @since 0.2.0
 */
public record DrainProgress(
    String node,
    Instant since,
    Instant until,
    int tasks,
    List<LeavingTask> remaining,
    List<String> volumes,
    boolean movesVolumes) {

  /**
   * Creates a progress report with an immutable copy of the remaining tasks.
   *
   * @param node the host name of the node
   * @param since the time at which the drain began
   * @param until the deadline at which the tasks that remain on the node are stopped
   * @param tasks the number of tasks that the node had when the drain began
   * @param remaining the tasks that are still on the node
   * @param volumes one sentence for each volume whose data only this node has
   * @param movesVolumes whether the drain moves those volumes
   * @since 0.13.0
   */
  public DrainProgress {
    remaining = List.copyOf(remaining);
    volumes = List.copyOf(volumes);
  }

  /**
   * Creates the progress report of a node without volumes.
   *
   * @param node the host name of the node
   * @param since the time at which the drain began
   * @param until the deadline at which the tasks that remain on the node are stopped
   * @param tasks the number of tasks that the node had when the drain began
   * @param remaining the tasks that are still on the node
   */
  public DrainProgress(
      String node, Instant since, Instant until, int tasks, List<LeavingTask> remaining) {
    this(node, since, until, tasks, remaining, List.of(), false);
  }

  /** {@return the number of tasks that have already left the node} */
  public int left() {
    return Math.max(0, tasks - remaining.size());
  }

  /** {@return whether all tasks have left the node, and all volumes that the drain moves} */
  public boolean isDone() {
    return remaining.isEmpty() && (!movesVolumes || volumes.isEmpty());
  }

  /**
   * Returns a description of the progress for users, including the status of each remaining task.
   */
  @Override
  public String toString() {
    String count = node + ": " + Sentences.left(left(), tasks);
    return Stream.of(
            Stream.of(remaining.isEmpty() ? count : count + ", " + Sentences.drainDeadline(until)),
            remaining.stream().map(LeavingTask::toString),
            volumes.stream())
        .flatMap(sentences -> sentences)
        .collect(Collectors.joining("; "));
  }
}
