package io.swarm4j.orchestrator;

import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Transaction;

/**
 * Deletes a manager node after a new member has replaced it. The fenced tasks of the deleted node
 * keep their leases.
 */
final class ReplacedNodes {
  private ReplacedNodes() {}

  /** Deletes the node if it has been replaced and is not ready. */
  static void consider(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node != null
        && MemberReplacement.hasSuccessor(node)
        && node.status().state() != NodeState.READY) {
      tx.delete(id);
    }
  }
}
