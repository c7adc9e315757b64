package io.swarm4j.model.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A schedule with a fixed rate, written as {@code @every 90s}, or with a fixed delay, written as
 * {@code @delay 90s}.
 *
 * @param isDelay whether the interval begins at the end of the previous run
 */
public record Interval(Duration length, boolean isDelay) {

  private static final Pattern FORM =
      Pattern.compile(
          "@(every|delay)\\s+(?:(\\d{1,4})d)?(?:(\\d{1,5})h)?(?:(\\d{1,7})m)?(?:(\\d{1,9})s)?"
              + "(?:(\\d{1,12})ms)?");
  private static final List<ChronoUnit> UNITS =
      List.of(
          ChronoUnit.DAYS,
          ChronoUnit.HOURS,
          ChronoUnit.MINUTES,
          ChronoUnit.SECONDS,
          ChronoUnit.MILLIS);

  /** Returns the interval, or null if the text is not an interval of at least one second. */
  public static @Nullable Interval parse(String text) {
    Matcher parts = FORM.matcher(text.trim());
    if (!parts.matches()) {
      return null;
    }
    Duration length = Duration.ZERO;
    for (int i = 0; i < UNITS.size(); i++) {
      String amount = parts.group(i + 2);
      length = amount == null ? length : length.plus(Long.parseLong(amount), UNITS.get(i));
    }
    return length.toSeconds() < 1 ? null : new Interval(length, parts.group(1).equals("delay"));
  }

  /** Returns the fixed delay of a schedule, or null if the schedule has none. */
  public static @Nullable Interval delayOf(JobSchedule schedule) {
    Interval interval = parse(schedule.cron());
    return interval != null && interval.isDelay ? interval : null;
  }

  /**
   * Returns the last due time of a fixed rate at or before an instant. Due times are the multiples
   * of the interval since 1970, so every leader computes the same ones.
   */
  public Instant last(Instant instant) {
    long millis = instant.toEpochMilli();
    return Instant.ofEpochMilli(millis - Math.floorMod(millis, length.toMillis()));
  }

  /**
   * Returns the next due time of a fixed delay, or null while a run is active. The first run of a
   * job is due immediately. Enqueued runs do not restart the delay, or they could starve the
   * schedule.
   */
  public @Nullable Instant afterLastRun(@Nullable JobStatus status, Instant now) {
    Instant from = status == null ? null : status.scheduledUpTo();
    if (status == null || from == null) {
      return now;
    } else if (!status.active().isEmpty()) {
      return null;
    }
    JobRun last = JobVariables.lastUnqueuedRun(status.runs());
    if (status.iteration() == 0 || (last == null && status.latest() != null)) {
      return from;
    }
    Instant end = last == null ? null : last.endedAt();
    // An end that is far in the future was recorded with a wrong clock.
    boolean counts = end != null && end.isAfter(from) && end.isBefore(now.plusSeconds(60));
    return (end != null && counts ? end : from).plus(length);
  }
}
