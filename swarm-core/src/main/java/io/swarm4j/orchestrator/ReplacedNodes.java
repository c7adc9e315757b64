package io.swarm4j.orchestrator;

import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Transaction;

/** Deletes a node whose place another one has taken. Its fenced tasks keep their leases. */
final class ReplacedNodes {
  private ReplacedNodes() {}

  /** Looks at a node that has changed. */
  static void consider(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node != null
        && MemberReplacement.hasSuccessor(node)
        && node.status().state() != NodeState.READY) {
      tx.delete(id);
    }
  }
}
