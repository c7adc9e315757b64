/**
 * The soak test, which operates on a swarm for minutes under requests and writes, to find failures
 * and leaks. Start reading at {@code SoakRun}.
 */
@NullMarked
package io.swarm4j.examples.soak;

import org.jspecify.annotations.NullMarked;
