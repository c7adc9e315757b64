package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.store.View;
import java.util.List;

/**
 * Describes the effect on the quorum when a manager leaves without having been demoted.
 *
 * @param all the number of managers, including the manager that leaves
 * @param left the number of other managers that are reachable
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

  /**
   * Returns whether the leaving manager is the last manager, so that the swarm's state would be
   * lost.
   */
  public boolean isTotal() {
    return all <= 1;
  }

  /**
   * Returns a message for the user that states the consequence of leaving and, where possible, the
   * remedy.
   */
  @Override
  public String toString() {
    if (isTotal()) {
      return "Removing the last manager erases all current state of the swarm.";
    }
    String remedy = "Demote this node on another manager first.";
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
