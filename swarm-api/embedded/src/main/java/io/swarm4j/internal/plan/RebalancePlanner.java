package io.swarm4j.internal.plan;

import io.swarm4j.MovePlan;
import io.swarm4j.MovePlan.ServiceMoves;
import io.swarm4j.RebalancePlan;
import io.swarm4j.RebalancePlan.NodeTasks;
import io.swarm4j.ServicePlan.Action;
import io.swarm4j.ServicePlan.Step;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.BalancingMoves;
import io.swarm4j.scheduler.internal.BalancingMoves.Move;
import io.swarm4j.store.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Converts the task moves that a rebalancing would make into a {@link RebalancePlan}. */
public final class RebalancePlanner {
  private RebalancePlanner() {}

  public static RebalancePlan plan(State state, PlacementOptions placement, Instant now) {
    Map<ServiceId, List<Step>> steps = new LinkedHashMap<>();
    Map<NodeId, Integer> gains = new LinkedHashMap<>();
    for (Move move : BalancingMoves.find(state, placement, Set.of(), now)) {
      Task task = Objects.requireNonNull(state.task(move.task()));
      List<Step> ofService = steps.computeIfAbsent(task.serviceId(), _ -> new ArrayList<>());
      ofService.add(step(state, task, Action.START, move.to()));
      ofService.add(step(state, task, Action.STOP, move.from()));
      gains.merge(move.to(), 1, Integer::sum);
      gains.merge(move.from(), -1, Integer::sum);
    }
    List<ServiceMoves> services = new ArrayList<>();
    steps.forEach(
        (id, list) -> services.add(service(Objects.requireNonNull(state.service(id)), list)));
    return new RebalancePlan(
        state.revision(),
        new MovePlan(null, 0, null, List.of(), services, List.of(), ""),
        nodes(state, gains));
  }

  private static Step step(State state, Task task, Action action, NodeId node) {
    Node known = state.node(node);
    return new Step(
        Duration.ZERO, action, task.slot(), node, known == null ? "" : known.hostname());
  }

  private static ServiceMoves service(Service service, List<Step> steps) {
    // Sorts the steps by slot. The sort is stable, so the start of a new task stays before the stop
    // of the task that it replaces.
    steps.sort(Comparator.comparing(Step::slot));
    ServiceSpec spec = service.spec();
    int wanted = spec.mode() instanceof ServiceMode.Replicated mode ? mode.replicas() : 0;
    int missing =
        spec.effectiveUpdate().order() == UpdateOrder.START_FIRST
            ? 0
            : Math.min(
                steps.size() / 2, MovePolicy.orDefault(spec.labels()).maxMissing().of(wanted));
    return new ServiceMoves(service.qualifiedName(), wanted, wanted - missing, steps);
  }

  private static List<NodeTasks> nodes(State state, Map<NodeId, Integer> gains) {
    List<NodeTasks> nodes = new ArrayList<>();
    gains.forEach((id, gain) -> {
      Node node = state.node(id);
      int before = (int) state.tasksOn(id).stream().filter(Task::isDesiredAlive).count();
      if (node != null && gain != 0) {
        nodes.add(new NodeTasks(node.hostname(), before, before + gain));
      }
    });
    nodes.sort(Comparator.comparing(NodeTasks::node));
    return nodes;
  }
}
