/**
 * Provides the single source of clocks, threads and random numbers for a swarm. Production code
 * uses real time, which is the default, and simulations use virtual time.
 *
 * <p>Start with {@link io.swarm4j.time.Time}. Tests need only {@link io.swarm4j.time.VirtualTime}.
 */
@NullMarked
package io.swarm4j.time;

import org.jspecify.annotations.NullMarked;
