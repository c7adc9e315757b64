package io.swarm4j.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Names the rows of the feature table that a test covers, such as {@code @Feature("J17")}, and the
 * acceptance scenarios that it covers, such as {@code SC-082}. On a class, the annotation applies
 * to all its tests.
 *
 * <p>{@link FeatureReport} lists the covered features after a module's tests. Pass {@code
 * -Dswarm4j.features=J17,J18} to run only the tests of those features.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Tag("feature")
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Feature {

  /**
   * Returns the ids. A feature id is a capital letter and two digits, and a scenario id is "SC-"
   * and three digits.
   */
  String[] value();
}
