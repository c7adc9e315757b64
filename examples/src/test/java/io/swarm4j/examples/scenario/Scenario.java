package io.swarm4j.examples.scenario;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the acceptance scenarios that a test covers, such as {@code SC-013}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Scenario {

  /** Returns the ids of the scenarios. */
  String[] value();

  /**
   * Returns a note for the report on how the test deviates from the scenario, for example because
   * current Docker behaves differently. The note is empty by default.
   */
  String note() default "";
}
