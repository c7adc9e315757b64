package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.WorkerDeclarations;
import io.swarm4j.volume.internal.Home;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes whose code understands the arguments of one run of a declared worker.
 *
 * <p>The scheduler treats all tasks of a spec alike. While only some nodes understand a run, its
 * task is therefore bound to one of them, and the scheduler merely confirms that node.
 *
 * @param restricts whether any node declares the worker with parameters that do not fit the run
 * @param nodes the nodes that understand the run, including those that are down
 */
record CallRoute(boolean restricts, List<Node> nodes) {
  private static final CallRoute ANYWHERE = new CallRoute(false, List.of());

  static CallRoute of(Transaction tx, Service service, SlotKey slot, int iteration) {
    JobRun run = service.job() == null ? null : service.job().run(iteration);
    if (run == null || !WorkerLabels.isWorker(service.spec())) {
      return ANYWHERE;
    }
    Map<String, String> arguments = JobVariables.arguments(run.parameters());
    NodeId home = Home.of(tx, service, service.spec(), slot).onlyNode();
    List<Node> nodes = new ArrayList<>();
    boolean restricts = false;
    for (Node node : tx.nodes()) {
      ServiceSpec declared = WorkerDeclarations.of(node, service.spec());
      if (declared == null || (home != null && !home.equals(node.id()))) {
        continue;
      }
      if (WorkerDeclarations.understands(declared, service.spec(), arguments)) {
        nodes.add(node);
      } else {
        restricts = true;
      }
    }
    return new CallRoute(restricts, nodes);
  }

  /** Checks whether all nodes that declare the worker have other parameters than the run. */
  boolean isImpossible() {
    return restricts && nodes.isEmpty();
  }

  /** Checks whether only some nodes understand the run, and none of them accepts tasks now. */
  boolean isUnavailable() {
    return restricts && nodes.stream().noneMatch(Node::isSchedulable);
  }

  /**
   * Returns the node for a new task, or null if the scheduler may choose. If no node has room, the
   * task waits for one that understands it.
   */
  @Nullable NodeId choose(Transaction tx, Service service, Placements placements) {
    if (!restricts || nodes.isEmpty()) {
      return null;
    }
    List<@Nullable NodeId> busy = new ArrayList<>();
    tx.tasksOf(service.id()).stream()
        .filter(Task::holdsNode)
        .forEach(task -> busy.add(task.nodeId()));
    List<Node> idleFirst = new ArrayList<>(nodes);
    idleFirst.sort(Comparator.comparingInt(node -> Collections.frequency(busy, node.id())));
    return Objects.requireNonNullElse(
        placements.firstWithRoom(tx, service, idleFirst, List.of()), idleFirst.getFirst().id());
  }

  /**
   * Checks whether a task that has not started needs a replacement, because it could reach the
   * wrong code, or because it waits for its node while another node could run it.
   */
  boolean isMisplaced(Transaction tx, Service service, Task task, Placements placements) {
    List<Node> own = nodes.stream().filter(node -> node.id().equals(task.nodeId())).toList();
    if (restricts && own.isEmpty()) {
      return true;
    }
    return task.nodeId() != null
        && task.state().isBefore(TaskState.ASSIGNED)
        && placements.firstWithRoom(tx, service, own, List.of()) == null
        && placements.firstWithRoom(tx, service, nodes, List.of()) != null;
  }
}
