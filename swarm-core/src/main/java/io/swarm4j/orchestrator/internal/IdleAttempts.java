package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a pause or a changed spec to the enqueued runs whose code is not working, so that such a
 * run does not hold its place in the job for ever. This class is a part of {@link JobServices}.
 */
final class IdleAttempts {
  /**
   * How long an outdated task may take to report its start. Its node may be running it already, so
   * an immediate replacement could interrupt work.
   */
  private static final Duration TIME_TO_START = Duration.ofSeconds(10);

  private static final Reason OUTDATED =
      new Reason.Stopped("the job has changed before the task started");

  private final RestartSupervisor restarts;
  private final Consumer<ServiceId> recheck;
  private final Set<TaskId> awaited = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * Creates an instance that awaits no task.
   *
   * @param recheck called with a job whose runs must be examined again
   */
  IdleAttempts(RestartSupervisor restarts, Consumer<ServiceId> recheck) {
    this.restarts = restarts;
    this.recheck = recheck;
  }

  void begin(Control newControl) {
    control = newControl;
    awaited.clear();
  }

  /** Returns why a run must end so that its request waits again, or null if the run continues. */
  @Nullable String whyToWithdraw(Transaction tx, Service job, JobRun run) {
    if (!isAffected(job, run)) {
      return null;
    }
    List<Task> tasks = tasksOf(tx, job, run);
    if (WorkerLabels.isPaused(job.spec()) && tasks.stream().allMatch(task -> isIdle(tx, task))) {
      return "the worker is paused, so the run's request waits again";
    }
    // The members of a declared worker can have several sets of parameters, which CallRoute knows.
    return !WorkerLabels.isWorker(job.spec())
            && tasks.stream().allMatch(task -> task.status().container() == null)
            && tasks.stream().allMatch(task -> isIdle(tx, task))
            && !job.spec().effectiveJob().faults(JobVariables.arguments(run.parameters())).isEmpty()
        ? "the job no longer accepts the run's parameters, so its request waits again"
        : null;
  }

  private static boolean isAffected(Service job, JobRun run) {
    return run.specVersion() != job.specVersion() && JobVariables.isEnqueued(run);
  }

  private static List<Task> tasksOf(Transaction tx, Service job, JobRun run) {
    return tx.tasksOf(job.id()).stream()
        .filter(task -> task.iteration() == run.iteration())
        .toList();
  }

  /** Checks whether a task has no outcome of its own, and is lost, stopped or not released yet. */
  private static boolean isIdle(Transaction tx, Task task) {
    return task.state().isTerminal()
        ? !TaskEnds.keepsResult(task)
        : !task.isDesiredAlive() || isHeldBack(task) || LostNodes.holds(tx, task);
  }

  /** Checks whether no node has been told to start a task. */
  private static boolean isHeldBack(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) || task.desiredState() == TaskState.READY;
  }

  /** Replaces the tasks of an enqueued run that wait for their start with an earlier spec. */
  void replaceOutdatedTasks(Transaction tx, Service job, JobRun run) {
    for (Task task : isAffected(job, run) ? tasksOf(tx, job, run) : List.<Task>of()) {
      if (!waitsWithEarlierSpec(tx, job, task)) {
        continue;
      }
      if (isHeldBack(task)) {
        replace(tx, job, task);
      } else if (awaited.add(task.id())) {
        control.after(TIME_TO_START, later -> replaceUnlessStarted(later, task.id()));
      }
    }
  }

  private static boolean waitsWithEarlierSpec(Transaction tx, Service job, Task task) {
    return task.isDesiredAlive()
        && task.state().isBefore(TaskState.STARTING)
        && OutdatedTasks.isOutdated(tx, job, task);
  }

  private void replaceUnlessStarted(Transaction tx, TaskId id) {
    awaited.remove(id);
    Task task = tx.task(id);
    Service job = task == null ? null : tx.service(task.serviceId());
    if (task != null && job != null && !job.isRemoved() && waitsWithEarlierSpec(tx, job, task)) {
      replace(tx, job, task);
      recheck.accept(job.id());
    }
  }

  private void replace(Transaction tx, Service job, Task task) {
    TaskWrites.shutDown(tx, task, OUTDATED, "");
    restarts.fill(tx, job, task.slot(), task.iteration());
  }
}
