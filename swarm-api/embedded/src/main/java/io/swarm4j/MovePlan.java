package io.swarm4j;

import io.swarm4j.ServicePlan.Action;
import io.swarm4j.ServicePlan.Step;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.SlotKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A prediction of which tasks would move if a node were drained or relabelled, or if the swarm were
 * rebalanced. {@link Nodes#plan}, {@link Nodes#planDrain} and {@link Rebalance#plan} create such
 * plans.
 *
 * <p>As for a {@link ServicePlan}, the swarm simulates the change on a copy of the current state,
 * in virtual time, and assumes that nodes respond immediately.
 *
 * @param node the id of the node that changes, or null for a rebalancing
 * @param version the version that the node had when the plan was created
 * @param spec the spec that would be stored for the node, or null for a rebalancing
 * @param changes the fields that differ from the current spec of the node
 * @param services the effect on each service whose tasks would start or stop, sorted by service
 *     name
 * @param waiting the tasks that could not leave in time, each with the reason and a possible remedy
 * @param remark a description of the outcome if it is not the intended one, and otherwise an empty
 *     string
 * @since 0.2.0
 */
public record MovePlan(
    @Nullable NodeId node,
    long version,
    @Nullable NodeSpec spec,
    List<FieldChange> changes,
    List<ServiceMoves> services,
    List<LeavingTask> waiting,
    String remark) {

  /**
   * Creates a plan with immutable copies of the lists.
   *
   * @param node the id of the node that changes, or null for a rebalancing
   * @param version the version that the node had when the plan was created
   * @param spec the spec that would be stored for the node, or null for a rebalancing
   * @param changes the fields that differ from the current spec of the node
   * @param services the effect on each service whose tasks would start or stop, sorted by service
   *     name
   * @param waiting the tasks that could not leave in time, each with the reason and a possible
   *     remedy
   * @param remark a description of the outcome if it is not the intended one, and otherwise an
   *     empty string
   */
  public MovePlan {
    changes = List.copyOf(changes);
    services = List.copyOf(services);
    waiting = List.copyOf(waiting);
  }

  /**
   * The effect of a {@link MovePlan} on the tasks of one service.
   *
   * @param service the name of the service
   * @param wanted the number of tasks that the service should have
   * @param fewestRunning the lowest number of tasks that would be running at any time during the
   *     moves
   * @param steps the starts and stops of the service's tasks, in chronological order
   */
  public record ServiceMoves(String service, int wanted, int fewestRunning, List<Step> steps) {

    /**
     * Creates an instance with an immutable copy of the steps.
     *
     * @param service the name of the service
     * @param wanted the number of tasks that the service should have
     * @param fewestRunning the lowest number of tasks that would be running at any time during the
     *     moves
     * @param steps the starts and stops of the service's tasks, in chronological order
     */
    public ServiceMoves {
      steps = List.copyOf(steps);
    }

    /**
     * {@return the tasks that would move to another node, found by pairing the start and the stop
     * of each slot}
     */
    public List<Move> moves() {
      Map<SlotKey, String> from = new HashMap<>();
      Map<SlotKey, String> to = new HashMap<>();
      List<Move> moves = new ArrayList<>();
      for (Step step : steps) {
        boolean starts = step.action() == Action.START;
        (starts ? to : from).put(step.slot(), step.hostname());
        if (from.containsKey(step.slot()) && to.containsKey(step.slot())) {
          String name = service + "." + step.slot();
          moves.add(new Move(name, from.remove(step.slot()), to.remove(step.slot())));
        }
      }
      return List.copyOf(moves);
    }

    /** Returns a sentence for users that states how many tasks keep running and lists the moves. */
    @Override
    public String toString() {
      return Stream.concat(
              Stream.of(
                  service + ": at least " + fewestRunning + " of " + wanted + " keep running"),
              moves().stream().map(Move::toString))
          .collect(Collectors.joining("; "));
    }
  }

  /**
   * The move of one task to another node.
   *
   * @param task the name of the task, such as {@code web.4}
   * @param from the host name of the node that the task leaves
   * @param to the host name of the node on which the replacement task runs
   */
  public record Move(String task, String from, String to) {
    @Override
    public String toString() {
      return task + " moves from " + from + " to " + to;
    }
  }

  NodeId requireNode() {
    return required(node);
  }

  NodeSpec requireSpec() {
    return required(spec);
  }

  private static <T> T required(@Nullable T part) {
    if (part == null) {
      throw new IllegalArgumentException(
          "this is the plan of a rebalancing, which changes no node; apply it with"
              + " Swarm.rebalance()");
    }
    return part;
  }

  /** {@return the predicted time until the last task has started or stopped} */
  public Duration duration() {
    return services.stream()
        .flatMap(service -> service.steps().stream())
        .map(Step::after)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }
}
