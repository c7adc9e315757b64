package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.ChangePolicies;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.volume.internal.StorageClaims;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Provides the state changes that start, skip, reopen and finish the runs of a job. */
public final class JobWrites {
  /**
   * Limits the parameters of a job's ended enqueued runs, because no quota can refuse their starts.
   */
  private static final int MAX_ENQUEUED_HISTORY_BYTES = 256 << 10;

  private JobWrites() {}

  /** Returns the status of a job, or an empty status if none is stored yet. */
  static JobStatus status(Transaction tx, Service service) {
    JobStatus status = service.job();
    return status != null ? status : new JobStatus(0, tx.now(), 0, null, List.of(), List.of());
  }

  /**
   * Checks whether a new spec of a job asks for no new run, because only the labels of the service
   * or the change policies differ. A label of Swarm4J can change how a task runs, so it restarts a
   * run that is still active.
   */
  static boolean keepsRun(ServiceSpec ran, ServiceSpec next, boolean active) {
    return !ran.equals(next) && withoutNotes(ran, active).equals(withoutNotes(next, active));
  }

  private static ServiceSpec withoutNotes(ServiceSpec spec, boolean active) {
    Map<String, String> labels = new TreeMap<>(spec.labels());
    labels.keySet().removeIf(key -> !active || !key.startsWith("swarm4j."));
    return ChangePolicies.reset(spec).withLabels(labels);
  }

  /** Checks whether the job is not paused, and its concurrency settings allow another run now. */
  public static boolean mayStart(Service service) {
    if (WorkerLabels.isPaused(service.spec())) {
      return false;
    }
    return service.job() == null
        || service.job().active().size()
            < Math.max(1, service.spec().effectiveJob().concurrentRuns())
        || concurrency(service) == Concurrency.REPLACE
        || concurrency(service) == Concurrency.ALLOW;
  }

  /**
   * Checks whether a due run of the job's schedule must wait for an enqueued run. Waiting, instead
   * of replacing that run or skipping every due time, lets both the schedule and the queue make
   * progress.
   */
  static boolean awaitsEnqueuedRun(Service service) {
    return service.job() != null
        && concurrency(service) != Concurrency.ALLOW
        && service.job().active().stream().anyMatch(JobVariables::isEnqueued);
  }

  private static Concurrency concurrency(Service service) {
    JobPolicy policy = service.spec().effectiveJob();
    return policy.schedule() == null ? Concurrency.FORBID : policy.schedule().concurrency();
  }

  /**
   * Starts a new run of a job. If the job's concurrency policy is {@code REPLACE}, cancels the
   * active runs first.
   *
   * @param due the scheduled time of the run, or null if the run was not started by a schedule
   * @return the stored service
   */
  public static Service start(
      Transaction tx, Service service, @Nullable Instant due, Map<String, String> parameters) {
    Service present = service;
    if (concurrency(service) == Concurrency.REPLACE) {
      for (JobRun running : status(tx, service).active()) {
        present = end(tx, present, running, JobRun.State.CANCELLED, "replaced by another run");
      }
    }
    JobStatus status = status(tx, present);
    JobRun run =
        new JobRun(
            nextNumber(tx, present, status),
            present.specVersion(),
            freeSlots(tx, present, status),
            due,
            tx.now(),
            null,
            JobRun.State.RUNNING,
            "running",
            parameters,
            false);
    JobStatus next = status.adding(run);
    return tx.put(present.withJob(next.withRuns(kept(tx, present, next.runs()))));
  }

  /**
   * Returns the number of the job's next run.
   *
   * <p>Restoring a backup loses the runs that started after the backup. A job that the application
   * declares in code may use run numbers as idempotency keys, so such a job skips the numbers of
   * the lost runs. The exception is a job with a schedule, which repeats its lost runs on purpose.
   */
  private static int nextNumber(Transaction tx, Service service, JobStatus status) {
    boolean isCalled =
        WorkerLabels.isWorker(service.spec()) && service.spec().effectiveJob().schedule() == null;
    return Math.max(status.iteration() + 1, isCalled ? Epochs.lowestRunNumber(tx.revision()) : 0);
  }

  /**
   * Finds a range of consecutive slot numbers for a new run of the job, and returns the first
   * number of the range. No other run of the job uses these slots.
   */
  private static int freeSlots(Transaction tx, Service service, JobStatus status) {
    if (!(service.spec().mode() instanceof ServiceMode.ReplicatedJob mode)) {
      return 0;
    }
    Set<Integer> taken = new HashSet<>();
    status.active().forEach(run -> taken.add(run.firstSlot()));
    int first = 0;
    while (taken.contains(first) || isStillUsed(tx, service, first)) {
      first += mode.totalCompletions();
    }
    return first;
  }

  /**
   * Checks whether a new run of a job should skip a slot because a task of an earlier run is still
   * stopping in it. Skipping the slot spares the new run from waiting for a cancelled run. Returns
   * false unless the job allows concurrent runs.
   */
  private static boolean isStillUsed(Transaction tx, Service service, int slot) {
    return service.spec().effectiveJob().concurrentRuns() > 1
        && !PendingStarts.endingIn(tx, service.id(), new SlotKey.Numbered(slot)).isEmpty();
  }

