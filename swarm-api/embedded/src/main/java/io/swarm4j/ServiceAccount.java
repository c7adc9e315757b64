package io.swarm4j;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Account;
import io.swarm4j.model.Service;
import io.swarm4j.model.UpdateStatus;
import java.time.Instant;
import java.util.List;

/**
 * A status report of a service, as {@link Services#explain(String)} returns it. The report gives
 * the service's desired state, its actual state, why they differ, and what the swarm is doing about
 * the difference. {@link Services#await} judges a service by the same rules.
 *
 * @param service the service
 * @param standing whether the service has reached the state that its spec describes
 * @param wanted the number of tasks that the spec requires
 * @param running the number of ready tasks that run the current spec
 * @param completed the number of tasks that have completed and will not be restarted
 * @param doing what the swarm is doing about the difference, or why it is doing nothing
 * @param since the time since which the service has been in this condition
 * @param problems the reasons why individual tasks, or the service as a whole, do not match the
 *     spec
 * @since 0.2.0
 */
public record ServiceAccount(
    Service service,
    Standing standing,
    int wanted,
    int running,
    int completed,
    String doing,
    Instant since,
    List<Problem> problems) {

  /** Indicates whether a service or node has reached the state that its spec describes. */
  public enum Standing {
    /** The actual state matches the spec. */
    REACHED,
    /** The swarm is still working to reach the state that the spec describes. */
    UNDER_WAY,
    /** The swarm makes no further progress until you change the service. */
    STOPPED,
    /** The last update has failed, and the service matches its previous spec. */
    ROLLED_BACK
  }

  /**
   * Creates a report with an immutable copy of the problems.
   *
   * @param service the service
   * @param standing whether the service has reached the state that its spec describes
   * @param wanted the number of tasks that the spec requires
   * @param running the number of ready tasks that run the current spec
   * @param completed the number of tasks that have completed and will not be restarted
   * @param doing what the swarm is doing about the difference, or why it is doing nothing
   * @param since the time since which the service has been in this condition
   * @param problems the reasons why individual tasks, or the service as a whole, do not match the
   *     spec
   */
  public ServiceAccount {
    problems = List.copyOf(problems);
  }

  /** {@return this report with each part formatted as text for users} */
  public Account inWords() {
    return new Account(
        service.name(),
        "",
        Sentences.count(running, completed, wanted) + (isMidRollout() ? " the current spec" : ""),
        doing,
        since,
        ProblemText.problems(problems));
  }

  /**
   * Checks whether a rolling update is still replacing tasks. During an update, tasks of an earlier
   * spec may still be running, although the {@link #running} count includes only tasks of the
   * current spec.
   */
  private boolean isMidRollout() {
    UpdateStatus status = service.updateStatus();
    return service.hold() == null
        && status != null
        && status.completedAt() == null
        && completed == 0
        && running < wanted;
  }

  /** Returns this report as a sentence for users. */
  @Override
  public String toString() {
    return inWords().toString();
  }
}
