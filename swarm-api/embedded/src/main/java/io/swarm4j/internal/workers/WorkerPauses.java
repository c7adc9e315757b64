package io.swarm4j.internal.workers;

import io.swarm4j.Workers;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.Interval;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RunBacklog;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the pauses of declared workers, and applies them to the workers' services on the leader.
 *
 * <p>A pause is a record with the worker's name, so it outlasts the worker's service, which a
 * deployment can replace or remove. The service of a paused worker has the label {@link
 * WorkerLabels#PAUSED}. A singleton or sharded worker then has no replicas, and a job starts no
 * runs. Resuming deletes the record, or leaves that to this reconciler if runs must be made up.
 */
public final class WorkerPauses implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final String MAKE_UP = "make up";

  /** The time at which each worker was paused, or {@link #MAKE_UP}. */
  private static final RecordKind<String> PAUSES =
      RecordKind.of(StoredRecord.RESERVED + "pause", RecordFormat.TEXT);

  /** Pauses a worker, unless it is paused already. */
  public static void pause(Transaction tx, String worker) {
    if (pausedSince(tx, worker) == null) {

      PAUSES.put(tx, key(worker), tx.now().toString());
    }
  }

  /** Resumes a worker, if it is paused. */
  public static void resume(Transaction tx, String worker, boolean makeUp) {
    if (pausedSince(tx, worker) == null) {
      return;
    }
    if (makeUp) {
      PAUSES.put(tx, key(worker), MAKE_UP);
    } else {
      PAUSES.delete(tx, key(worker));
    }
  }

  private static String key(String worker) {
    return worker.toLowerCase(Locale.ROOT);
  }

  /** Returns when a worker was paused in ISO 8601 format, or null if it is not paused. */
  public static @Nullable String pausedSince(State state, String worker) {
    String since = PAUSES.get(state, key(worker), MAKE_UP);
    return since.equals(MAKE_UP) ? null : since;
  }

  /** Transfers a worker's pause to the spec of a new declaration. */
  static ServiceSpec inherit(State state, @Nullable Service present, ServiceSpec spec) {
    String since =
        present == null
            ? pausedSince(state, spec.name())
            : present.spec().labels().get(WorkerLabels.PAUSED);
    return since == null ? spec : withPause(spec, since);
  }

  private static ServiceSpec withPause(ServiceSpec spec, @Nullable String since) {
    ServiceSpec marked = WorkerLabels.with(spec, WorkerLabels.PAUSED, since);
    return spec.mode().isJob()
        ? marked
        : marked.withReplicas(since == null ? WorkerSpecs.declaredReplicas(spec) : 0);
  }

  @Override
  public void begin(Control control, Transaction tx) {
    for (Service service : tx.in(Scope.DEFAULT).services()) {
      if (WorkerLabels.isWorker(service.spec())) {
        apply(tx, service.name());
      }
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof StoredRecord pause && PAUSES.includes(pause)) {
        apply(tx, pause.name());
      } else if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && WorkerLabels.isPaused(before.spec()) != WorkerLabels.isPaused(after.spec())) {
        // An automatic rollback can restore the labels of an earlier spec.
        apply(tx, after.name());
      }
    }
  }

  private static void apply(Transaction tx, String name) {
    String since = pausedSince(tx, name);
    boolean makeUp = since == null && PAUSES.find(tx, key(name)) != null;
    if (makeUp) {
      PAUSES.delete(tx, key(name));
    }
    Service worker = tx.serviceNamed(name);
    if (worker == null
        || !WorkerLabels.isWorker(worker.spec())
        || WorkerLabels.isPaused(worker.spec()) == (since != null)) {
      return;
    }
    LOG.info("worker {} is {}", worker.name(), since == null ? "resumed" : "paused");
    Service changed =
        ServiceWrites.update(tx, worker, withPause(worker.spec(), since))
            .withPreviousVersion(worker.previousVersion());
    JobSchedule schedule = changed.spec().effectiveJob().schedule();
    JobStatus status = changed.job();
    tx.put(
        since == null && schedule != null && status != null
            ? changed.withJob(resumed(tx, changed, schedule, status, makeUp))
            : changed);
  }

  /** Moves a schedule past the due times of its pause, and queues them if they are made up. */
  private static JobStatus resumed(
      Transaction tx, Service worker, JobSchedule schedule, JobStatus status, boolean makeUp) {
    Instant now = tx.now();
    Instant from = status.scheduledUpTo();
    Instant next = CronCalendar.nextRun(schedule, status, now);
    if (from == null
        || next == null
        || next.isAfter(now)
        || (makeUp && Interval.delayOf(schedule) != null)) {
      return status;
    }
    JobStatus moved = status.withSchedule(now, status.waiting());
    return makeUp ? new RunBacklog(CronCalendar.INSTANCE).add(tx, worker, moved, from, now) : moved;
  }

  @Override
  public void end() {}
}
