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
 * @since 0.2.0
 */
public record DrainProgress(
    String node, Instant since, Instant until, int tasks, List<LeavingTask> remaining) {

  /**
   * Creates a progress report with an immutable copy of the remaining tasks.
   *
   * @param node the host name of the node
   * @param since the time at which the drain began
   * @param until the deadline at which the tasks that remain on the node are stopped
   * @param tasks the number of tasks that the node had when the drain began
   * @param remaining the tasks that are still on the node
   */
  public DrainProgress {
    remaining = List.copyOf(remaining);
  }

  /** {@return the number of tasks that have already left the node} */
  public int left() {
    return Math.max(0, tasks - remaining.size());
  }

  /** {@return whether all tasks have left the node} */
  public boolean isDone() {
    return remaining.isEmpty();
  }

  /**
   * Returns a description of the progress for users, including the status of each remaining task.
   */
  @Override
  public String toString() {
    String count = node + ": " + Sentences.left(left(), tasks);
    return isDone()
        ? count
        : Stream.concat(
                Stream.of(count + ", " + Sentences.drainDeadline(until)),
                remaining.stream().map(LeavingTask::toString))
            .collect(Collectors.joining("; "));
  }
}
