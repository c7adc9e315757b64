package io.swarm4j;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Account;
import io.swarm4j.model.Service;
import io.swarm4j.model.UpdateStatus;
import java.time.Instant;
import java.util.List;

/**
 * A status report of a service: its desired state, its actual state, why they differ, and what the
 * swarm does about it. {@link Services#await} uses the same account.
 *
 * @param service the service
 * @param standing how far it is from what its spec says
 * @param wanted number of tasks that its spec asks for
 * @param running number of ready tasks that run the current spec
 * @param completed number of tasks that have completed and do not run again
 * @param doing what the swarm does about the difference, or why it does nothing
 * @param since since when
 * @param problems why single tasks, or the service as a whole, are not what the spec says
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

  /** How far a service is from what its spec says. */
  public enum Standing {
    /** It is what its spec says. */
    REACHED,
    /** The swarm is working on it. */
    UNDER_WAY,
    /** The swarm does nothing more until you change the service. */
    STOPPED,
    /** Its last update has failed, and it is what the previous spec says. */
    ROLLED_BACK
  }

  public ServiceAccount {
    problems = List.copyOf(problems);
  }

  /** The same in words. */
  public Account inWords() {
    return new Account(
        service.name(),
        "",
        Sentences.count(running, completed, wanted) + (isMidRollout() ? " the current spec" : ""),
        doing,
        since,
        ProblemText.problems(problems));
  }

  /** Whether tasks of an earlier spec may be at work, which are not counted. */
  private boolean isMidRollout() {
    UpdateStatus status = service.updateStatus();
    return service.hold() == null
        && status != null
        && status.completedAt() == null
        && completed == 0
        && running < wanted;
  }

  /** A sentence for users. */
  @Override
  public String toString() {
    return inWords().toString();
  }
}
