/**
 * <strong>Not API.</strong> Cluster membership: joining and leaving a swarm, renewing a node's
 * certificate, and the Raft group of the managers. Start with {@link
 * io.swarm4j.node.internal.membership.JoinService} and {@link
 * io.swarm4j.node.internal.membership.ManagerGroup}.
 */
@NullMarked
package io.swarm4j.node.internal.membership;

import org.jspecify.annotations.NullMarked;
