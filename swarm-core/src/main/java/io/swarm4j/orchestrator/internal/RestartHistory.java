package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import java.time.Duration;
import java.time.Instant;

/**
 * Records when the task of one slot was restarted, and how many consecutive tasks failed quickly. A
 * history covers one spec version and, for a job, one run.
 */
final class RestartHistory {
  private final long specVersion;
  private final int iteration;

  /**
   * The times of the latest restarts. At most {@code maxAttempts} are kept, because older restarts
   * cannot affect the policy's decision.
   */
  private final Attempts restarts = new Attempts(256);

  private int quickFailures;

  /**
   * Creates an empty history.
   *
   * @param iteration the number of the job run, or 0 if the service is not a job
   */
  RestartHistory(long specVersion, int iteration) {
    this.specVersion = specVersion;
    this.iteration = iteration;
  }

  boolean isOf(long otherVersion, int otherIteration) {
    return specVersion == otherVersion && iteration == otherIteration;
  }

  /**
   * Checks whether the restart policy allows a replacement of {@code ended}. The policy applies
   * only to a task that exited or failed on its own. A task that was stopped or lost with its node
   * is always replaced.
   */
  boolean allows(RestartPolicy policy, Task ended, boolean job) {
    if (!TaskEnds.keepsResult(ended)) {
      return true;
    }
    RestartCondition condition = policy.condition();
    boolean onFailureOnly =
        condition == RestartCondition.ON_FAILURE || (job && condition == RestartCondition.ANY);
    if (condition == RestartCondition.NONE
        || (onFailureOnly && ended.state() == TaskState.COMPLETE)) {
      return false;
    }
    return policy.maxAttempts() == 0
        || countedRestarts(policy, ended.meta().updatedAt()) < policy.maxAttempts();
  }

  /**
   * Returns the number of restarts within the policy's window.
   *
   * @param at the end of the window, which is when the manager recorded the task's termination; the
   *     node's timestamp is not used because its clock may differ
   */
  private long countedRestarts(RestartPolicy policy, Instant at) {
    if (policy.window().isZero()) {
      return restarts.total();
    }
    return restarts.between(at.minus(policy.window()), at);
  }

  /**
   * Adds the restarts whose tasks have been deleted, given in the serialized form that {@link
   * DeletedAttempts} stores.
   */
  void recall(String deletedAttempts) {
    restarts.addAll(deletedAttempts);
  }

  /**
   * Records that {@code old} was replaced. This counts as a restart attempt only if the task exited
   * or failed on its own.
   */
  void restarted(RestartPolicy policy, Task old, Instant at) {
    if (policy.maxAttempts() > 0 && TaskEnds.keepsResult(old)) {
      restarts.add(at, 1);
      restarts.keepNewest(policy.maxAttempts());
    }
    Duration life = Duration.between(old.meta().createdAt(), at);
    boolean stable = life.compareTo(policy.backoff().stableAfter()) >= 0;
    if (stable || !TaskEnds.keepsResult(old)) {
      quickFailures = 0;
    } else if (!TaskEnds.wasKilledByFault(old)) {
      quickFailures++;
    }
  }

  /**
   * Returns the number of consecutive tasks that terminated on their own before the backoff policy
   * considered them stable.
   */
  int quickFailures() {
    return quickFailures;
  }
}
