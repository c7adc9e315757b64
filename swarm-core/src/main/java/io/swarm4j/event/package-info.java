/**
 * Provides typed events for changes to the swarm's state, and the audit trail of access to tasks.
 *
 * <p>Start with {@link io.swarm4j.event.SwarmEvent}, which {@code Swarm.watch} passes to its
 * listener.
 */
@NullMarked
package io.swarm4j.event;

import org.jspecify.annotations.NullMarked;
