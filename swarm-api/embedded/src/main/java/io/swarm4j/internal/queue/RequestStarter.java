package io.swarm4j.internal.queue;

import io.swarm4j.JobQueue;
import io.swarm4j.Jobs;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.Interval;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.DueClock;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.queue.RequestQueue;
import io.swarm4j.store.internal.queue.RequestQueue.Entry;
import io.swarm4j.store.internal.queue.RequestQueue.Lane;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reconciler that starts the runs of due requests, and settles the requests whose runs have
 * ended.
 *
 * <p>It runs after the reconcilers of schedules, waiting calls and releases, so a request gets only
 * a run that those have left free. A turn visits only the queues that a change or a timer concerns.
 * All progress is in the stored requests, so a new leader continues where the former one stopped.
 */
public final class RequestStarter implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  /**
   * The longest timer. Timers are monotonic, so a longer one would miss a jump of the wall clock.
   */
  private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofSeconds(30);

  private static final Duration CLOCK_POLL_INTERVAL = Duration.ofMillis(100);

  private final Eligibility eligibility;
  private final BooleanSupplier closing;
  private final Map<Name, Served> queues = new LinkedHashMap<>();
  private final Set<Name> dirty = new LinkedHashSet<>();

  /** The queues that wait for their scope's quota. The one that has waited longest goes first. */
  private final Map<String, Set<Name>> overQuota = new HashMap<>();

  private Timer advances = Timer.NONE;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  private record Name(String scope, String job) {
    static Name of(Service job) {
      return new Name(job.scope(), job.name().toLowerCase(Locale.ROOT));
    }
  }

  /** What the leader has derived about one queue. */
  private static final class Served {
    QueueCursor cursor = new QueueCursor();
    Timer alarm = Timer.NONE;
    boolean mayHaveEndedRuns = true;
    boolean mayBeBlocked = true;
    boolean reportedBlocked;
    boolean pausing;
  }

  public RequestStarter(Eligibility eligibility, BooleanSupplier closing) {
    this.closing = closing;
    this.eligibility = eligibility;
  }

  @Override
  public void begin(Control leader, Transaction tx) {
    control = leader;
    advances =
        leader instanceof DueClock clock
            ? clock.onAdvance(_ -> dirty.addAll(queues.keySet()))
            : Timer.NONE;
    Stream.concat(Stream.of(Scope.DEFAULT), tx.scopes().stream().map(Scope::name))
        .forEach(scope ->
            RequestTable.of(tx, scope).queues().keys().forEach(job -> touch(new Name(scope, job))));
  }

  private Served touch(Name name) {
    dirty.add(name);
    return queues.computeIfAbsent(name, _ -> new Served());
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    boolean nodesChanged = false;
    for (Change change : changes) {
      if (change.latest() instanceof StoredRecord record && RequestTable.isRequest(record)) {
        Served served = touch(new Name(record.scope(), RequestTable.jobOf(record)));
        if (change.after() != null) {
          served.cursor.written(record);
        }
      } else if (!queues.isEmpty()) {
        nodesChanged |= change.latest() instanceof Node;
        follow(change, tx);
      }
    }
    if (nodesChanged) {
      queues.keySet().forEach(name -> jobChanged(name, true));
    }
    while (!dirty.isEmpty() && !tx.isFull()) {
      Name name = dirty.iterator().next();
      dirty.remove(name);
      serve((StoreTransaction) tx, name);
      if (tx.isFull()) {
        dirty.add(name);
      }
    }
    if (!dirty.isEmpty()) {
      control.again();
    }
  }

  private void follow(Change change, Transaction tx) {
    switch (change.latest()) {
      case Service service -> {
        retryQuota(service.scope());
        jobChanged(
            Name.of(service),
            service.isRemoved()
                || !(change.before() instanceof Service was
                    && was.specVersion() == service.specVersion()));
      }
      case Scope scope -> retryQuota(scope.name());
      case Task task when !task.isDesiredAlive() -> {
        retryQuota(task.scope());
        Service job = task.iteration() > 0 ? tx.service(task.serviceId()) : null;
        boolean wasOver = change.before() instanceof Task was && was.state().isTerminal();
        if (job != null && !wasOver) {
          jobChanged(Name.of(job), false);
        }
      }
      case Cluster _,
          Config _,
          Network _,
          Node _,
          Secret _,
          StoredRecord _,
          Task _,
          UsageAccount _,
          Volume _ -> {}
    }
  }

  private void retryQuota(String scope) {
    for (Name name : overQuota.getOrDefault(scope, Set.of())) {
      dirty.remove(name);
      dirty.add(name);
    }
  }

  private void jobChanged(Name name, boolean redeclared) {
    Served served = queues.get(name);
    if (served != null) {
      dirty.add(name);
      served.mayHaveEndedRuns = true;
      if (redeclared) {
        served.cursor = new QueueCursor();
        served.mayBeBlocked = true;
      }
    }
  }

  private void serve(StoreTransaction tx, Name name) {
    Served served = queues.get(name);
    if (served == null) {
      return;
    }
    served.alarm.cancel();
    RequestQueue queue = RequestTable.of(tx, name.scope).queue(name.job);
    if (queue.size() == 0) {
      queues.remove(name);
      leaveQuotaLine(name);
      return;
    }
    if (served.mayHaveEndedRuns) {
      for (Entry entry = queue.next(Lane.RUNNING, null);
          entry != null && !tx.isFull();
          entry = queue.next(Lane.RUNNING, entry.position())) {
        if (RequestAttempts.settle(tx, entry)) {
          pause(name, served);
        }
      }
      served.mayHaveEndedRuns = tx.isFull();
    }
    if (served.mayBeBlocked && RequestTable.of(tx, name.scope).queue(name.job).waiting() > 0) {
      reportBlocked(tx, name, served);
    }
    boolean started = true;
    while (started && !served.pausing && !closing.getAsBoolean() && !tx.isFull()) {
      started = startNext(tx, name, served);
    }
  }

  private void reportBlocked(Transaction tx, Name name, Served served) {
    JobQueue summary = QueueReport.summary(tx.in(name.scope), name.job, tx.now(), eligibility);
    if (summary.blocked() > 0 && !served.reportedBlocked) {
      LOG.warn(
          "job={}: {} of its enqueued requests are kept but cannot start, because {}",
          (name.scope.isEmpty() ? "" : name.scope + "/") + summary.job(),
          summary.blocked(),
          summary.problem());
    }
    served.reportedBlocked = summary.blocked() > 0;
    served.mayBeBlocked = false;
  }

  /**
   * Starts the request that has been due for the longest time, and returns whether there was one.
   */
  private boolean startNext(StoreTransaction tx, Name name, Served served) {
    Service job = tx.in(name.scope).serviceNamed(name.job);
    Entry next = job != null && hasFreeRun(tx, job, tx.now()) ? nextDue(tx, job, served) : null;
    if (job == null || next == null) {
      leaveQuotaLine(name);
      return false;
    } else if (!QueueReport.whyOverQuota(tx, job, eligibility).isEmpty()) {
      overQuota.computeIfAbsent(name.scope, _ -> new LinkedHashSet<>()).add(name);
      return false;
    }
    leaveQuotaLine(name);
    if (!RequestAttempts.start(tx, job, next)) {
      pause(name, served);
    }
    return true;
  }

  /** Delays the next start of a job whose runs fail before any task works on them. */
  private void pause(Name name, Served served) {
    if (!served.pausing) {
      served.pausing = true;
      control.after(
          RequestAttempts.PAUSE,
          _ -> {
            served.pausing = false;
            dirty.add(name);
          });
    }
  }

  private void leaveQuotaLine(Name name) {
    Set<Name> line = overQuota.get(name.scope);
    if (line != null && line.remove(name) && line.isEmpty()) {
      overQuota.remove(name.scope);
    }
  }

  /** Returns the next due request. If there is none, sets the alarm for the next due time. */
  private @Nullable Entry nextDue(Transaction tx, Service job, Served served) {
    Optional<Instant> reached =
        control instanceof DueClock clock ? clock.reached(tx) : Optional.of(tx.now());
    Instant now = reached.orElse(Instant.MIN);
    Entry immediate = served.cursor.first(tx, job, Lane.IMMEDIATE, now);
    Entry timed = served.cursor.first(tx, job, Lane.TIMED, now);
    if (timed != null && !timed.dueSince().isAfter(now)) {
      return immediate == null || timed.dueSince().isBefore(immediate.dueSince())
          ? timed
          : immediate;
    } else if (timed != null && immediate == null) {
      Duration left =
          reached.isEmpty() ? CLOCK_POLL_INTERVAL : Duration.between(now, timed.dueSince());
      Name name = Name.of(job);
      served.alarm =
          control.after(
              left.compareTo(CLOCK_CHECK_INTERVAL) < 0 ? left : CLOCK_CHECK_INTERVAL,
              _ -> dirty.add(name));
    }
    return immediate;
  }

  /**
   * Checks whether the job has room for a run that replaces no other and delays no due schedule. A
   * run that has ended keeps its place until its tasks have stopped.
   */
  static boolean hasFreeRun(State state, Service job, Instant now) {
    JobStatus status = job.job();
    if (status == null
        || status.specVersion() != job.specVersion()
        || WorkerLabels.isPaused(job.spec())) {
      return false;
    }
    JobPolicy policy = job.spec().effectiveJob();
    Interval delay = policy.schedule() == null ? null : Interval.delayOf(policy.schedule());
    Instant scheduled = delay == null ? null : delay.afterLastRun(status, now);
    int free = Math.max(1, policy.concurrentRuns()) - status.active().size();
    return free > 0
        && status.waiting().isEmpty()
        && (scheduled == null || scheduled.isAfter(now))
        && RequestAttempts.stoppingRuns(state, job, status) < free;
  }

  @Override
  public void end() {
    advances.cancel();
    queues.values().forEach(served -> served.alarm.cancel());
    queues.clear();
    dirty.clear();
    overQuota.clear();
  }
}
