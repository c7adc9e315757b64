package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The CPU, memory and host ports that the tasks on a node reserve, and the number of tasks of each
 * service there.
 */
public final class NodeLoad {
  private long cpus;
  private long memory;
  private final Set<String> ports = new HashSet<>();
  private final Map<ServiceId, Integer> perService = new HashMap<>();

  private NodeLoad() {}

  /** Computes the load of all tasks on a node. */
  public static NodeLoad of(State state, NodeId node) {
    return without(state, node, Set.of());
  }

  /** Computes the load of a node as if the tasks in {@code gone} had stopped. */
  public static NodeLoad without(State state, NodeId node, Set<TaskId> gone) {
    NodeLoad load = new NodeLoad();
    for (Task task : state.tasksOn(node)) {
      if (takesRoom(task) && !gone.contains(task.id())) {
        load.add(task, state.specOf(task));
      }
    }
    return load;
  }

  /**
   * Checks whether a task counts towards the reserved resources of its node. A replacement task
   * does not count while it waits for the old task on the same node to stop, because it will reuse
   * the old task's resources.
   */
  public static boolean takesRoom(Task task) {
    return task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED) && !task.waitsForRoom();
  }

  /** Adds tasks that would arrive from another node, and returns this load. */
  public NodeLoad with(State state, List<Task> arriving) {
    arriving.forEach(task -> add(task, state.specOf(task)));
    return this;
  }

  private void add(Task task, ServiceSpec spec) {
    Resources reserved = spec.task().resources().reserved();
    cpus += reserved.nanoCpus();
    memory += reserved.memoryBytes();
    ports.addAll(hostPorts(spec));
    if (task.isDesiredAlive()) {
      perService.merge(task.serviceId(), 1, Integer::sum);
    }
  }

  /**
   * Returns the host-mode ports that each task of a spec occupies on its node, as {@code
   * protocol/number}.
   */
  public static List<String> hostPorts(ServiceSpec spec) {
    return spec.endpoint().ports().stream()
        .filter(port -> port.publishMode() == PublishMode.HOST && port.published() != 0)
        .map((PortSpec port) -> port.protocol() + "/" + port.published())
        .toList();
  }

  /** Returns the number of the service's tasks on the node that have not been ordered to stop. */
  public int tasksOf(ServiceId service) {
    return perService.getOrDefault(service, 0);
  }

  /** Checks whether the tasks reserve more CPU or memory than {@code total}. */
  public boolean exceeds(Resources total) {
    return cpus > total.nanoCpus() || memory > total.memoryBytes();
  }

  /**
   * Checks whether one more task of a service fits on the node, considering CPU, memory, host ports
   * and the limit of replicas per node.
   */
  public boolean hasRoomFor(ServiceId service, ServiceSpec spec, Node node) {
    Resources total = node.capacity();
    Resources reserved = spec.task().resources().reserved();
    int limit = spec.task().placement().maxReplicasPerNode();
    return cpus + reserved.nanoCpus() <= total.nanoCpus()
        && memory + reserved.memoryBytes() <= total.memoryBytes()
        && hostPorts(spec).stream().noneMatch(ports::contains)
        && (limit == 0 || tasksOf(service) < limit);
  }

  @Override
  public String toString() {
    return cpus + " nano-CPUs and " + memory + " bytes";
  }
}
