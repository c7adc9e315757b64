package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A naive reference implementation of placement, which scans all nodes and tasks for each decision.
 * The real engine must agree with it.
 */
final class ReferencePlacement {
  private final View view;
  private final NodeTable lots;
  private final List<Task> held = new ArrayList<>();
  private final Set<ServiceId> seen = new HashSet<>();

  ReferencePlacement(View view, long seed) {
    this.view = view;
    this.lots = new NodeTable(seed);
    view.nodes().forEach(lots::put);
    lots.arrange();
    view.tasks().stream().filter(Task::holdsNode).forEach(held::add);
    view.tasks().forEach(task -> seen.add(task.serviceId()));
  }

  /** Chooses a node for the task and counts the task there. Returns null if no node fits. */
  @SuppressWarnings("UnusedVariable") // The first comparator treats all nodes as equal.
  NodeId place(Task task) {
    ServiceSpec spec = view.specOf(task);
    seen.add(task.serviceId());
    PlainRules rules = new PlainRules(view, held, seen, spec, this);
    Comparator<Node> order = (a, b) -> 0;
    String path = "";
    for (SpreadPreference preference : spec.task().placement().preferences()) {
      String label = preference.descriptor().substring("node.labels.".length());
      path += label + ",";
      String upToHere = path;
      order = order.thenComparingLong(node -> inBranch(task, upToHere, node));
    }
    order =
        order
            .thenComparingLong(node -> weighingFailures(task, node))
            .thenComparingInt(node -> -rules.wishes(node))
            .thenComparingLong(node -> count(node, each -> ofService(task, each)))
            .thenComparingLong(node -> count(node, each -> 1))
            .thenComparingInt(node -> lots.positions[lots.slotOf(node.id())]);
    Node best =
        view.nodes().stream()
            .filter(node -> fits(spec, task.serviceId(), node) && rules.allow(node))
            .min(order)
            .orElse(null);
    if (best == null) {
      return null;
    }
    List<GenericResource> assigned = spec.task().resources().reserved().generic();
    held.add(task.withNodeId(best.id()).withAssigned(assigned));
    return best.id();
  }

  /** Releases the resources of a task that has ended. */
  void end(Task task) {
    held.removeIf(other -> other.id().equals(task.id()));
  }

  boolean fits(ServiceSpec spec, ServiceId service, Node node) {
    Resources wanted = spec.task().resources().reserved();
    long gpus =
        gpus(node.description().resources().generic())
            - heldOn(node, each -> gpus(each.assigned()));
    int most = spec.task().placement().maxReplicasPerNode();
    boolean open =
        !node.spec().labels().containsKey("swarm4j.pool")
            || spec.task().placement().constraints().stream()
                .anyMatch(constraint -> constraint.key().equals("node.labels.swarm4j.pool"));
    return open
        && node.isSchedulable()
        && holds(node, wanted.nanoCpus(), wanted.memoryBytes())
        && (gpus(wanted.generic()) == 0 || gpus(wanted.generic()) <= gpus)
        && spec.task().placement().allows(node)
        && hostPorts(spec).stream()
            .noneMatch(port ->
                heldOn(node, each -> hostPorts(view.specOf(each)).contains(port) ? 1 : 0) > 0)
        && (most == 0 || count(node, each -> each.serviceId().equals(service) ? 1 : 0) < most);
  }

  /**
   * Checks whether the node has this much CPU and memory free, after subtracting the reservation
   * for the system.
   */
  boolean holds(Node node, long cpu, long memory) {
    Resources total = node.description().resources();
    boolean reserving = node.spec().labels().containsKey("swarm4j.reserved.cpus");
    long cpus = reserving ? (total.nanoCpus() - 500_000_000) * 2 : total.nanoCpus();
    long bytes = Math.max(0, total.memoryBytes() - (reserving ? 3 * World.GIB : 0));
    return (cpu == 0 || cpu <= cpus - heldOn(node, each -> reserved(each).nanoCpus()))
        && (memory == 0 || memory <= bytes - heldOn(node, each -> reserved(each).memoryBytes()));
  }

  private static List<Integer> hostPorts(ServiceSpec spec) {
    return spec.endpoint().ports().stream()
        .filter(port -> port.publishMode() == PublishMode.HOST)
        .map(PortSpec::published)
        .toList();
  }

  private static long gpus(List<GenericResource> generic) {
    return generic.stream().mapToLong(each -> ((GenericResource.Discrete) each).count()).sum();
  }

  private Resources reserved(Task task) {
    return view.specOf(task).task().resources().reserved();
  }

  private static int ofService(Task task, Task other) {
    return other.serviceId().equals(task.serviceId()) ? 1 : 0;
  }

  private long heldOn(Node node, ToLongFunction<Task> amount) {
    return held.stream().filter(task -> node.id().equals(task.nodeId())).mapToLong(amount).sum();
  }

  private long count(Node node, ToLongFunction<Task> amount) {
    return heldOn(node, task -> task.isDesiredAlive() ? amount.applyAsLong(task) : 0);
  }

  private long inBranch(Task task, String labels, Node node) {
    return view.nodes().stream()
        .filter(other -> branch(other, labels).equals(branch(node, labels)))
        .mapToLong(other -> count(other, each -> ofService(task, each)))
        .sum();
  }

  private static String branch(Node node, String labels) {
    StringBuilder values = new StringBuilder();
    for (String label : labels.split(",")) {
      values.append(node.spec().labels().getOrDefault(label, "")).append('/');
    }
    return values.toString();
  }

  private long weighingFailures(Task task, Node node) {
    long failures =
        view.tasksOf(task.serviceId()).stream()
            .filter(other ->
                other.state() == TaskState.FAILED
                    && node.id().equals(other.nodeId())
                    && other.specVersion() == task.specVersion())
            .count();
    return failures >= 5 ? failures : 0;
  }
}
