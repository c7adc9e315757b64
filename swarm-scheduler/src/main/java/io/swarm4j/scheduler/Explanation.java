package io.swarm4j.scheduler;

import io.swarm4j.model.Account;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.scheduler.internal.PlacementEngine;
import io.swarm4j.scheduler.internal.Scheduler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains whether each node could run a task now, and what the swarm is doing about the task. See
 * {@code docs/observing.md} in the manual.
 *
 * @param task the id of the task
 * @param verdicts one verdict for each node, ordered by node id; only the verdict of that node if
 *     the task is bound to a node
 * @param summary the message that the task's status shows if no node is suitable, or an empty
 *     string if a node is suitable
 * @param reason the summary in structured form, which has no entries if a node is suitable
 * @param remedies up to three changes that would each make the task placeable, smallest change
 *     first; empty if a node is suitable
 * @param account the task's desired state, its actual state, and what the swarm is doing about the
 *     difference; null if the explanation comes directly from a {@link Scheduler} or {@link
 *     PlacementEngine}
 */
public record Explanation(
    TaskId task,
    List<Verdict> verdicts,
    String summary,
    Reason.NoSuitableNode reason,
    List<Remedy> remedies,
    @Nullable Account account) {

  /** Creates an explanation that has no remedies and no {@link #account}. */
  public Explanation(
      TaskId task, List<Verdict> verdicts, String summary, Reason.NoSuitableNode reason) {
    this(task, verdicts, summary, reason, List.of(), null);
  }

  public Explanation {
    verdicts = List.copyOf(verdicts);
    remedies = List.copyOf(remedies);
  }

  /** Returns whether at least one node can run the task. */
  public boolean isPlaceable() {
    return verdicts.stream().anyMatch(Verdict.Suits.class::isInstance);
  }

  /**
   * Returns a copy of this explanation with the given account, which describes the task's desired
   * state, its actual state, and what the swarm is doing about the difference.
   *
   * @since 0.2.0
   */
  public Explanation withAccount(Account whole) {
    return new Explanation(task, verdicts, summary, reason, remedies, whole);
  }

  /** Returns the explanation as a short text for users. */
  @Override
  public String toString() {
    return account != null ? account.toString() : isPlaceable() ? "a node can take it" : summary;
  }
}
