package io.swarm4j.scheduler.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * A set of services whose tasks must all run near each other. The first task to be scheduled must
 * choose a location that also has room for a task of each other service.
 */
final class AffinityGroup {
  private final ClusterModel model;
  private final TaskGroup group;
  private final Presence own;
  private final List<Presence> partners = new ArrayList<>();
  private final List<TaskGroup> groups = new ArrayList<>();

  /**
   * Creates a group of services that must run near each other. Initially it contains only the
   * service being scheduled.
   */
  AffinityGroup(ClusterModel model, TaskGroup group, Presence own) {
    this.model = model;
    this.group = group;
    this.own = own;
  }

  /**
   * Adds a service that must run near the other services of this affinity group.
   *
   * @param presence the service's task counts by location
   * @param newest the service's tasks with its newest spec; that spec determines how much room one
   *     task needs
   */
  void add(Presence presence, TaskGroup newest) {
    partners.add(presence);
    groups.add(newest);
  }

  void refresh() {
    own.refresh();
    partners.forEach(Presence::refresh);
  }

  /**
   * Checks whether a task may be placed on a node, given that all services of this group must run
   * near each other. If the services already have tasks, the node must be near one of those tasks.
   * There must also be room near the node for each service that has no task yet.
   *
   * @param slot the index of the node in the {@link NodeTable}
   */
  boolean isOpen(int slot) {
    boolean isHere = own.around(slot) > 0;
    boolean isAnywhere = !own.isNowhere();
    for (Presence partner : partners) {
      isHere |= partner.around(slot) > 0;
      isAnywhere |= !partner.isNowhere();
    }
    return (isHere || !isAnywhere) && leavesRoom(slot);
  }

  private boolean leavesRoom(int slot) {
    long cpu = group.cpu;
    long memory = group.memory;
    for (int i = 0; i < groups.size(); i++) {
      if (partners.get(i).isNowhere()) {
        TaskGroup partner = groups.get(i);
        if (!hasRoomAround(partner, slot)) {
          return false;
        }
        cpu += partner.cpu;
        memory += partner.memory;
      }
    }
    return !own.topology().isNode()
        || ((cpu == 0 || model.nodes.freeCpu[slot] >= cpu)
            && (memory == 0 || model.nodes.freeMemory[slot] >= memory));
  }

  private boolean hasRoomAround(TaskGroup partner, int slot) {
    if (takes(partner, slot)) {
      return true;
    }
    int[] values = own.topology().values();
    for (int other : own.topology().isNode() ? new int[0] : model.nodes.slotAt) {
      if (values[other] == values[slot] && takes(partner, other)) {
        return true;
      }
    }
    return false;
  }

  private boolean takes(TaskGroup partner, int slot) {
    return Bits.has(model.nodes.ready, model.nodes.positions[slot])
        && partner.nature.set.has(slot)
        && model.checks.hasRoom(partner, slot);
  }
}
