/**
 * <strong>Not API.</strong> Sends each worker the part of the swarm's state that its data plane
 * needs. Start with {@link io.swarm4j.node.internal.networkstate.NetworkStatePublisher}, which runs
 * on the leader, and {@link io.swarm4j.node.internal.networkstate.NetworkStateReceiver}, which runs
 * on the worker.
 */
@NullMarked
package io.swarm4j.node.internal.networkstate;

import org.jspecify.annotations.NullMarked;
