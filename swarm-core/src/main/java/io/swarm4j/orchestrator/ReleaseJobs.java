package io.swarm4j.orchestrator;

import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs of a held release, one after the other.
 *
 * <p>The hold has the number of the first run that counts, and a run begins by a write to the same
 * store. So each leader sees what an earlier one has started, and services that are released in one
 * step share one run.
 */
final class ReleaseJobs {
  private ReleaseJobs() {}

  /**
   * How far the jobs are.
   *
   * @param hold with what has been started and completed
   * @param awaited what the release waits for, or what has failed; empty if all have completed
   */
  record Progress(Hold hold, String awaited, boolean failed) {}

  /**
   * For each job of a release, its first run that counts: the next one. A job that runs whenever
   * its spec changes may have begun already, if it was changed just before the service.
   *
   * @param lastChange such a run counts if it began after this revision
   */
  static Map<String, Integer> firstRuns(State state, Service service, long lastChange) {
    Map<String, Integer> first = new LinkedHashMap<>();
    for (String name : service.spec().effectiveUpdate().before()) {
      Service job = find(state, service, name);
      JobRun last = job == null || job.job() == null ? null : job.job().latest();
      boolean early =
          job != null
              && last != null
              && job.spec().effectiveJob().runsAtOnce()
              && beganAt(state, job, last) > lastChange
              && (last.isActive() || last.state() == JobRun.State.COMPLETED);
      first.put(name, nextRun(job) - (early ? 1 : 0));
    }
    return first;
  }

  /** The revision of a run's first task; 0 for a run that has ended and has no task left. */
  private static long beganAt(State state, Service job, JobRun run) {
    return state.tasksOf(job.id()).stream()
        .filter(task -> task.iteration() == run.iteration())
        .mapToLong(Task::generation)
        .min()
        .orElse(run.isActive() ? job.meta().version() : 0);
  }

  /** Whether none of the runs that count for a hold has begun, as far as that is known here. */
  static boolean areAhead(State state, Service service, Hold hold) {
    return hold.firstRuns().entrySet().stream()
        .allMatch(
            first -> {
              Service job = find(state, service, first.getKey());
              boolean mayBeEarly = job != null && job.spec().effectiveJob().runsAtOnce();
              return first.getValue() >= nextRun(job) - (mayBeEarly ? 1 : 0);
            });
  }

  /**
   * Whether a task of a job that a release waits for was told to start. If it is lost with its
   * node, a successor might do its work a second time.
   */
  static boolean mayHaveWorked(State state, Service job, Task task) {
    return task.iteration() > 0
        && !task.state().isBefore(TaskState.ASSIGNED)
        && state.services().stream().anyMatch(service -> waitsFor(state, service, job));
  }

  private static boolean waitsFor(State state, Service service, Service job) {
    Hold hold = service.hold();
    return hold != null
        && service.spec().effectiveUpdate().before().stream()
            .filter(name -> !hold.completedJobs().contains(name))
            .map(name -> find(state, service, name))
            .anyMatch(found -> found != null && found.id().equals(job.id()));
  }

  private static @Nullable Service find(State state, Service service, String name) {
    for (String candidate : ReleaseLabels.jobNames(service.spec(), name)) {
      Service job = state.in(service.scope()).serviceNamed(candidate);
      if (job != null) {
        return job;
      }
    }
    return null;
  }

  private static int nextRun(@Nullable Service job) {
    return job == null || job.job() == null ? 1 : job.job().iteration() + 1;
  }

  /**
   * Takes note of the runs that have completed, and starts the next one.
   *
   * @param mayStart false while the specs of the jobs may be about to change
   */
  static Progress advance(Transaction tx, Service service, Hold hold, boolean mayStart) {
    Map<String, Integer> first = new LinkedHashMap<>(hold.firstRuns());
    List<String> completed = new ArrayList<>(hold.completedJobs());
    for (String name : service.spec().effectiveUpdate().before()) {
      if (completed.contains(name)) {
        continue;
      }
      Service job = find(tx, service, name);
      // A job that was removed and created again counts from 1.
      int from = first.merge(name, nextRun(job), Math::min);
      Hold noted = hold.withJobs(first, completed);
      if (job == null || !job.spec().mode().isJob()) {
        return new Progress(noted, "job " + name + ", which does not exist", false);
      }
      JobStatus status = job.job();
      JobRun run = status == null ? null : decisive(job, status, from);
      if (run != null && run.state() == JobRun.State.COMPLETED) {
        completed.add(name);
        continue;
      }
      boolean idle =
          status != null && status.specVersion() == job.specVersion() && status.active().isEmpty();
      if (idle && run != null) {
        return new Progress(
            noted,
            "failure of job " + job.name() + " in run " + run.iteration() + ", " + run.message(),
            true);
      }
      if (idle && !job.spec().effectiveJob().required().isEmpty()) {
        return new Progress(
            noted, "job " + job.name() + ", which needs parameters; run it by hand", false);
      }
      if (idle && mayStart) {
        JobWrites.start(tx, job, null, Map.of());
      }
      return new Progress(noted, "job " + job.name(), false);
    }
    return new Progress(hold.withJobs(first, completed), "", false);
  }

  /**
   * A run that counts and has completed what the job runs now; else the last one that counts, if it
   * has the job's current spec; else null.
   */
  private static @Nullable JobRun decisive(Service job, JobStatus status, int from) {
    for (JobRun run : status.runs()) {
      if (run.iteration() >= from && run.state() == JobRun.State.COMPLETED) {
        ServiceSpec ran = job.specAt(run.specVersion());
        if (ran != null && OutdatedTasks.isOfSameRelease(ran, job.spec())) {
          return run;
        }
      }
    }
    JobRun last = status.latest();
    return last != null && last.iteration() >= from && last.specVersion() == job.specVersion()
        ? last
        : null;
  }
}
