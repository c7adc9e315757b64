/**
 * The only source of time, threads and chance: real for production, virtual for simulation.
 *
 * <p>Real time is the default. Tests need only {@link io.swarm4j.time.VirtualTime}.
 */
@NullMarked
package io.swarm4j.time;

import org.jspecify.annotations.NullMarked;
