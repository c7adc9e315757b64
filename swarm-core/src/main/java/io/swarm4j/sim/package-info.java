/**
 * The simulator: parts of a swarm that run on virtual time, fail on request, and forget nothing.
 *
 * <p>Tests start with {@code SimulatedSwarm} or {@code @SwarmTest}, and script their tasks with
 * {@link io.swarm4j.sim.SimulatedImage}. {@link io.swarm4j.sim.Simulation} runs whole scenarios
 * from a seed.
 */
@Experimental
@NullMarked
package io.swarm4j.sim;

import io.swarm4j.model.Experimental;
import org.jspecify.annotations.NullMarked;
