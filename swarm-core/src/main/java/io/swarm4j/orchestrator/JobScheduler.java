package io.swarm4j.orchestrator;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Interval;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.SwarmClock.Bounds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts the runs of scheduled jobs when they are due, and stops runs that exceed their deadline.
 *
 * <p>A run counts as missed if the scheduler notices it more than one minute after it was due, for
 * example because the swarm had no leader. The job's schedule specifies whether missed runs are
 * skipped or started late.
 *
 * <p>Timers use the monotonic clock, but schedules use the wall clock. The scheduler therefore
 * checks every 30 seconds whether the wall clock has jumped. After a backward jump, a schedule
 * continues from the new current time. It skips each due time for which the job still has the
 * record of a run.
 *
 * <p>A run is due only when the clocks of a majority of the managers have reached its time.
 * Likewise, a backward jump counts only if a majority of the clocks shows it. A minority of wrong
 * clocks can therefore delay a run while a manager is down, but cannot start a run early or repeat
 * it.
 */
public final class JobScheduler implements Reconciler {
  private static final Duration ON_TIME = Duration.ofMinutes(1);

  /**
   * The maximum number of missed or queued runs of a job. The limit prevents a flood of runs after
   * a long outage.
   */
  private static final int MAX_MISSED = 100;

  private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofSeconds(30);
  private static final Duration MAX_DRIFT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final JobCalendar calendar;
  private final Map<ServiceId, Timer> alarms = new LinkedHashMap<>();

  private boolean checksClock;
  private Timer advances = Timer.NONE;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private RunDeadlines deadlines;

  public JobScheduler(JobCalendar calendar) {
    this.calendar = calendar;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    deadlines = new RunDeadlines(newControl);
    advances = ClockSteps.onAdvance(control, this::checkAll);
    checkAll(tx);
  }

