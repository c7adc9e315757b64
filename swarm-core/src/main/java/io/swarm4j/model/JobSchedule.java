package io.swarm4j.model;

import io.swarm4j.model.internal.Interval;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;

/**
 * A cron schedule on which a job runs. See {@code docs/jobs.md} in the manual.
 *
 * @param cron a cron expression with the five fields of {@code crontab}, or with Spring's six
 *     fields, which start with the seconds. A nickname such as {@code @daily} is replaced by the
 *     equivalent fields. Since 0.7.0, {@code @every 90s} is a fixed rate, and {@code @delay 90s} is
 *     a fixed delay after the end of each run
 * @param zone the id of the time zone in which the expression is evaluated, such as {@code
 *     Europe/Berlin}; null means UTC
 * @param missedRuns how to handle runs that were due while the swarm had no leader; null means
 *     {@link MissedRuns#RUN_ONCE}
 * @param concurrency how to handle a run that is due while another run is active; null means {@link
 *     Concurrency#FORBID}
 */
public record JobSchedule(
    String cron, String zone, MissedRuns missedRuns, Concurrency concurrency) {

  /** Specifies how to handle scheduled runs that were due while the swarm had no leader. */
  public enum MissedRuns {
    /** All missed runs are skipped. */
    SKIP,
    /** The job runs once to make up for all missed runs. */
    RUN_ONCE,
    /** The missed runs are executed one after another. */
    RUN_ALL
  }

  /** Specifies how to handle a scheduled run that is due while another run is active. */
  public enum Concurrency {
    /** The new run is skipped, and the active run continues. */
    FORBID,
    /** The active run is stopped, and the new run starts. */
    REPLACE,
    /** The new run starts alongside the active run. */
    ALLOW,
    /**
     * The new run waits until the earlier runs have finished. Unless all missed runs are made up,
     * it is skipped if 100 runs are already waiting.
     *
     * @since 0.3.0
     */
    QUEUE
  }

  private static final Map<String, String> NICKNAMES =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  /**
   * Creates a schedule and checks the number of its fields and its time zone.
   *
   * @param cron a cron expression with the five fields of {@code crontab}, or with Spring's six
   *     fields, which start with the seconds
   * @param zone the id of the time zone in which the expression is evaluated, such as {@code
   *     Europe/Berlin}; null means UTC
   * @param missedRuns how to handle runs that were due while the swarm had no leader; null means
   *     {@link MissedRuns#RUN_ONCE}
   * @param concurrency how to handle a run that is due while another run is active; null means
   *     {@link Concurrency#FORBID}
   * @throws InvalidSpecException if the expression is no interval and has neither five nor six
   *     fields, or the time zone is unknown
   */
  public JobSchedule {
    if (cron != null) {
      cron = NICKNAMES.getOrDefault(cron.trim().toLowerCase(Locale.ROOT), cron);
    }
    zone = Copies.or(zone, "UTC");
    missedRuns = Copies.or(missedRuns, MissedRuns.RUN_ONCE);
    concurrency = Copies.or(concurrency, Concurrency.FORBID);
    int fields = cron == null ? 0 : cron.trim().split("\\s+").length;
    Check.of("JobSchedule")
        .that(
            fields == 5 || fields == 6 || (cron != null && Interval.parse(cron) != null),
            "cron",
            cron,
            "a cron expression with five fields (minute hour day-of-month month day-of-week), with"
                + " six fields (the seconds come first), or one of @hourly, @daily, @weekly,"
                + " @monthly and @yearly, or an interval of at least one second, such as @every 90s"
                + " or @delay 1h30m")
        .that(
            zone != null && ZoneId.getAvailableZoneIds().contains(zone),
            "zone",
            zone,
            "a time zone id such as UTC or Europe/Berlin")
        .orThrow();
  }

  /**
   * {@return a schedule in UTC that makes up its last missed run and allows one run at a time}
   *
   * @param cron a cron expression such as {@code 30 2 * * *}, or a nickname such as {@code @daily}
   * @throws InvalidSpecException if the expression is no interval and has neither five nor six
   *     fields
   */
  public static JobSchedule of(String cron) {
    return new JobSchedule(cron, "UTC", MissedRuns.RUN_ONCE, Concurrency.FORBID);
  }
}
