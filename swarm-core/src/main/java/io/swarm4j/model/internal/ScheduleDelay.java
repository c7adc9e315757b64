package io.swarm4j.model.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Says how far a job is behind its schedule, and why. The log, the health of a service and the
 * metrics all use this record, so that they agree.
 *
 * @param lag how long the oldest due run has been waiting. While due times are skipped, it is the
 *     age of the run that causes that. The lag is zero if the job is on time or has no schedule
 * @param cause a sentence that explains the lag, or an empty string if the job is on time
 * @param stuck the tasks that were told to stop, for example at their run's deadline, and whose
 *     code has not ended
 */
public record ScheduleDelay(Duration lag, String cause, List<Task> stuck) {
  public static final ScheduleDelay NONE = new ScheduleDelay(Duration.ZERO, "", List.of());

  /** How long a run may take to start its first task, for example because it pulls an image. */
  private static final Duration START_ALLOWANCE = Duration.ofMinutes(1);

  /** Determines the delay of a service from its tasks. A service that is not a job has none. */
  public static ScheduleDelay of(Service service, Collection<Task> tasks, Instant now) {
    JobStatus status = service.job();
    if (status == null) {
      return NONE;
    }
    List<Task> stuck = tasks.stream().filter(ScheduleDelay::isStuck).toList();
    List<JobRun> active = status.active();
    if (service.spec().effectiveJob().schedule() == null
        || active.isEmpty()
        || WorkerLabels.isPaused(service.spec())) {
      return new ScheduleDelay(Duration.ZERO, "", stuck);
    }
    JobRun oldest = active.getLast();
    String run = "run " + oldest.iteration();
    boolean begun = tasks.stream().anyMatch(task -> hasBegun(task, oldest));
    boolean overdue = oldest.startedAt().plus(START_ALLOWANCE).isBefore(now);
    boolean hasNoNode =
        tasks.stream().anyMatch(task -> task.isDesiredAlive() && TaskWaits.isUnschedulable(task));
    if ((!begun && (!stuck.isEmpty() || overdue))
        || (hasNoNode && (overdue || !status.waiting().isEmpty()))) {
      return new ScheduleDelay(
          since(Objects.requireNonNullElse(oldest.due(), oldest.startedAt()), now),
          run
              + " cannot start"
              + (stuck.isEmpty()
                  ? "; explain the service to see what its task waits for"
                  : ", because an earlier run has not ended"),
          stuck);
    }
    String busy = run + " has been active since " + oldest.startedAt();
    if (!status.waiting().isEmpty()) {
      Instant due = status.waiting().getFirst();
      int count = status.waiting().size();
      // The status lists only the first runs of a backlog, and the log has stated its size.
      boolean backlog =
          service.spec().effectiveJob().schedule().missedRuns() == JobSchedule.MissedRuns.RUN_ALL;
      return new ScheduleDelay(
          since(due, now),
          (count == 1
                  ? "the run that was due at " + due + " waits"
                  : (backlog ? "at least " : "") + count + " runs wait, the first since " + due)
              + ", because "
              + busy
              + "; shorten the runs, set a deadline, or let the schedule skip overlapping runs"
              + (backlog ? " and missed runs (skipMissedRuns)" : ""),
          stuck);
    }
    if (status.runs().getFirst().state() == JobRun.State.SKIPPED) {
      return new ScheduleDelay(
          since(oldest.startedAt(), now), "due times are skipped, because " + busy, stuck);
    }
    return new ScheduleDelay(Duration.ZERO, "", stuck);
  }

  public static boolean isStuck(Task task) {
    return task.status().isStopping();
  }

  private static boolean hasBegun(Task task, JobRun run) {
    return task.iteration() == run.iteration() && !task.state().isBefore(TaskState.RUNNING);
  }

  private static Duration since(Instant begin, Instant now) {
    return begin.isAfter(now) ? Duration.ZERO : Duration.between(begin, now);
  }

  /** Describes a stuck task, with the stack traces that its node has reported. */
  public static String describe(Service service, Task stuck) {
    JobRun run = service.job() == null ? null : service.job().run(stuck.iteration());
    boolean late = run != null && run.state() == JobRun.State.TIMED_OUT;
    return "run "
        + stuck.iteration()
        + (late ? " ignores its deadline: " : " does not end: ")
        + stuck.status().err();
  }

  /** Returns the cause of the lag, if there is one, and a description of each stuck task. */
  public List<String> problems(Service service) {
    return Stream.concat(Stream.of(cause), stuck.stream().map(task -> describe(service, task)))
        .filter(problem -> !problem.isEmpty())
        .toList();
  }
}