  private void checkAll(Transaction tx) {
    tx.services().forEach(service -> check(tx, service));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Service after && after.spec().mode().isJob()) {
        deadlines.forgetEndedRuns(tx, after);
        Service present = tx.service(after.id());
        if (present != null) {
          boolean anew = change.before() instanceof Service was && hasScheduleChanged(was, after);
          if (change.before() instanceof Service was
              && !skipsMissedRuns(was)
              && skipsMissedRuns(present)) {
            present = dropMissedRuns(tx, present);
          }
          check(tx, anew ? continueFrom(tx, present, tx.now()) : present);
        }
      } else if (change.before() instanceof Service gone && change.after() == null) {
        cancel(alarms.remove(gone.id()));
      } else if (change.after() instanceof Task task && task.iteration() > 0) {
        deadlines.taskChanged(tx, task);
      }
    }
  }

  private static boolean hasScheduleChanged(Service before, Service after) {
    return !Objects.equals(
        before.spec().effectiveJob().schedule(), after.spec().effectiveJob().schedule());
  }

  private static boolean skipsMissedRuns(Service worker) {
    JobSchedule schedule = worker.spec().effectiveJob().schedule();
    return schedule != null
        && schedule.missedRuns() == JobSchedule.MissedRuns.SKIP
        && Interval.delayOf(schedule) == null
        && WorkerLabels.isWorker(worker.spec());
  }

  /**
   * Drops the missed runs of a worker that no node has received yet. After an outage, the leader
   * queues these runs before a new build can report that it skips them.
   */
  private Service dropMissedRuns(Transaction tx, Service worker) {
    JobSchedule schedule = Objects.requireNonNull(worker.spec().effectiveJob().schedule());
    Instant now = scheduleTime(tx);
    Instant last = calendar.last(schedule, now);
    Predicate<Instant> missed =
        due -> due.plus(ON_TIME).isBefore(now) || (last != null && due.isBefore(last));
    JobStatus status = JobWrites.status(tx, worker);
    List<Instant> waiting = status.waiting().stream().filter(missed.negate()).toList();
    Service present = tx.put(worker.withJob(status.withSchedule(status.scheduledUpTo(), waiting)));
    for (JobRun run : status.active()) {
      boolean received =
          tx.tasksOf(worker.id()).stream()
              .anyMatch(task -> task.iteration() == run.iteration() && task.nodeId() != null);
      if (!received && run.due() != null && missed.test(run.due())) {
        present =
            JobWrites.end(
                tx, present, run, JobRun.State.CANCELLED, "the worker now skips missed runs");
      }
    }
    return present;
  }

  private static Service continueFrom(Transaction tx, Service service, Instant time) {
    JobStatus status = JobWrites.status(tx, service);
    JobSchedule schedule = service.spec().effectiveJob().schedule();
    boolean queues = schedule != null && schedule.concurrency() == Concurrency.QUEUE;
    return tx.put(
        service.withJob(status.withSchedule(time, queues ? status.waiting() : List.of())));
  }

  private void check(Transaction tx, Service service) {
    cancel(alarms.remove(service.id()));
    if (service.isRemoved() || !service.spec().mode().isJob()) {
      return;
    }
    Service present = startQueuedRun(tx, service);
    deadlines.watch(tx, present);
    JobSchedule schedule = present.spec().effectiveJob().schedule();
    if (schedule == null || WorkerLabels.isPaused(present.spec())) {
      return;
    }
    Instant upTo = JobWrites.status(tx, present).scheduledUpTo();
    Bounds time = ClockSteps.bounds(control, tx).orElse(null);
    Instant now = time == null ? tx.now() : time.earliest();
    if (upTo == null) {
      upTo = tx.now();
      present = continueFrom(tx, present, upTo);
    } else if (time != null && isAhead(tx, present, time.latest())) {
      upTo = time.latest();
      present = continueFrom(tx, present, upTo);
    }
    Interval delay = Interval.delayOf(schedule);
    Instant next =
        delay == null ? calendar.next(schedule, upTo) : delay.afterLastRun(present.job(), tx.now());
    if (next != null) {
      ServiceId id = present.id();
      alarms.put(id, control.after(Duration.between(now, next), later -> due(later, id)));
      planClockCheck(now);
    }
  }

  private void planClockCheck(Instant now) {
    if (!checksClock && !alarms.isEmpty()) {
      checksClock = true;
      Instant expected = now.plus(CLOCK_CHECK_INTERVAL);
      control.after(CLOCK_CHECK_INTERVAL, tx -> checkClock(tx, expected));
    }
  }

  private void checkClock(Transaction tx, Instant expected) {
    checksClock = false;
    Instant now = scheduleTime(tx);
    boolean stepped = Duration.between(expected, now).abs().compareTo(MAX_DRIFT) > 0;
    for (ServiceId id : List.copyOf(alarms.keySet())) {
      Service service = tx.service(id);
      if (service != null && (stepped || isAhead(tx, service, now))) {
        check(tx, service);
      }
    }
    planClockCheck(now);
  }

  /**
   * Checks whether the job's stored schedule position is more than a minute in the future. The
   * position is the time up to which the job's scheduled runs have been handled. It can be in the
   * future only if the clock was wrong earlier, or is wrong now.
   */
  private static boolean isAhead(Transaction tx, Service service, Instant now) {
    Instant upTo = JobWrites.status(tx, service).scheduledUpTo();
    return upTo != null && upTo.isAfter(now.plus(ON_TIME));
  }

  /**
   * Returns the latest time that has certainly been reached according to the managers' clocks, or
   * the leader's time while too few managers have reported their clocks.
   */
  private Instant scheduleTime(Transaction tx) {
    return ClockSteps.bounds(control, tx).map(Bounds::earliest).orElse(tx.now());
  }

  /** Starts the oldest queued run of a job, if the job's concurrency limit now allows it. */
  private static Service startQueuedRun(Transaction tx, Service service) {
    JobStatus status = JobWrites.status(tx, service);
    if (status.waiting().isEmpty()
        || !JobWrites.mayStart(service)
        || JobWrites.awaitsEnqueuedRun(service)) {
      return service;
    }
    Instant first = status.waiting().get(0);
    List<Instant> rest = status.waiting().subList(1, status.waiting().size());
    Service waiting = tx.put(service.withJob(status.withSchedule(status.scheduledUpTo(), rest)));
    return JobWrites.start(tx, waiting, first, Map.of());
  }

  private void due(Transaction tx, ServiceId id) {
    Service service = tx.service(id);
    JobSchedule schedule = service == null ? null : service.spec().effectiveJob().schedule();
    if (service == null
        || service.isRemoved()
        || schedule == null
        || WorkerLabels.isPaused(service.spec())) {
      return;
    }
    Instant now = ClockSteps.bounds(control, tx).map(Bounds::earliest).orElse(null);
    if (now == null) {
      alarms.put(id, control.after(POLL_INTERVAL, later -> due(later, id)));
      return;
    }
    JobStatus status = JobWrites.status(tx, service);
    Interval delay = Interval.delayOf(schedule);
    if (delay != null) {
      check(tx, startIfDue(tx, service, delay.afterLastRun(status, tx.now()), now));
      return;
    }
    Instant upTo = Objects.requireNonNullElse(status.scheduledUpTo(), tx.now());
    List<Instant> dues = dues(schedule, upTo, now);
    Service present = service;
    if (!dues.isEmpty()) {
      Instant last = dues.get(dues.size() - 1);
      present = tx.put(service.withJob(status.withSchedule(last, status.waiting())));
      boolean onTime = !last.plus(ON_TIME).isBefore(now);
      for (Instant due : wanted(schedule, dues, onTime)) {
        if (!status.waiting().contains(due)
            && status.runs().stream().noneMatch(run -> due.equals(run.due()))) {
          present = run(tx, present, schedule, due, onTime && due.equals(last));
        }
      }
    }
    check(tx, present);
  }

  /** Starts the next run of a fixed delay, which can be late but is never missed. */
  private static Service startIfDue(
      Transaction tx, Service service, @Nullable Instant due, Instant now) {
    return due == null || due.isAfter(now)
        ? service
        : JobWrites.start(tx, continueFrom(tx, service, due), due, Map.of());
  }

  /**
   * Returns the due times after {@code upTo} and up to {@code now}, in ascending order. Only the
   * latest {@link #MAX_MISSED} are returned.
   */
  private List<Instant> dues(JobSchedule schedule, Instant upTo, Instant now) {
    ArrayDeque<Instant> dues = new ArrayDeque<>();
    Instant due = calendar.last(schedule, now);
    while (due != null && due.isAfter(upTo) && dues.size() < MAX_MISSED) {
      dues.addFirst(due);
      due = calendar.last(schedule, due.minusNanos(1));
    }
    return List.copyOf(dues);
  }

  private static List<Instant> wanted(JobSchedule schedule, List<Instant> dues, boolean onTime) {
    int last = dues.size() - 1;
    if (schedule.concurrency() == Concurrency.REPLACE && last > 0) {
      // Several runs are due, but each run would replace the previous one. Start only the last of
      // them.
      return wanted(schedule, dues.subList(last, last + 1), onTime);
    }
    return switch (schedule.missedRuns()) {
      case SKIP -> onTime ? dues.subList(last, last + 1) : List.of();
      case RUN_ONCE -> dues.subList(last, last + 1);
      case RUN_ALL -> dues;
    };
  }

  private static Service run(
      Transaction tx, Service service, JobSchedule schedule, Instant due, boolean onTime) {
    boolean behindRequest = JobWrites.awaitsEnqueuedRun(service);
    if (JobWrites.mayStart(service) && !behindRequest) {
      return JobWrites.start(tx, service, due, Map.of());
    }
    boolean queues = schedule.concurrency() == Concurrency.QUEUE;
    JobStatus status = JobWrites.status(tx, service);
    if (onTime && !queues && !(behindRequest && status.waiting().isEmpty())) {
      return JobWrites.skip(tx, service, due, "another run of the job was still active");
    }
    if (queues && status.waiting().size() >= MAX_MISSED) {
      return JobWrites.skip(
          tx, service, due, MAX_MISSED + " earlier runs were already queued, which is the maximum");
    }
    List<Instant> waiting = new ArrayList<>(status.waiting());
    waiting.add(due);
    return tx.put(service.withJob(status.withSchedule(status.scheduledUpTo(), waiting)));
  }

  private static void cancel(@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  @Override
  public void end() {
    advances.cancel();
    alarms.clear();
    checksClock = false;
  }
}
