/**
 * A JUnit 5 extension that passes a simulated or real swarm to a test as a parameter. The test's
 * project must supply its own dependency on JUnit Jupiter.
 *
 * <p>Start with {@link io.swarm4j.junit.SwarmTest}.
 */
@NullMarked
package io.swarm4j.junit;

import org.jspecify.annotations.NullMarked;
