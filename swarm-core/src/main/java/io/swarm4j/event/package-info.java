/**
 * What happened in the swarm, as typed events.
 *
 * <p>Start with {@link io.swarm4j.event.SwarmEvent}, which {@code Swarm.watch} passes to its
 * listener.
 */
@NullMarked
package io.swarm4j.event;

import org.jspecify.annotations.NullMarked;
