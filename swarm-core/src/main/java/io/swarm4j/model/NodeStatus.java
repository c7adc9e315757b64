package io.swarm4j.model;

import io.swarm4j.model.Node.NodeState;
import java.time.Instant;

/**
 * Whether a node is in reach.
 *
 * @param state in reach or not
 * @param message why, as in Docker
 * @param address address that its managers see
 * @param since when it came into this state
 */
public record NodeStatus(NodeState state, String message, String address, Instant since) {

  /** The message of a node that is down, and that the leader has not heard for a whole fence. */
  private static final String LEASE_EXPIRED = "heartbeat failure: its lease has expired";

  /**
   * Whether the message says that the node has been silent for longer than a lease, in a swarm with
   * {@link ClusterSpec#failover}. No successor depends on it: a fenced task whose lease has expired
   * is {@link TaskState#ORPHANED}.
   */
  public boolean isLeaseExpired() {
    return state == NodeState.DOWN && message.equals(LEASE_EXPIRED);
  }

  /** The same node, down and without a lease. */
  public NodeStatus withLeaseExpired(Instant at) {
    return to(NodeState.DOWN, LEASE_EXPIRED, state == NodeState.DOWN ? since : at);
  }

  /** The same node in another state. */
  public NodeStatus to(NodeState newState, String newMessage, Instant at) {
    return new NodeStatus(newState, newMessage, address, at);
  }
}
