package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A simple replacement for the allocator and the scheduler. It assigns each task to the eligible
 * node with the fewest tasks.
 */
final class PlainPlacement implements Reconciler, Placements {
  private final Set<TaskId> waiting = new LinkedHashSet<>();

  @Override
  public void begin(Control control, Transaction tx) {
    ((Placements.Registry) control).register(this);
    tx.tasks().stream()
        .filter(task -> task.state().isBefore(TaskState.ASSIGNED))
        .forEach(task -> waiting.add(task.id()));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task && task.state().isBefore(TaskState.ASSIGNED)) {
        waiting.add(task.id());
      }
    }
    for (TaskId id : List.copyOf(waiting)) {
      Task task = tx.task(id);
      if (task == null || !task.isDesiredAlive() || !task.state().isBefore(TaskState.ASSIGNED)) {
        waiting.remove(id);
        continue;
      }
      Optional<Node> node =
          tx.nodes().stream()
              .filter(Node::isSchedulable)
              .filter(candidate -> task.nodeId() == null || task.nodeId().equals(candidate.id()))
              .filter(candidate -> tx.specOf(task).task().placement().allows(candidate))
              .min(
                  Comparator.comparingLong((Node candidate) -> load(tx, candidate))
                      .thenComparing(Node::hostname));
      if (node.isPresent()) {
        waiting.remove(id);
        tx.put(
            task.withNodeId(node.get().id())
                .withStatus(status(task, TaskState.ASSIGNED, task.status().reason())));
      } else if (task.state() == TaskState.NEW) {
        tx.put(
            task.withStatus(status(task, TaskState.PENDING, new Reason.NoSuitableNode(List.of()))));
      }
    }
  }

  @Override
  public boolean allows(ServiceSpec spec, Node node) {
    return spec.task().placement().allows(node);
  }

  @Override
  public NodeId firstWithRoom(
      Transaction tx, Service service, Iterable<Node> candidates, List<Task> stopped) {
    Set<TaskId> gone = stopped.stream().map(Task::id).collect(Collectors.toSet());
    for (Node node : candidates) {
      if (node.isSchedulable()
          && allows(service.spec(), node)
          && NodeLoad.without(tx, node.id(), gone).hasRoomFor(service.id(), service.spec(), node)) {
        return node.id();
      }
    }
    return null;
  }

  @Override
  public Capacity capacity(Transaction tx, Service service) {
    return Scheduling.UNREGISTERED.capacity(tx, service);
  }

  private static TaskStatus status(Task task, TaskState state, Reason reason) {
    return new TaskStatus(state, task.status().at(), "", task.status().err(), reason, null);
  }

  private static long load(Transaction tx, Node node) {
    return tx.tasksOn(node.id()).stream().filter(Task::isDesiredAlive).count();
  }

  @Override
  public void end() {
    waiting.clear();
  }
}
