package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.store.View;
import java.util.List;

/**
 * Computes the effect on the quorum when a manager leaves without having been demoted.
 *
 * @param all number of managers, with the one that leaves
 * @param left how many of the others can be reached
 */
public record ManagerLoss(int all, int left) {

  public static ManagerLoss of(View view) {
    List<Node> managers =
        view.nodes().stream().filter(node -> node.role() == NodeRole.MANAGER).toList();
    long reachable =
        managers.stream()
            .filter(each -> each.manager() != null && each.manager().reachable())
            .count();
    return new ManagerLoss(managers.size(), Math.max(0, (int) reachable - 1));
  }

  /** Whether no copy of the state would remain. */
  public boolean isTotal() {
    return all <= 1;
  }

  /** In a sentence or two, with the remedy. */
  @Override
  public String toString() {
    if (isTotal()) {
      return "Removing the last manager erases all current state of the swarm.";
    }
    String remedy = "Demote it on another manager first.";
    return left * 2 > all
        ? remedy
        : "Removing this node leaves "
            + left
            + " managers out of "
            + all
            + ". Without a Raft quorum your swarm will be inaccessible. "
            + remedy;
  }
}