  /**
   * Returns the runs that the job keeps in its history. Finished runs beyond the job's history
   * limit are left out, and their tasks are removed in {@code tx}. A run stays while its parameters
   * identify storage to which its task may still write, and until the queue has recorded its
   * outcome. Enqueued runs do not displace the job's last other run.
   */
  private static List<JobRun> kept(Transaction tx, Service service, List<JobRun> runs) {
    JobPolicy policy = service.spec().effectiveJob();
    int limit = policy.keepRuns();
    Set<Integer> endedLast = policy.concurrentRuns() > 1 ? endedLast(runs, policy) : null;
    JobRun unqueued =
        JobVariables.isEnqueued(runs.getFirst()) ? JobVariables.lastUnqueuedRun(runs) : null;
    long enqueuedBytes = 0;
    List<JobRun> kept = new ArrayList<>();
    Set<Integer> forgotten = new HashSet<>();
    for (JobRun run : runs) {
      boolean recent =
          endedLast == null
              ? kept.size() < limit
              : endedLast.contains(run.iteration()) && run.state() != JobRun.State.SKIPPED;
      if (recent && !run.isActive() && JobVariables.isEnqueued(run)) {
        enqueuedBytes += Footprint.ofValue(run.parameters());
        recent = enqueuedBytes <= MAX_ENQUEUED_HISTORY_BYTES;
      }
      if (run.isActive()
          || recent
          || (unqueued != null && isSame(run, unqueued))
          || RequestTable.attemptedBy(tx, service, run) != null
          || StorageClaims.dependOn(tx, service, run)) {
        kept.add(run);
      } else if (run.state() != JobRun.State.SKIPPED) {
        forgotten.add(run.iteration());
      }
    }
    if (!forgotten.isEmpty()) {
      for (Task task : tx.tasksOf(service.id())) {
        if (forgotten.contains(task.iteration())) {
          TaskWrites.remove(tx, task, "the task's run was removed from the history of the job");
        }
      }
    }
    return kept;
  }

  /**
   * Returns the numbers of the most recently finished runs of a job that allows concurrent runs, so
   * that they stay in the job's history. The number of runs is limited to the larger of the
   * policy's {@code keepRuns} and {@code concurrentRuns}.
   *
   * <p>The runs are selected by end time rather than start time. A caller can therefore see the
   * result of a long run, however many short runs started after it.
   */
  private static Set<Integer> endedLast(List<JobRun> runs, JobPolicy policy) {
    return runs.stream()
        .filter(run -> run.endedAt() != null)
        .sorted(
            Comparator.comparing((JobRun run) -> Objects.requireNonNull(run.endedAt())).reversed())
        .limit(Math.max(policy.keepRuns(), policy.concurrentRuns()))
        .map(JobRun::iteration)
        .collect(Collectors.toSet());
  }

  /** Compares a run with one that has started. A skipped run has the number of its predecessor. */
  private static boolean isSame(JobRun run, JobRun started) {
    return run.iteration() == started.iteration() && run.state() != JobRun.State.SKIPPED;
  }

  /** Records in the job's history that a scheduled run was skipped. */
  static Service skip(Transaction tx, Service service, Instant due, String why) {
    JobRun skipped =
        new JobRun(
            status(tx, service).iteration(),
            service.specVersion(),
            0,
            due,
            tx.now(),
            tx.now(),
            JobRun.State.SKIPPED,
            why,
            Map.of(),
            false);
    JobStatus next = status(tx, service).adding(skipped);
    return tx.put(service.withJob(next.withRuns(kept(tx, service, next.runs()))));
  }

  /**
   * Sets a finished run of a job back to running. The run's start time becomes the current time, so
   * its deadline starts over.
   */
  static Service resume(Transaction tx, Service service, JobRun run) {
    JobStatus status = status(tx, service);
    JobRun again =
        new JobRun(
            run.iteration(),
            run.specVersion(),
            run.firstSlot(),
            run.due(),
            tx.now(),
            null,
            JobRun.State.RUNNING,
            "running",
            run.parameters(),
            false);
    List<JobRun> runs =
        status.runs().stream().map(each -> isSame(each, run) ? again : each).toList();
    return tx.put(service.withJob(status.withRuns(runs)));
  }

  /**
   * Finishes a run with the given state, and stops its tasks that have not terminated.
   *
   * @return the stored service
   */
  public static Service end(
      Transaction tx, Service service, JobRun run, JobRun.State how, String why) {
    for (Task task : tx.tasksOf(service.id())) {
      if (task.iteration() == run.iteration() && !task.state().isTerminal()) {
        TaskWrites.shutDown(tx, task, new Reason.Stopped(why), "");
      }
    }
    JobStatus status = status(tx, service);
    List<JobRun> runs =
        status.runs().stream()
            .map(each -> isSame(each, run) ? run.ended(how, tx.now(), why) : each)
            .toList();
    return tx.put(service.withJob(status.withRuns(runs)));
  }
}
