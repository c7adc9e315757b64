package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(JobScheduler.class);

  /** How late a run may start without counting as missed. */
  public static final Duration ON_TIME = Duration.ofMinutes(1);

  /** The number of runs that may wait if a schedule queues its runs, but does not make up all. */
  private static final int MAX_WAITING = 100;

  /** The number of missed runs up to which a message has their exact number. */
  private static final int MAX_COUNTED = 2000;

  private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofSeconds(30);
  private static final Duration MAX_DRIFT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final JobCalendar calendar;
  private final RunBacklog backlog;
  private final Map<ServiceId, Timer> alarms = new LinkedHashMap<>();

  private boolean checksClock;
  private Timer advances = Timer.NONE;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private RunDeadlines deadlines;

  public JobScheduler(JobCalendar calendar) {
    this.calendar = calendar;
    this.backlog = new RunBacklog(calendar);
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
        RunBacklog.dropPeriods(tx, gone);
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
    RunBacklog.dropPeriods(tx, worker);
    Service present = tx.put(worker.withJob(status.withSchedule(status.scheduledUpTo(), waiting)));
    Instant firstMissed = status.waiting().stream().filter(missed).findFirst().orElse(null);
    if (firstMissed != null) {
      present =
          JobWrites.skip(
              tx,
              present,
              firstMissed,
              "the worker now skips the runs that were missed since " + firstMissed);
    }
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
    if (!queues) {
      RunBacklog.dropPeriods(tx, service);
    }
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
  private Service startQueuedRun(Transaction tx, Service service) {
    if (!JobWrites.mayStart(service) || JobWrites.awaitsEnqueuedRun(service)) {
      return service;
    }
    JobStatus status = backlog.refill(tx, service, JobWrites.status(tx, service));
    if (status.waiting().isEmpty()) {
      return service;
    }
    Instant first = status.waiting().getFirst();
    Service waiting = tx.put(service.withJob(backlog.removeFirst(tx, service, status)));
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
    Instant last = calendar.last(schedule, now);
    check(
        tx,
        last == null || !last.isAfter(upTo)
            ? service
            : handle(tx, service, schedule, upTo, last, now));
  }

  /**
   * Starts, queues or skips the due times after {@code upTo}, of which {@code last} is the latest.
   */
  private Service handle(
      Transaction tx,
      Service service,
      JobSchedule schedule,
      Instant upTo,
      Instant last,
      Instant now) {
    boolean onTime = !last.plus(ON_TIME).isBefore(now);
    boolean runsLast = onTime || schedule.missedRuns() != MissedRuns.SKIP;
    // With REPLACE, each missed run would replace the previous one.
    boolean runsAll =
        schedule.missedRuns() == MissedRuns.RUN_ALL
            && schedule.concurrency() != Concurrency.REPLACE;
    JobStatus status = JobWrites.status(tx, service);
    status = status.withSchedule(last, status.waiting());
    Instant before = Objects.requireNonNullElse(calendar.last(schedule, last.minusNanos(1)), upTo);
    // This is the last due time that is made up as part of a backlog, or skipped.
    Instant missed = onTime || (runsLast && !runsAll) ? before : last;
    boolean hasMissed = missed.isAfter(upTo);
    if (hasMissed && runsAll) {
      LOG.info(
          "job {} makes up {}; to skip missed runs, set {}",
          service.name(),
          describe(schedule, upTo, missed),
          WorkerLabels.isWorker(service.spec()) ? "skipMissedRuns" : "MissedRuns.SKIP");
      status = backlog.add(tx, service, status, upTo, missed);
    }
    Service present = startQueuedRun(tx, tx.put(service.withJob(status)));
    if (hasMissed && !runsAll && !RunBacklog.isKnown(status, missed)) {
      present = JobWrites.skip(tx, present, missed, "skipped " + describe(schedule, upTo, missed));
    }
    return last.equals(missed) || RunBacklog.isKnown(status, last)
        ? present
        : run(tx, present, schedule, hasMissed ? missed : upTo, last, onTime);
  }

  /** Describes the due times after {@code after}, up to and including the due time {@code last}. */
  private String describe(JobSchedule schedule, Instant after, Instant last) {
    Instant first = Objects.requireNonNullElse(calendar.next(schedule, after), last);
    Instant due = first;
    int count = 1;
    for (; due.isBefore(last) && count < MAX_COUNTED; count++) {
      due = Objects.requireNonNullElse(calendar.next(schedule, due), last);
    }
    if (count == 1) {
      return "the missed run that was due at " + last;
    }
    double whole = Duration.between(first, last).toSeconds();
    String number =
        due.isBefore(last)
            ? "about " + Math.round(count * whole / Duration.between(first, due).toSeconds())
            : Integer.toString(count);
    return number + " missed runs that were due from " + first + " to " + last;
  }

  /** Starts the next run of a fixed delay, which can be late but is never missed. */
  private static Service startIfDue(
      Transaction tx, Service service, @Nullable Instant due, Instant now) {
    return due == null || due.isAfter(now)
        ? service
        : JobWrites.start(tx, continueFrom(tx, service, due), due, Map.of());
  }

  /** Starts, queues or skips a due time that is the first after {@code after}. */
  private Service run(
      Transaction tx,
      Service service,
      JobSchedule schedule,
      Instant after,
      Instant due,
      boolean onTime) {
    boolean behindRequest = JobWrites.awaitsEnqueuedRun(service);
    boolean queues = schedule.concurrency() == Concurrency.QUEUE;
    JobStatus status = JobWrites.status(tx, service);
    if (JobWrites.mayStart(service) && !behindRequest) {
      return JobWrites.start(tx, service, due, Map.of());
    } else if (onTime && !queues && !(behindRequest && status.waiting().isEmpty())) {
      return JobWrites.skip(tx, service, due, "another run of the job was still active");
    } else if (schedule.missedRuns() != MissedRuns.RUN_ALL
        && status.waiting().size() >= MAX_WAITING) {
      return JobWrites.skip(
          tx,
          service,
          due,
          MAX_WAITING + " earlier runs were already queued, which is the maximum");
    }
    return tx.put(service.withJob(backlog.add(tx, service, status, after, due)));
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
