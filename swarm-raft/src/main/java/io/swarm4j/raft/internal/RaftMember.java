package io.swarm4j.raft.internal;

import io.swarm4j.store.internal.ReplicatedLog;

/**
 * The status of one manager in the Raft group, as seen by the local manager.
 *
 * @param id the id of the manager
 * @param leader whether the manager is the leader
 * @param reachable whether a message was received from the manager within the maximum election
 *     timeout; only the leader knows this for all members, and a follower reports only itself and
 *     the leader as reachable
 */
public record RaftMember(String id, boolean leader, boolean reachable)
    implements ReplicatedLog.Member {}
