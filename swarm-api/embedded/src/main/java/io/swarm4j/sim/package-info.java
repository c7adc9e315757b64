/**
 * The deterministic simulator, which runs the real engine on virtual time with simulated machines,
 * tasks and network. It injects faults, checks invariants, and reproduces any run from its seed.
 *
 * <p>Tests start with {@code SimulatedSwarm} or {@code @SwarmTest}, and describe the behavior of
 * their tasks with {@link io.swarm4j.sim.SimulatedImage}. To understand the simulator itself, read
 * {@link io.swarm4j.sim.SimulatedCluster} first.
 */
@Experimental
@NullMarked
package io.swarm4j.sim;

import io.swarm4j.model.Experimental;
import org.jspecify.annotations.NullMarked;
