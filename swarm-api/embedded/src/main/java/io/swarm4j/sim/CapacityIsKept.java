package io.swarm4j.sim;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.NodeLoad;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Checks that a task is assigned only to a node with enough capacity. This covers reserved
 * resources, named generic resources, host ports and the service's maximum number of replicas per
 * node.
 */
final class CapacityIsKept implements Invariant {

  @Override
  public String name() {
    return "capacity is never exceeded";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    Set<NodeId> touched = new LinkedHashSet<>();
    Set<TaskId> placed = new HashSet<>();
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task after
          && NodeLoad.takesRoom(after)
          && !(change.before() instanceof Task before && NodeLoad.takesRoom(before))) {
        placed.add(after.id());
        if (isConstrained(commit.after(), after)) {
          touched.add(after.nodeId());
        }
      }
    }
    touched.forEach(node -> checkNode(commit.after(), node, placed, breach));
  }

  /**
   * Returns whether a node can be too full for the task. This is the case if the task's spec
   * reserves resources, publishes ports, or limits the number of replicas per node.
   */
  private static boolean isConstrained(State state, Task task) {
    ServiceSpec spec = state.specOf(task);
    return !spec.task().resources().reserved().isNone()
        || spec.task().placement().maxReplicasPerNode() > 0
        || !spec.endpoint().ports().isEmpty();
  }

  @Override
  public void check(State state, Consumer<String> breach) {
    state.nodes().forEach(node -> checkNode(state, node.id(), Set.of(), breach));
  }

  private static void checkNode(
      State state, NodeId id, Set<TaskId> placed, Consumer<String> breach) {
    Node node = state.node(id);
    if (node == null) {
      return;
    }
    Set<GenericResource.Named> units = new HashSet<>();
    Set<String> ports = new HashSet<>();
    Set<TaskId> heirs = waitingSuccessors(state, id);
    NodeLoad load = NodeLoad.without(state, id, heirs);
    for (Task task : state.tasksOn(id)) {
      if (!NodeLoad.takesRoom(task) || heirs.contains(task.id())) {
        continue;
      }
      for (GenericResource resource : task.assigned()) {
        if (resource instanceof GenericResource.Named unit && !units.add(unit)) {
          breach.accept(unit + " of node " + node.hostname() + " was given to two tasks");
        }
      }
      ServiceSpec spec = state.specOf(task);
      for (String port : NodeLoad.hostPorts(spec)) {
        if (!ports.add(port)) {
          breach.accept(
              "host port " + port + " of node " + node.hostname() + " was given to two tasks");
        }
      }
      int limit = limitOf(state, task);
      long count = limit > 0 && task.isDesiredAlive() ? counted(state, task, id, placed, heirs) : 0;
      if (count > limit) {
        breach.accept(
            count
                + " tasks of service "
                + spec.name()
                + " are on node "
                + node.hostname()
                + ", but the limit for each node is "
                + limit);
      }
    }
    Resources total = node.capacity();
    if (load.exceeds(total)) {
      breach.accept(
          "node " + node.hostname() + " has " + total + ", but " + load + " are reserved");
    }
  }

  /**
   * Returns the tasks on a node that will start only after an earlier task of their slot has
   * stopped on the same node. Such a task reuses its predecessor's capacity, so it does not count
   * against the node.
   */
  private static Set<TaskId> waitingSuccessors(State state, NodeId node) {
    return state.tasksOn(node).stream()
        .filter(task -> task.desiredState() == TaskState.READY)
        .filter(task -> task.takeover() != null && !task.takeover().startsFirst())
        .filter(task ->
            state.tasksIn(task.serviceId(), task.slot()).stream()
                .filter(other -> other.generation() < task.generation())
                .anyMatch(other -> other.holdsNode() && node.equals(other.nodeId())))
        .map(Task::id)
        .collect(Collectors.toSet());
  }

  /**
   * Counts the tasks on the node that count against the per-node replica limit of {@code task}. A
   * task of the same service counts if it was on the node before {@code task} was placed, or if its
   * own limit is at least as strict. A task with a looser limit may legitimately arrive later.
   */
  private static long counted(
      State state, Task task, NodeId node, Set<TaskId> placed, Set<TaskId> heirs) {
    int limit = limitOf(state, task);
    return state.tasksOn(node).stream()
        .filter(other -> other.serviceId().equals(task.serviceId()) && NodeLoad.takesRoom(other))
        .filter(other -> other.isDesiredAlive() && !heirs.contains(other.id()))
        .filter(other ->
            (placed.contains(task.id()) && !placed.contains(other.id()))
                || (limitOf(state, other) > 0 && limitOf(state, other) <= limit))
        .count();
  }

  private static int limitOf(State state, Task task) {
    return state.specOf(task).task().placement().maxReplicasPerNode();
  }
}
