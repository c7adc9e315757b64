package io.swarm4j.internal.jobs;

import io.swarm4j.WorkerStatus;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.queue.RunResults;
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
import io.swarm4j.store.State;
import io.swarm4j.store.internal.queue.CallTickets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the status of a declared worker from its service and its tasks. */
final class WorkerReport {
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
            .or(() -> job == null ? RunResults.lastError(state, tasks) : Optional.empty())
            .orElse(""),
        CallTickets.waiting(state, worker, now));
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
            ? RunResults.lastError(state, attempts).orElse(failed ? run.message() : "")
            : "",
        RunResults.result(attempts.stream()).orElse(""),
        RunResults.hasCompleted(run, attempts));
  }

  private static Stream<String> member(State state, Task task) {
    Node node =
        task.nodeId() == null || task.state().isBefore(TaskState.ASSIGNED)
            ? null
            : state.node(task.nodeId());
    return node == null ? Stream.empty() : Stream.of(node.hostname());
  }
}
