/**
 * <strong>Not API.</strong> Forwarding from a follower to the leader: the transport of writes and
 * task streams.
 */
@NullMarked
package io.swarm4j.node.internal.forwarding;

import org.jspecify.annotations.NullMarked;
