package io.swarm4j;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A prediction of what a rebalancing would do, as {@link Rebalance#plan} returns it.
 *
 * @param revision the revision of the swarm's state from which the plan was computed
 * @param moves the tasks that would move, grouped by service; the times of the moves are not
 *     predicted
 * @param nodes the nodes whose number of tasks would change, sorted by name
 * @since 0.2.0
 */
public record RebalancePlan(long revision, MovePlan moves, List<NodeTasks> nodes) {

  /**
   * Creates a plan with an immutable copy of the nodes.
   *
   * @param revision the revision of the swarm's state from which the plan was computed
   * @param moves the tasks that would move, grouped by service; the times of the moves are not
   *     predicted
   * @param nodes the nodes whose number of tasks would change, sorted by name
   */
  public RebalancePlan {
    nodes = List.copyOf(nodes);
  }

  /**
   * The number of tasks on one node before and after a rebalancing.
   *
   * @param node the host name of the node
   * @param before the number of tasks that the node runs now
   * @param after the number of tasks that the node would run after the rebalancing
   */
  public record NodeTasks(String node, int before, int after) {
    @Override
    public String toString() {
      return node + " runs " + after + " tasks instead of " + before;
    }
  }

  /** {@return whether the rebalancing would move no task} */
  public boolean isEmpty() {
    return moves.services().isEmpty();
  }

  /** Returns a description for users, with one line for each affected node and service. */
  @Override
  public String toString() {
    return isEmpty()
        ? "no task would move"
        : Stream.concat(
                nodes.stream().map(NodeTasks::toString),
                moves.services().stream().map(MovePlan.ServiceMoves::toString))
            .collect(Collectors.joining("\n"));
  }
}
