package io.swarm4j.model;

import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.internal.FormerTexts;
import java.time.Instant;

/**
 * The status of a node's connection to the managers.
 *
 * @param state the connection state
 * @param message the reason for the state, in Docker's wording
 * @param address the node's address as the managers see it
 * @param since the time at which the node entered this state
 * @param downAfterLease whether the leader has waited for the node's lease to expire. A status that
 *     was stored before version 0.10.0 lacks this, so prefer {@link #isLeaseExpired()}
 */
public record NodeStatus(
    NodeState state, String message, String address, Instant since, boolean downAfterLease) {

  /**
   * Creates a status that says nothing about the node's lease.
   *
   * @param state the connection state
   * @param message the reason for the state, in Docker's wording
   * @param address the node's address as the managers see it
   * @param since the time at which the node entered this state
   */
  public NodeStatus(NodeState state, String message, String address, Instant since) {
    this(state, message, address, since, false);
  }

  /**
   * {@return whether the node is down because its lease has expired} The lease is a time-limited
   * permission to run fenced tasks, and the node's heartbeats renew it. A fenced task must never
   * run at the same time as its replacement. This method applies only to swarms that set {@link
   * ClusterSpec#failover()}.
   *
   * <p>The swarm does not use this method to decide when a replacement may start. It tracks that
   * for each fenced task, and marks the task as {@link TaskState#ORPHANED} when its lease has
   * expired.
   *
   * @since 0.3.0
   */
  public boolean isLeaseExpired() {
    return state == NodeState.DOWN && (downAfterLease || FormerTexts.isLeaseExpired(message));
  }

  /**
   * {@return a copy of this status that marks the node as down because its lease has expired}
   *
   * @param at the current time, which becomes {@link #since()} unless the node is already down
   * @since 0.3.0
   */
  public NodeStatus withLeaseExpired(Instant at) {
    return new NodeStatus(
        NodeState.DOWN,
        FormerTexts.LEASE_EXPIRED,
        address,
        state == NodeState.DOWN ? since : at,
        true);
  }

  /**
   * {@return a status with the given state and the same address as this status}
   *
   * @param newState the new connection state
   * @param newMessage the reason for the new state
   * @param at the time at which the node entered the new state
   */
  public NodeStatus to(NodeState newState, String newMessage, Instant at) {
    return new NodeStatus(newState, newMessage, address, at);
  }
}
