package io.swarm4j.orchestrator.internal;

import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Transaction;

/**
 * Deletes the node object of a former manager after a new cluster member has taken its place. The
 * deletion does not revoke the leases of the node's tasks. A lease is a task's time-limited
 * permission to run.
 */
final class ReplacedNodes {
  private ReplacedNodes() {}

  /**
   * Deletes a former manager node if a new cluster member has taken its place and the node's status
   * is not {@code READY}.
   */
  static void consider(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node != null
        && MemberReplacement.hasSuccessor(node)
        && node.status().state() != NodeState.READY) {
      tx.delete(id);
    }
  }
}
