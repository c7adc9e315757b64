package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;
import io.swarm4j.scheduler.NodeUsage;
import java.util.Objects;

/**
 * A reusable implementation of {@link NodeUsage}. One instance is pointed at each node in turn, to
 * avoid allocations.
 */
final class NodeView implements NodeUsage {
  private final ClusterModel model;
  private TaskGroup group;
  private int slot;
  private int leaving;

  @SuppressWarnings("NullAway") // The group is set by of() before the view is used.
  NodeView(ClusterModel model) {
    this.model = model;
  }

  NodeView of(TaskGroup newGroup, int newSlot) {
    group = newGroup;
    slot = newSlot;
    leaving = 0;
    return this;
  }

  /** Also counts the tasks that are about to be replaced, because they still take room. */
  NodeView withLeavingTasks() {
    for (int each : group.service.leaving) {
      leaving += each == slot ? 1 : 0;
    }
    return this;
  }

  @Override
  public Node node() {
    return Objects.requireNonNull(model.nodes.nodeIn(slot));
  }

  @Override
  public long freeNanoCpus() {
    return model.nodes.freeCpu[slot];
  }

  @Override
  public long freeMemoryBytes() {
    return model.nodes.freeMemory[slot];
  }

  @Override
  public int tasks() {
    return model.nodes.tasks[slot];
  }

  @Override
  public int tasksOfService() {
    return group.service.counts.get(slot) + leaving;
  }

  @Override
  public int tasksOf(ServiceId service) {
    return service.equals(group.service.id) ? tasksOfService() : model.tasksOf(service, slot);
  }
}
