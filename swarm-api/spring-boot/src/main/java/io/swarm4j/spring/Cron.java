package io.swarm4j.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A method of a bean that has one run in the cluster for each due time. It may take a {@link
 * io.swarm4j.Call}.
 *
 * @see io.swarm4j.Workers.Builder#scheduled(String, String, java.time.ZoneId,
 *     io.swarm4j.Workers.Code)
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Cron {

  /**
   * Six fields as for {@code @Scheduled}, five as in {@code crontab}, or a placeholder. With {@code
   * -} the worker is not declared.
   */
  String value();

  /** The time zone, or a placeholder. The default is not the machine's: members must agree. */
  String zone() default "UTC";

  /** The name of the worker and its service; by default that of the method. */
  String name() default "";
}
