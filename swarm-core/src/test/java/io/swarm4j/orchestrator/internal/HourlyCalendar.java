package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** A minimal calendar that supports only hourly schedules such as {@code 15 * * * *}. */
final class HourlyCalendar implements JobCalendar {

  @Override
  public Instant next(JobSchedule schedule, Instant instant) {
    return last(schedule, instant).plus(Duration.ofHours(1));
  }

  @Override
  public Instant last(JobSchedule schedule, Instant instant) {
    int minute = Integer.parseInt(schedule.cron().split(" ")[0]);
    Instant due = instant.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofMinutes(minute));
    return due.isAfter(instant) ? due.minus(Duration.ofHours(1)) : due;
  }
}
