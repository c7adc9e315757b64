package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns back the parts of a reconstructed state that the history does not record, but that follow
 * from timestamps. These parts are the runs of jobs, and the time of a task's last change.
 */
final class PastProgress {
  private PastProgress() {}

  /**
   * Returns the objects of {@code state} that were different at {@code time}, as they were then.
   */
  static Map<Id, Optional<StoreObject>> at(Instant time, View state) {
    Map<Id, Optional<StoreObject>> changed = new LinkedHashMap<>();
    for (Task task : state.tasks()) {
      Meta meta = task.meta();
      if (meta.updatedAt().isAfter(time)) {
        Instant updated = earliest(task.status().at(), time);
        Meta then = new Meta(meta.version(), meta.createdAt(), updated, meta.scope(), meta.owner());
        changed.put(task.id(), Optional.of(task.withMeta(then)));
      }
    }
    for (Service service : state.services()) {
      JobStatus job = service.job();
      if (job != null && service.meta().updatedAt().isAfter(time)) {
        JobStatus then = at(time, service, job, state.tasksOf(service.id()));
        changed.put(service.id(), Optional.of(service.withJob(then)));
      }
    }
    return changed;
  }

  private static JobStatus at(Instant time, Service service, JobStatus job, List<Task> tasks) {
    JobStatus then =
        new JobStatus(
            0,
            service.meta().createdAt(),
            Math.min(job.specVersion(), service.specVersion()),
            job.scheduledUpTo() == null ? null : earliest(job.scheduledUpTo(), time),
            List.of(),
            List.of());
    for (JobRun run : job.runs().reversed()) {
      if (!run.startedAt().isAfter(time)) {
        then = then.adding(at(time, run));
      }
    }
    int latest = tasks.stream().mapToInt(Task::iteration).max().orElse(0);
    return latest <= then.iteration()
        ? then
        : then.adding(runOf(tasks.stream().filter(task -> task.iteration() == latest).toList()));
  }

  private static JobRun at(Instant time, JobRun run) {
    return run.endedAt() == null || !run.endedAt().isAfter(time)
        ? run
        : run.with(active ->
            active
                .state(JobRun.State.RUNNING)
                .endedAt(null)
                .message("running")
                .reachesLaterNodes(false));
  }

  /** Reconstructs a run that the job no longer retains from the tasks of that run. */
  private static JobRun runOf(List<Task> tasks) {
    Task first = Collections.min(tasks, Comparator.comparingLong(Task::generation));
    JobRun run =
        new JobRun(
            first.iteration(),
            first.specVersion(),
            0,
            null,
            first.meta().createdAt(),
            null,
            JobRun.State.RUNNING,
            "running",
            Map.of(),
            false);
    if (tasks.stream().anyMatch(task -> task.isDesiredAlive() && !task.state().isTerminal())) {
      return run;
    }
    Set<SlotKey> unfinished = new HashSet<>();
    tasks.forEach(task -> unfinished.add(task.slot()));
    tasks.stream()
        .filter(task -> task.state() == TaskState.COMPLETE)
        .forEach(task -> unfinished.remove(task.slot()));
    Instant end = Collections.max(tasks.stream().map(task -> task.status().at()).toList());
    return unfinished.isEmpty()
        ? run.ended(JobRun.State.COMPLETED, end, "completed")
        : run.ended(JobRun.State.FAILED, end, "not all of its tasks have completed");
  }

  private static Instant earliest(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
