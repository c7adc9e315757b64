package io.swarm4j;

import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Durations;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of waiting for a service to match its spec, as {@link Services#await} returns it. The
 * {@code toString()} method of each outcome returns a sentence for users that names the cause.
 *
 * <pre>{@code
 * Convergence outcome = swarm.services().await("web", Duration.ofSeconds(30));
 * if (outcome instanceof Convergence.TimedOut timedOut) {
 *   timedOut.problems().forEach(System.out::println);
 * }
 * }</pre>
 *
 * <p>An outcome is a snapshot of the moment at which the wait ended. The swarm does not update it
 * afterwards, so any thread may read it.
 *
 * <p>See {@code docs/java-api.md} in the manual.
 */
public sealed interface Convergence {

  /** {@return whether the service matches its spec} */
  default boolean isConverged() {
    return this instanceof Converged;
  }

  /**
   * Returns {@link #isConverged}. Groovy calls this method for a condition, so a wait that has
   * timed out fails a Spock test.
   *
   * @return whether the service matches its spec
   * @since 0.11.0
   */
  default boolean asBoolean() {
    return isConverged();
  }

  /**
   * Returns whether an update of the service is waiting for a user to call {@link Services#promote}
   * or {@link Services#abort}. If the result is true, this object is an instance of {@link Paused}.
   *
   * @return true if an update is waiting to be promoted or aborted
   * @since 0.3.0
   */
  default boolean isHeld() {
    return this instanceof Paused paused
        && paused.service().hold() != null
        && paused.service().hold().stage() == Hold.Stage.READY;
  }

  /**
   * The outcome when the service matches its spec.
   *
   * <p>All desired tasks run the current spec on connected nodes, are ready, listen on their
   * declared ports, and have kept running for a short time. The ports of the service are open, and
   * its name resolves. A task that has completed does not need to run if the restart policy does
   * not restart it.
   *
   * @param service the service
   * @param tasks the number of running tasks or, for a job, the number of completed tasks in its
   *     last run
   */
  record Converged(Service service, int tasks) implements Convergence {

    @Override
    public String toString() {
      ServiceMode mode = service.spec().mode();
      int completed =
          mode.isJob()
              ? tasks
              : mode instanceof ServiceMode.Replicated all ? all.replicas() - tasks : 0;
      int running = mode.isJob() ? 0 : tasks;
      String what = Sentences.count(running, completed, running + completed);
      if (mode.isJob() && tasks == 0) {
        what = "no run is due";
      } else if (mode instanceof ServiceMode.Global && tasks == 0) {
        what = "all its tasks have completed";
      }
      return ProblemText.of(service.name(), what, List.of());
    }
  }

  /**
   * The outcome when the swarm makes no further progress until you act. This happens when too many
   * tasks have failed during an update, when all restart attempts are used up, or when a service
   * that this service depends on has failed permanently. It also happens when an update {@linkplain
   * #isHeld is waiting to be promoted}.
   *
   * @param service the service
   * @param why the reason why the swarm has stopped making progress
   * @param problems the problems of individual tasks, or of the service as a whole
   */
  record Paused(Service service, String why, List<Problem> problems) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(service.name(), isHeld() ? why : "stopped, " + why, problems);
    }
  }

  /**
   * The outcome when an update has failed and the service runs its previous spec again.
   *
   * @param service the service after the rollback
   * @param why the reason for the rollback
   */
  record RolledBack(Service service, String why) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(service.name(), "rolled back, " + why, List.of());
    }
  }

  /**
   * The outcome when the last run of a job has failed.
   *
   * @param service the job
   * @param run the run that has failed
   * @param problems the problems of the run's tasks
   */
  record JobFailed(Service service, JobRun run, List<Problem> problems) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(
          service.name(), "run " + run.iteration() + " failed, " + run.message(), problems);
    }
  }

  /** The outcome when the service was removed during the wait. */
  record Removed() implements Convergence {

    @Override
    public String toString() {
      return "the service was removed";
    }
  }

  /**
   * The outcome when the service did not converge before the timeout.
   *
   * @param waited how long the caller has waited
   * @param running the number of ready tasks that run the current spec
   * @param wanted the number of tasks that the spec requires
   * @param problems the reasons why the service has not converged
   */
  record TimedOut(Duration waited, int running, int wanted, List<Problem> problems)
      implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(
          ProblemText.serviceOf(problems),
          Sentences.count(running, 0, wanted) + " after " + Durations.rounded(waited),
          problems);
    }
  }

  /**
   * A reason why a task, or the service as a whole, does not match its spec.
   *
   * @param task the id of the task, or null if the problem concerns the whole service, such as a
   *     published port that is not open
   * @param name the name of the task, such as {@code web.4}, or the name of the service
   * @param state the state of the task
   * @param reason the reason in a structured form, or null if there is only a text
   * @param text the reason as text for users
   */
  record Problem(
      @Nullable TaskId task, String name, TaskState state, @Nullable Reason reason, String text) {

    @Override
    public String toString() {
      return ProblemText.of(this);
    }
  }
}
