package io.swarm4j.model;

import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;

/**
 * When a job runs.
 *
 * @param cron the five fields of {@code crontab}, or the six of Spring, which begin with the
 *     second; a nickname such as {@code @daily} is replaced by its fields
 * @param zone time zone of the expression, such as {@code Europe/Berlin}
 * @param missedRuns what happens to runs that were due while the swarm had no leader
 * @param concurrency what happens when a run is due before the last one has ended
 */
public record JobSchedule(
    String cron, String zone, MissedRuns missedRuns, Concurrency concurrency) {

  /** What happens to missed runs. */
  public enum MissedRuns {
    /** They are skipped. */
    SKIP,
    /** One run replaces all of them. */
    RUN_ONCE,
    /** All of them run, one after the other; at most the last 100. */
    RUN_ALL
  }

  /** What happens when runs would overlap. */
  public enum Concurrency {
    /** The new run is skipped. */
    FORBID,
    /** The old run is stopped. */
    REPLACE,
    /** Both run at the same time. */
    ALLOW,
    /** The new run waits for its turn; it is skipped only if 100 others wait. */
    @SinceLevel(3)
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

  public JobSchedule {
    if (cron != null) {
      cron = NICKNAMES.getOrDefault(cron.trim().toLowerCase(Locale.ROOT), cron);
    }
    zone = Copies.or(zone, "UTC");
    missedRuns = Copies.or(missedRuns, MissedRuns.SKIP);
    concurrency = Copies.or(concurrency, Concurrency.FORBID);
    int fields = cron == null ? 0 : cron.trim().split("\\s+").length;
    Check.of("JobSchedule")
        .that(
            fields == 5 || fields == 6,
            "cron",
            cron,
            "five fields, minute hour day-of-month month day-of-week; six with the second in front; or @hourly, @daily, @weekly, @monthly or @yearly")
        .that(
            zone != null && ZoneId.getAvailableZoneIds().contains(zone),
            "zone",
            zone,
            "a time zone id such as UTC")
        .orThrow();
  }

  /** In UTC, without missed runs, one run at a time. */
  public static JobSchedule of(String cron) {
    return new JobSchedule(cron, "UTC", MissedRuns.SKIP, Concurrency.FORBID);
  }
}
