/**
 * <strong>Not API.</strong> Forwards writes and task streams from a follower to the leader. Start
 * with {@link io.swarm4j.node.internal.forwarding.GrpcLeaderLink} for writes, and {@link
 * io.swarm4j.node.internal.forwarding.LeaderStreams} for streams.
 */
@NullMarked
package io.swarm4j.node.internal.forwarding;

import org.jspecify.annotations.NullMarked;
