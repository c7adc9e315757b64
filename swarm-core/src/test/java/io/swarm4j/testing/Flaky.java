package io.swarm4j.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that fails now and then for a cause that is not mended yet. Such tests run by
 * themselves, in the profile {@code flaky}, and are the only ones that are tried again.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag("flaky")
public @interface Flaky {

  /** How it fails, and what is known of the cause. */
  String value();
}
