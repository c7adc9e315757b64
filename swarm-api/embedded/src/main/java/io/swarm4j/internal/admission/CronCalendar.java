package io.swarm4j.internal.admission;

import io.swarm4j.model.Fault;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.internal.Interval;
import io.swarm4j.orchestrator.internal.JobCalendar;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the due times of job schedules as {@code crontab} does, including its handling of
 * daylight saving transitions.
 */
public enum CronCalendar implements JobCalendar {
  INSTANCE;

  private static final Logger LOG = LoggerFactory.getLogger(CronCalendar.class);

  /** An upper bound on how far a daylight saving transition shifts the clock. */
  private static final Duration MAX_SHIFT = Duration.ofHours(3);

  /**
   * The maximum number of time zone transitions to search past when looking for a matching time.
   */
  private static final int MAX_TRANSITIONS = 200;

  @Override
  public @Nullable Instant next(JobSchedule schedule, Instant instant) {
    Interval interval = Interval.parse(schedule.cron());
    if (interval != null) {
      return interval.isDelay() ? null : interval.last(instant).plus(interval.length());
    }
    CronExpression times = stored(schedule);
    ZoneId zone = ZoneId.of(schedule.zone());
    if (times == null || runsAtIntervals(schedule, times)) {
      return times == null ? null : nextShown(times, zone.getRules(), instant);
    }
    LocalDateTime shown = LocalDateTime.ofInstant(instant, zone).minus(MAX_SHIFT);
    do {
      shown = times.after(shown);
    } while (shown != null && !reached(shown, zone).isAfter(instant));
    return shown == null ? null : reached(shown, zone);
  }

  @Override
  public @Nullable Instant last(JobSchedule schedule, Instant instant) {
    Interval interval = Interval.parse(schedule.cron());
    if (interval != null) {
      return interval.isDelay() ? null : interval.last(instant);
    }
    CronExpression times = stored(schedule);
    ZoneId zone = ZoneId.of(schedule.zone());
    if (times == null || runsAtIntervals(schedule, times)) {
      return times == null ? null : lastShown(times, zone.getRules(), instant);
    }
    LocalDateTime shown = LocalDateTime.ofInstant(instant, zone).plus(MAX_SHIFT);
    do {
      shown = times.before(shown);
    } while (shown != null && reached(shown, zone).isAfter(instant));
    return shown == null ? null : reached(shown, zone);
  }

  /**
   * Returns the next due time of a job. The result is null if the schedule is never due, or if a
   * fixed delay waits for the end of a run.
   */
  public static @Nullable Instant nextRun(
      JobSchedule schedule, @Nullable JobStatus status, Instant now) {
    Interval delay = Interval.delayOf(schedule);
    Instant upTo = status == null ? null : status.scheduledUpTo();
    return delay != null
        ? delay.afterLastRun(status, now)
        : INSTANCE.next(schedule, upTo == null ? now : upTo);
  }

  /** Returns a clause with the expression, the zone and the next due time of a schedule. */
  public static String describe(JobSchedule schedule, @Nullable JobStatus status, Instant now) {
    Instant next = nextRun(schedule, status, now);
    String subject = "the schedule '" + schedule.cron() + "' in the zone " + schedule.zone();
    if (next != null) {
      return subject
          + " is next due at "
          + next.atZone(ZoneId.of(schedule.zone())).toOffsetDateTime();
    }
    return subject
        + (Interval.delayOf(schedule) == null
            ? " is never due, because no date matches it; correct its day or month"
            : " waits for the end of a run");
  }

  /**
   * Parses a stored schedule, or logs a warning and returns null if it is malformed. A malformed
   * schedule must not prevent other jobs from running.
   */
  private static @Nullable CronExpression stored(JobSchedule schedule) {
    try {
      return new CronExpression(schedule.cron());
    } catch (IllegalArgumentException malformed) {
      LOG.warn(
          "the stored schedule of a job is invalid, so it never triggers a run (expected: {})",
          malformed.getMessage());
      return null;
    }
  }

  /**
   * Returns whether the schedule describes an interval rather than fixed times of day. An interval
   * job runs whenever the local time matches, with no adjustment for daylight saving transitions.
   */
  private static boolean runsAtIntervals(JobSchedule schedule, CronExpression times) {
    String[] fields = schedule.cron().trim().split("\\s+");
    return times.hasAllHours()
        || Stream.of(fields).limit(fields.length - 3).anyMatch(time -> time.startsWith("*"));
  }

  /**
   * Returns the first instant after {@code after} at which the local time matches the expression,
   * or null if there is none.
   */
  private static @Nullable Instant nextShown(CronExpression times, ZoneRules zone, Instant after) {
    Instant from = after.plusNanos(1);
    for (int i = 0; i < MAX_TRANSITIONS; i++) {
      ZoneOffset offset = zone.getOffset(from);
      LocalDateTime shown = times.after(LocalDateTime.ofInstant(from, offset).minusNanos(1));
      ZoneOffsetTransition change = zone.nextTransition(from);
      if (shown == null || change == null || shown.isBefore(change.getDateTimeBefore())) {
        return shown == null ? null : shown.toInstant(offset);
      }
      from = change.getInstant();
    }
    return null;
  }

  /**
   * Returns the last instant at or before {@code upTo} at which the local time matched the
   * expression, or null if there is none.
   */
  private static @Nullable Instant lastShown(CronExpression times, ZoneRules zone, Instant upTo) {
    Instant to = upTo;
    for (int i = 0; i < MAX_TRANSITIONS; i++) {
      ZoneOffset offset = zone.getOffset(to);
      LocalDateTime shown = times.before(LocalDateTime.ofInstant(to, offset).plusNanos(1));
      ZoneOffsetTransition change = zone.previousTransition(to.plusNanos(1));
      if (shown == null || change == null || !shown.isBefore(change.getDateTimeAfter())) {
        return shown == null ? null : shown.toInstant(offset);
      }
      to = change.getInstant().minusNanos(1);
    }
    return null;
  }

  /**
   * Returns the first instant at which the clock reaches a local time. If a daylight saving
   * transition skips that time, returns the instant of the transition. A job in a skipped hour
   * therefore runs at the transition, and a job in a repeated hour runs only once.
   */
  private static Instant reached(LocalDateTime shown, ZoneId zone) {
    ZoneOffsetTransition change = zone.getRules().getTransition(shown);
    return change != null && change.isGap() ? change.getInstant() : shown.atZone(zone).toInstant();
  }

  /**
   * Validates the cron expression of a schedule. Returns the faults, or an empty list if the
   * expression is valid.
   */
  public static List<Fault> faults(JobSchedule schedule) {
    if (Interval.parse(schedule.cron()) != null) {
      return List.of();
    }
    try {
      var _ = new CronExpression(schedule.cron());
      return List.of();
    } catch (IllegalArgumentException malformed) {
      return fault(
          Fault.Code.INVALID,
          schedule,
          malformed.getMessage()
              + "; the fields are minute hour day-of-month month day-of-week, as in 30 2 * * 1-5,"
              + " or these with the second in front");
    }
  }

  private static List<Fault> fault(Fault.Code code, JobSchedule schedule, String accepted) {
    return List.of(new Fault(code, "job.schedule.cron", schedule.cron(), accepted));
  }
}
