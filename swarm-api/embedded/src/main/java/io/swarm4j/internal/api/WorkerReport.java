package io.swarm4j.internal.api;

import io.swarm4j.WorkerStatus;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.workers.WorkerPauses;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the status of a declared worker from its service and its tasks. */
public final class WorkerReport {
  private WorkerReport() {}

  static WorkerStatus of(State state, Service worker, Instant now) {
    List<Task> tasks = new ArrayList<>(state.tasksOf(worker.id()));
    tasks.sort(Comparator.comparingLong(Task::generation).reversed());
    JobStatus job = worker.job();
    List<WorkerStatus.Run> runs =
        job == null
            ? List.of()
            : job.runs().stream().map(run -> describe(state, run, tasks)).toList();
    JobSchedule schedule = worker.spec().effectiveJob().schedule();
    String paused = WorkerPauses.pausedSince(state, worker.name());
    return new WorkerStatus(
        worker.name(),
        WorkerSpecs.kindOf(worker.spec()),
        paused == null ? null : Instant.parse(paused),
        tasks.stream()
            .filter(Task::holdsNode)
            .flatMap(task -> member(state, task))
            .distinct()
            .sorted()
            .toList(),
        schedule,
        schedule == null || paused != null ? null : CronCalendar.nextRun(schedule, job, now),
        runs,
        runs.stream()
            .map(WorkerStatus.Run::error)
            .filter(error -> !error.isEmpty())
            .findFirst()
            .or(() -> job == null ? lastError(state, tasks) : Optional.empty())
            .orElse(""),
        CallQueue.waiting(state, worker, now));
  }

  /**
   * Checks whether the code of a run has done its work. A run that is cancelled or passes its
   * deadline keeps that state, but its task is still stored as complete if the code finishes within
   * the grace period. Only such code reports a result.
   */
  public static boolean hasCompleted(JobRun run, Collection<Task> tasksOfJob) {
    return run.state() == JobRun.State.COMPLETED
        || (run.state() != JobRun.State.SKIPPED
            && JobCall.result(
                    tasksOfJob.stream().filter(task -> task.iteration() == run.iteration()))
                .isPresent());
  }

  private static WorkerStatus.Run describe(State state, JobRun run, List<Task> newestFirst) {
    List<Task> attempts =
        run.state() == JobRun.State.SKIPPED
            ? List.of()
            : newestFirst.stream().filter(task -> task.iteration() == run.iteration()).toList();
    boolean failed = run.state() == JobRun.State.FAILED || run.state() == JobRun.State.TIMED_OUT;
    return new WorkerStatus.Run(
        run.withParameters(JobVariables.arguments(run.parameters())),
        attempts.stream().flatMap(task -> member(state, task)).findFirst().orElse(""),
        failed || run.isActive()
            ? lastError(state, attempts).orElse(failed ? run.message() : "")
            : "",
        JobCall.result(attempts.stream()).orElse(""),
        hasCompleted(run, attempts));
  }

  public static Optional<String> lastError(State state, List<Task> tasks) {
    return tasks.stream()
        .filter(task -> TaskEnds.isOwnFailure(task) && !task.status().err().isEmpty())
        .max(Comparator.comparing(task -> task.status().at()))
        .map(task -> TaskErrors.forInspection(state, task).err());
  }

  private static Stream<String> member(State state, Task task) {
    Node node =
        task.nodeId() == null || task.state().isBefore(TaskState.ASSIGNED)
            ? null
            : state.node(task.nodeId());
    return node == null ? Stream.empty() : Stream.of(node.hostname());
  }
}
