/**
 * Helpers for leases, usage, sockets and fault relays that the agent, the runtimes and embedded
 * nodes share. This package is not public API.
 *
 * <p>The classes are largely independent of each other. Start with {@link
 * io.swarm4j.agent.internal.TaskLease} for leases, or {@link io.swarm4j.agent.internal.Sample} for
 * usage.
 */
@NullMarked
package io.swarm4j.agent.internal;

import org.jspecify.annotations.NullMarked;
