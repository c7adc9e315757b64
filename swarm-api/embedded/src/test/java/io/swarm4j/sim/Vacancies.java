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
import io.swarm4j.orchestrator.internal.NodeLoad;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.Home;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks whether some node certainly has room for a task of a service, without using the
 * scheduler's code. The check does not model all placement requirements, for example platforms and
 * topology limits. If a spec has such a requirement, the check conservatively reports that there is
 * no room.
 */
record Vacancies(State state, Service service) {

  /**
   * Returns whether a node is ready and active, and satisfies the service's placement constraints.
   */
  boolean takes(Node node) {
    return node.status().state() == NodeState.READY
        && node.spec().availability() == Availability.ACTIVE
        && service.spec().task().placement().allows(node);
  }

  /**
   * Returns whether some node is certain to have room for a pending task. The check is
   * conservative, so it may return false although the scheduler could place the task.
   */
  boolean existFor(Task task) {
    NodeId bound = task.nodeId();
    // If the task keeps data in a node-local volume, this ignores the node that the task is
    // assigned to. The service's policy for local data decides which nodes such a task may use.
    boolean byData =
        DataPolicies.hasLocalData(state.specOf(task))
            && Takeovers.predecessors(state, task).isEmpty();
    SlotKey slot = bound == null || byData ? task.slot() : new SlotKey.OnNode(bound);
    return exist(slot, state.specOf(task), Set.of());
  }

  /**
   * Returns whether some node is certain to have room for the replacement of {@code old}, once
   * {@code old} has stopped and freed its resources.
   */
  boolean existAfter(Task old) {
    return exist(old.slot(), service.spec(), Set.of(old.id()));
  }

  private boolean exist(SlotKey slot, ServiceSpec spec, Set<TaskId> gone) {
    return isOrdinary(spec.task())
        && state.nodes().stream()
            .filter(node -> takes(node) && spec.task().placement().allows(node))
            .filter(node -> isOpenTo(slot, spec, node.id()) && !hasPendingHandover(node.id()))
            .filter(node -> hasNeighborsFor(spec, node.id(), gone))
            .anyMatch(node ->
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

  /**
   * Returns whether a task of the given slot may run on the node. A slot of a global service is
   * tied to one node. So is a slot whose tasks must run on the node that has their volume data.
   */
  private boolean isOpenTo(SlotKey slot, ServiceSpec spec, NodeId node) {
    if (slot instanceof SlotKey.OnNode on) {
      return on.node().equals(node);
    }
    return Home.of(state, service, spec, slot).admits(node);
  }

  /**
   * Returns whether a task on the node is waiting for the resources of another task that must stop
   * first. Those resources may appear to be free, although they are already reserved for the
   * waiting task.
   */
  private boolean hasPendingHandover(NodeId node) {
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
        && there.stream().noneMatch(this::hasAntiAffinity);
  }

  /**
   * Returns whether another service has a required anti-affinity to this service, in its current
   * spec or in the spec of any task that has not terminated.
   */
  private boolean hasAntiAffinity(Service other) {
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
