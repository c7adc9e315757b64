package io.swarm4j;

import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of waiting until a service is what its spec says. {@code toString()} returns a
 * sentence that names the cause.
 */
public sealed interface Convergence {

  /** Whether the service is what its spec says. */
  default boolean isConverged() {
    return this instanceof Converged;
  }

  /**
   * Whether a release is ready and waits for {@link Services#promote} or {@link Services#abort}.
   * Such an outcome is a {@link Paused}.
   */
  default boolean isHeld() {
    return this instanceof Paused paused
        && paused.service().hold() != null
        && paused.service().hold().stage() == Hold.Stage.READY;
  }

  /**
   * The service is what its spec says: all wanted tasks run the current spec on connected nodes,
   * are ready, listen on their declared ports and have stayed; its ports are open, and its name
   * resolves. Tasks that have completed, and that the restart policy does not restart, need not
   * run.
   *
   * @param service the service
   * @param tasks number of running tasks; for a job, of completed tasks in its last run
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
   * The swarm does nothing more until you change the service: too many tasks failed in an update,
   * all restart attempts are used, or a service that it depends on has failed for good. Or a
   * release {@link #isHeld}.
   */
  record Paused(Service service, String why, List<Problem> problems) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(service.name(), isHeld() ? why : "stopped, " + why, problems);
    }
  }

  /** The update failed, and the previous spec is in force again. */
  record RolledBack(Service service, String why) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(service.name(), "rolled back, " + why, List.of());
    }
  }

  /** The last run of a job has failed. */
  record JobFailed(Service service, JobRun run, List<Problem> problems) implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(
          service.name(), "run " + run.iteration() + " failed, " + run.message(), problems);
    }
  }

  /** The service was removed meanwhile. */
  record Removed() implements Convergence {

    @Override
    public String toString() {
      return "the service was removed";
    }
  }

  /** The service did not converge in time; {@code problems} says why. */
  record TimedOut(Duration waited, int running, int wanted, List<Problem> problems)
      implements Convergence {

    @Override
    public String toString() {
      return ProblemText.of(
          ProblemText.serviceOf(problems),
          Sentences.count(running, 0, wanted) + " after " + Sentences.span(waited),
          problems);
    }
  }

  /**
   * Why a task, or the service as a whole, is not what its spec says.
   *
   * @param task the task; null if it is about the service as a whole, such as a published port that
   *     is not open
   * @param name name of the task, such as {@code web.4}, or of the service
   * @param state state of the task
   * @param reason why the task does not run, as data
   * @param text the same reason as text
   */
  record Problem(
      @Nullable TaskId task, String name, TaskState state, @Nullable Reason reason, String text) {

    @Override
    public String toString() {
      return ProblemText.of(this);
    }
  }
}
