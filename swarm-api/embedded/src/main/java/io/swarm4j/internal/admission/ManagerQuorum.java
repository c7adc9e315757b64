package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.store.State;

/** Rejects the demotion or removal of a manager if the remaining managers would have no quorum. */
public final class ManagerQuorum {
  private ManagerQuorum() {}

  /**
   * Checks that a majority of the managers other than {@code leaving} is reachable, as Docker
   * requires. A manager that has not reported its address yet is not a Raft member and is not
   * counted.
   *
   * @throws ConflictException if the quorum would be lost, or if no manager would remain
   */
  public static void requireWithout(State state, Node leaving) {
    int left = 0;
    int reachable = 0;
    for (Node node : state.nodes()) {
      Node.ManagerStatus status = node.manager();
      if (node.role() == NodeRole.MANAGER
          && status != null
          && !status.address().isEmpty()
          && !node.id().equals(leaving.id())) {
        left++;
        reachable += status.reachable() ? 1 : 0;
      }
    }
    if (left == 0) {
      throw new ConflictException("attempting to demote the last manager of the swarm");
    }
    int quorum = left / 2 + 1;
    if (reachable < quorum) {
      throw new ConflictException(
          "can't remove member from the raft: this would result in a loss of quorum: without "
              + leaving.hostname()
              + " "
              + reachable
              + " of "
              + left
              + " managers would be reachable, and "
              + quorum
              + " are needed; bring back the others first");
    }
  }
}
