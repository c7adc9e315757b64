package io.swarm4j.sim;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.orchestrator.LocalData;
import io.swarm4j.orchestrator.NodeLoad;
import io.swarm4j.orchestrator.Takeovers;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells whether a node is sure to take a task of a service, without asking the scheduler. For a
 * spec with demands that are not looked at here, no node is.
 */
record Vacancies(State state, Service service) {

  /** Whether the node is up and active, and satisfies the constraints. */
  boolean takes(Node node) {
    return node.status().state() == NodeState.READY
        && node.spec().availability() == Availability.ACTIVE
        && service.spec().task().placement().allows(node);
  }

  /** Whether some node would take a task that waits. */
  boolean existFor(Task task) {
    NodeId bound = task.nodeId();
    boolean byData = // then the policy decides, not the node that the task has
        LocalData.isKept(state.specOf(task)) && Takeovers.predecessors(state, task).isEmpty();
    SlotKey slot = bound == null || byData ? task.slot() : new SlotKey.OnNode(bound);
    return exist(slot, state.specOf(task), Set.of());
  }

  /** Whether some node would take the successor of a task once that has ended. */
  boolean existAfter(Task old) {
    return exist(old.slot(), service.spec(), Set.of(old.id()));
  }

  private boolean exist(SlotKey slot, ServiceSpec spec, Set<TaskId> gone) {
    return isOrdinary(spec.task())
        && state.nodes().stream()
            .filter(node -> takes(node) && spec.task().placement().allows(node))
            .filter(node -> isOpenTo(slot, spec, node.id()) && !changesHands(node.id()))
            .filter(node -> hasNeighborsFor(spec, node.id(), gone))
            .anyMatch(
                node ->
                    NodeLoad.without(state, node.id(), gone).hasRoomFor(service.id(), spec, node));
  }

  private static boolean isOrdinary(TaskSpec spec) {
    return spec.placement().platforms().isEmpty()
        && spec.placement().topology().isEmpty()
        && spec.placement().affinities().stream()
            .allMatch(rule -> rule.attribute().equals("node.id"))
        && spec.resources().reserved().generic().isEmpty()
        && spec.container().mounts().stream().allMatch(Mount::isLocalData);
  }

  /** Whether the slot is bound to no other node, by its service's mode or by its data. */
  private boolean isOpenTo(SlotKey slot, ServiceSpec spec, NodeId node) {
    if (slot instanceof SlotKey.OnNode on) {
      return on.node().equals(node);
    }
    NodeId home =
        LocalData.onlyHome(state, service.id(), spec.withLabels(service.spec().labels()), slot);
    return home == null || home.equals(node);
  }

  /** Whether a task is there that was to get the room of another: it may have that by now. */
  private boolean changesHands(NodeId node) {
    return state.tasksOn(node).stream()
        .anyMatch(task -> task.isDesiredAlive() && task.waitsForRoom());
  }

  private boolean hasNeighborsFor(ServiceSpec spec, NodeId node, Set<TaskId> gone) {
    List<Service> there =
        state.in(service.scope()).tasksOn(node).stream()
            .filter(task -> task.isDesiredAlive() && NodeLoad.takesRoom(task))
            .filter(task -> !gone.contains(task.id()))
            .flatMap(task -> Stream.ofNullable(state.service(task.serviceId())))
            .toList();
    List<String> names = there.stream().map(Service::name).toList();
    return names.containsAll(required(spec, Affinity.Kind.NEAR))
        && required(spec, Affinity.Kind.APART).stream().noneMatch(names::contains)
        && there.stream().noneMatch(this::shuns);
  }

  /** Whether another service stays apart from this one, by its spec or that of any of its tasks. */
  private boolean shuns(Service other) {
    return Stream.concat(
            Stream.of(other.spec()),
            state.tasksOf(other.id()).stream()
                .filter(task -> !task.state().isTerminal())
                .map(state::specOf))
        .anyMatch(spec -> required(spec, Affinity.Kind.APART).contains(service.name()));
  }

  private static List<String> required(ServiceSpec spec, Affinity.Kind kind) {
    return spec.task().placement().affinities().stream()
        .filter(rule -> rule.isRequired() && rule.kind() == kind)
        .map(Affinity::service)
        .toList();
  }
}
