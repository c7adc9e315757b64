package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs that must complete before a service's update may proceed, one after another.
 *
 * <p>The runs of a job are numbered. For each job, the update's {@link Hold} stores the lowest run
 * number that the update accepts. Both this number and the started runs are in the replicated
 * store. A new leader therefore sees the runs that an earlier leader has started, and services that
 * are updated together share one run of a job.
 */
final class ReleaseJobs {
  private ReleaseJobs() {}

  /**
   * The progress of the jobs that must complete before a service's update may proceed.
   *
   * @param hold the status of the waiting update. It lists the jobs that have completed and, for
   *     each job, the earliest run whose success satisfies the update
   * @param awaited describes the job that the update is waiting for or that has failed, or is empty
   *     if all jobs have completed
   */
  record Progress(Hold hold, String awaited, boolean failed) {}

  /**
   * Determines which job runs a service's update waits for. The update policy names jobs that must
   * run before the update. The result maps each job's name to the number of the earliest run that
   * satisfies this requirement.
   *
   * <p>This is normally the job's next run. However, a job that runs whenever its spec changes may
   * have been updated just before the service. In that case the job's latest run is used.
   *
   * @param lastChange a store revision. A run that has already started is used only if it started
   *     after this revision
   */
  static Map<String, Integer> firstRuns(State state, Service service, long lastChange) {
    Map<String, Integer> first = new LinkedHashMap<>();
    for (String name : service.spec().effectiveUpdate().before()) {
      Service job = find(state, service, name);
      JobRun last = job == null || job.job() == null ? null : job.job().latest();
      boolean early =
          job != null
              && last != null
              && !JobVariables.isEnqueued(last)
              && job.spec().effectiveJob().runsAtOnce()
              && beganAt(state, job, last) > lastChange
              && (last.isActive() || last.state() == JobRun.State.COMPLETED);
      first.put(name, nextRun(job) - (early ? 1 : 0));
    }
    return first;
  }

  /**
   * Returns the store revision at which a job run began, which is when its first task was created.
   * If the run has no tasks, returns the revision of the job's last change for an active run, and 0
   * for a finished run.
   */
  private static long beganAt(State state, Service job, JobRun run) {
    return state.tasksOf(job.id()).stream()
        .filter(task -> task.iteration() == run.iteration())
        .mapToLong(Task::generation)
        .min()
        .orElse(run.isActive() ? job.meta().version() : 0);
  }

  /**
   * Checks that the job runs for which a service update waits have not started yet in {@code
   * state}. The expected run number of each job is stored in {@code hold}. A job that runs
   * automatically whenever its spec changes may already have started that run, but no later one.
   */
  static boolean areAhead(State state, Service service, Hold hold) {
    return hold.firstRuns().entrySet().stream()
        .allMatch(first -> {
          Service job = find(state, service, first.getKey());
          boolean mayBeEarly = job != null && job.spec().effectiveJob().runsAtOnce();
          return first.getValue() >= nextRun(job) - (mayBeEarly ? 1 : 0);
        });
  }

  /**
   * Checks whether a job's task may already have done work that must not be repeated. This is the
   * case if the task has been assigned to a node, and some service's update is waiting for the job.
   * If such a task is lost with its node, a replacement might do the work a second time.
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
   * Makes progress on the jobs that must complete before a service is updated. The jobs run one
   * after another. This method records which of them have completed, and starts the next job if
   * necessary.
   *
   * @param mayStart whether a job may be started now. It is false while the deployment of the
   *     service's stack may still change the specs of the jobs
   */
  static Progress advance(Transaction tx, Service service, Hold hold, boolean mayStart) {
    Map<String, Integer> first = new LinkedHashMap<>(hold.firstRuns());
    List<String> completed = new ArrayList<>(hold.completedJobs());
    for (String name : service.spec().effectiveUpdate().before()) {
      if (completed.contains(name)) {
        continue;
      }
      Service job = find(tx, service, name);
      // Only runs of the job from number "from" on can satisfy this update. Lowers that number if
      // the job was removed and created again, because the new job numbers its runs from 1.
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
          status != null
              && status.specVersion() == job.specVersion()
              && status.active().stream().allMatch(JobVariables::isEnqueued);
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
      if (WorkerLabels.isPaused(job.spec())) {
        return new Progress(noted, "job " + job.name() + ", which is paused", false);
      }
      if (idle
          && mayStart
          && JobWrites.status(tx, job).active().size()
              < Math.max(1, job.spec().effectiveJob().concurrentRuns())) {
        JobWrites.start(tx, job, null, Map.of());
      }
      return new Progress(noted, "job " + job.name(), false);
    }
    return new Progress(hold.withJobs(first, completed), "", false);
  }

  /**
   * Returns the job run whose outcome decides whether a service update may proceed, for an update
   * that waits for this job. Only runs with the number {@code from} or higher are considered.
   *
   * <p>A completed run is preferred, provided that its spec is equivalent to the job's current
   * spec. Otherwise the result is the latest run, provided that it uses the job's current spec. If
   * neither exists, the result is null.
   */
  private static @Nullable JobRun decisive(Service job, JobStatus status, int from) {
    for (JobRun run : status.runs()) {
      if (run.iteration() >= from
          && run.state() == JobRun.State.COMPLETED
          && !JobVariables.isEnqueued(run)) {
        ServiceSpec ran = job.specAt(run.specVersion());
        if (ran != null && OutdatedTasks.isOfSameRelease(ran, job.spec())) {
          return run;
        }
      }
    }
    JobRun last = JobVariables.lastUnqueuedRun(status.runs());
    ServiceSpec ran = last == null ? null : job.specAt(last.specVersion());
    return last != null
            && ran != null
            && last.iteration() >= from
            && (last.specVersion() == job.specVersion()
                || JobWrites.keepsRun(ran, job.spec(), last.isActive()))
        ? last
        : null;
  }
}
