/**
 * <strong>Not API.</strong> Cluster membership: creating, joining and leaving a swarm, the Raft
 * group of the managers, and recovery. Start with {@link
 * io.swarm4j.node.internal.membership.JoinService} and {@link
 * io.swarm4j.node.internal.membership.ManagerGroup}.
 */
@NullMarked
package io.swarm4j.node.internal.membership;

import org.jspecify.annotations.NullMarked;
