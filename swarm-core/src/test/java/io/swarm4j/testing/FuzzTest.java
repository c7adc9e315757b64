package io.swarm4j.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Marks a test that feeds a parser with input from {@link Mutations}. With {@code
 * -Dswarm4j.fuzz.seconds=600}, the test runs for ten minutes.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Timeout(1200)
public @interface FuzzTest {}
