/**
 * Swarms as parameters of JUnit 5 tests, simulated or real. Needs JUnit Jupiter of the test's own.
 *
 * <p>Start with {@link io.swarm4j.junit.SwarmTest}.
 */
@NullMarked
package io.swarm4j.junit;

import org.jspecify.annotations.NullMarked;
