package io.swarm4j.internal.admission;

import io.swarm4j.model.Fault;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.orchestrator.JobCalendar;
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

/** Finds the due times of schedules as {@code crontab} does, also where clocks are changed. */
public enum CronCalendar implements JobCalendar {
  INSTANCE;

  private static final Logger LOG = LoggerFactory.getLogger(CronCalendar.class);

  /** No daylight saving puts a clock forward or back by more. */
  private static final Duration MAX_SHIFT = Duration.ofHours(3);

  /** Changes of the clock that are searched for a time that it does not skip. */
  private static final int MAX_TRANSITIONS = 200;

  @Override
  public @Nullable Instant next(JobSchedule schedule, Instant instant) {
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

  /** A schedule that cannot be read is never due: it must not stop the other jobs. */
  private static @Nullable CronExpression stored(JobSchedule schedule) {
    try {
      return new CronExpression(schedule.cron());
    } catch (IllegalArgumentException malformed) {
      LOG.warn("a job's schedule is never due, because it needs {}", malformed.getMessage());
      return null;
    }
  }

  /** Whether a job runs whenever the clock shows a matching time, however the clock is changed. */
  private static boolean runsAtIntervals(JobSchedule schedule, CronExpression times) {
    String[] fields = schedule.cron().trim().split("\\s+");
    return times.hasAllHours()
        || Stream.of(fields).limit(fields.length - 3).anyMatch(time -> time.startsWith("*"));
  }

  /** The first instant after another at which the clock shows a matching time. */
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

  /** The last instant up to another at which the clock showed a matching time. */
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
   * When the clock first shows a time or, if it skips it, when it does so: a job of that hour runs
   * right then, and one of an hour that comes twice runs once.
   */
  private static Instant reached(LocalDateTime shown, ZoneId zone) {
    ZoneOffsetTransition change = zone.getRules().getTransition(shown);
    return change != null && change.isGap() ? change.getInstant() : shown.atZone(zone).toInstant();
  }

  /** What is wrong with an expression in a swarm of a feature level; empty if nothing is. */
  public static List<Fault> faults(JobSchedule schedule, int featureLevel) {
    try {
      return new CronExpression(schedule.cron()).needsLevel3() && featureLevel < 3
          ? fault(
              Fault.Code.UNSUPPORTED,
              schedule,
              "five fields with numbers, rising ranges and steps within a field's range, which managers of 0.2.0"
                  + " can read, too; or finish the upgrade first")
          : List.of();
    } catch (IllegalArgumentException malformed) {
      return fault(
          Fault.Code.INVALID,
          schedule,
          malformed.getMessage()
              + "; the fields are minute hour day-of-month month day-of-week, as in 30 2 * * 1-5, or these with the second in front");
    }
  }

  private static List<Fault> fault(Fault.Code code, JobSchedule schedule, String accepted) {
    return List.of(new Fault(code, "job.schedule.cron", schedule.cron(), accepted));
  }
}
