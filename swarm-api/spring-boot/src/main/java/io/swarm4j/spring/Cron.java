package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a Spring bean that runs on a schedule, once in the whole cluster for each due
 * time.
 *
 * <pre>
 * &#64;Component
 * class Reports {
 *   &#64;Cron(value = "0 30 2 * * *", zone = "Europe/Berlin")
 *   void nightlyReport(Call call) {
 *     System.out.println("report for " + call.due().orElseGet(Instant::now));
 *   }
 * }
 * </pre>
 *
 * <p>The method must return {@code void}, and may have a {@link io.swarm4j.Call} parameter. Runs
 * never overlap, and by default runs that were missed during an outage are executed afterwards. See
 * {@code docs/workers.md} in the manual.
 *
 * @see io.swarm4j.Workers.Builder#scheduled(String, String, java.time.ZoneId,
 *     io.swarm4j.Workers.Code)
 * @since 0.3.0
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Cron {

  /**
   * The schedule, with six fields as in Spring's {@code @Scheduled} or with five fields as in
   * {@code crontab}. {@code @every 90s} is a fixed rate, and {@code @delay 90s} is a fixed delay
   * after the end of each run. The value may be a property placeholder. The value {@code -}
   * disables the scheduled job.
   *
   * @return the cron expression
   */
  String value();

  /**
   * The time zone of the schedule, which may be a property placeholder. The default is UTC rather
   * than the machine's zone, because all members of the cluster must use the same zone. The start
   * fails if no zone is set and the zone of the JVM would give other due times.
   *
   * @return the id of the time zone, or an empty string for UTC
   */
  String zone() default "";

  /**
   * The name of the scheduled job, under which it appears in the swarm.
   *
   * @return the name, or an empty string to use the name of the method
   */
  String name() default "";

  /**
   * Whether the due times that pass while the cluster is down or has no leader are skipped. By
   * default, up to 100 of them are made up.
   *
   * @return true to skip missed runs
   * @since 0.6.0
   */
  boolean skipMissedRuns() default false;

  /**
   * Whether a run is skipped if it is due while an earlier run is still active, as with Spring's
   * {@code @Scheduled}. By default, up to 100 such runs wait for their turn.
   *
   * @return true to skip overlapping runs
   * @since 0.6.0
   */
  boolean skipOverlappingRuns() default false;
}
