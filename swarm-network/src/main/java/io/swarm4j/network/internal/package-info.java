/**
 * Helpers that the packages of the network module share. They are not API and may change in any
 * version.
 *
 * <p>{@link io.swarm4j.network.internal.BackendRelays} connects the balancer to fault injection,
 * and {@link io.swarm4j.network.internal.LoopThreads} creates the threads of the balancer and the
 * DNS server.
 */
@NullMarked
package io.swarm4j.network.internal;

import org.jspecify.annotations.NullMarked;
