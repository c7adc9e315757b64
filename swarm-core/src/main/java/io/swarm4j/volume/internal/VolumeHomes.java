package io.swarm4j.volume.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that has the data of a slot. The stored {@link Volume volumes} say so; below
 * feature level 3, which has none, the slot's tasks do.
 */
public final class VolumeHomes {
  private VolumeHomes() {}

  /** Whether any spec of a service that tasks may still have keeps data on their node. */
  public static boolean isEverKept(Service service) {
    return isKept(service.spec())
        || service.history().stream().anyMatch(revision -> isKept(revision.spec()));
  }

  /** Whether tasks of a service keep data on their node. */
  public static boolean isKept(ServiceSpec spec) {
    for (Mount mount : spec.task().container().mounts()) { // asked for each new task
      if (mount.isLocalData()) {
        return true;
      }
    }
    return false;
  }

  private static boolean isRequired(State state, ServiceId id, ServiceSpec spec) {
    Service service = state.service(id);
    MovePolicy.LocalData ofScope =
        service == null || spec.labels().containsKey("swarm4j.moves.local-data")
            ? null
            : ScopePolicies.of(Confinement.whole(state), service.scope()).localData();
    return (ofScope == null ? MovePolicy.orDefault(spec.labels()).localData() : ofScope)
        == MovePolicy.LocalData.REQUIRES;
  }

  /** The policy is that of the current spec: to change it replaces no task. */
  static boolean isRequired(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service != null && isRequired(state, service.id(), service.spec());
  }

  /** The node that has the data of a slot; null if there is none, or it is gone. */
  public static @Nullable NodeId home(State state, ServiceId service, SlotKey slot) {
    Service found = state.service(service);
    return found == null
        ? null
        : home(state, service, found.spec(), slot, isRequired(state, service, found.spec()));
  }

  /** The same for the volumes that a task mounts. */
  public static @Nullable NodeId home(State state, Task task) {
    return home(state, task.serviceId(), state.specOf(task), task.slot(), isRequired(state, task));
  }

  /**
   * Where volumes are on several nodes, the slot's own come first, then the order of the mounts.
   */
  private static @Nullable NodeId home(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot, boolean required) {
    if (!VolumeCatalog.isStored(state)) {
      return lastNode(state, service, slot);
    }
    Volume shared = null;
    for (VolumeName name : VolumeName.of(service, spec, slot)) {
      Volume own = VolumeClaims.own(state, name);
      if (own != null && state.node(own.home()) != null) {
        return own.home();
      }
      shared = shared == null ? VolumeClaims.shared(state, name, required) : shared;
    }
    return shared == null ? null : shared.home();
  }

  private static @Nullable NodeId lastNode(State state, ServiceId service, SlotKey slot) {
    return state.tasksIn(service, slot).stream()
        .filter(VolumeHomes::hasRun)
        .max(Comparator.comparingLong(Task::generation))
        .map(Task::nodeId)
        .filter(node -> state.node(node) != null)
        .orElse(null);
  }

  static boolean hasRun(Task task) {
    return task.nodeId() != null
        && (task.status().container() != null || task.state().isAfter(TaskState.STARTING));
  }

  /** The home of a slot if its next task may run nowhere else. */
  public static @Nullable NodeId onlyHome(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    return isKept(spec) && isRequired(state, service, spec)
        ? home(state, service, spec, slot, true)
        : null;
  }

  /** The same for a task that exists. */
  public static @Nullable NodeId onlyHome(State state, Task task) {
    return isKept(state.specOf(task)) && isRequired(state, task) ? home(state, task) : null;
  }

  /** What keeps a task on a node, such as {@code volume data of db.1 is on node w1}. */
  public static String text(State state, Task task, String hostname) {
    return "volume "
        + String.join(", ", VolumeCatalog.names(state, task))
        + " of "
        + state.nameOf(task)
        + " is on node "
        + hostname;
  }

  /** That a task has started on another node than its slot's data was on; empty if it has not. */
  public static String awayFromData(State state, Task task) {
    List<String> left = new ArrayList<>();
    for (VolumeName name : VolumeName.of(task.serviceId(), state.specOf(task), task.slot())) {
      Volume own = VolumeClaims.own(state, name);
      Volume.Claim claim = own == null ? null : VolumeClaims.claim(own, name);
      if (claim != null && task.id().equals(claim.movedBy())) {
        left.add(leftBehind(claim));
      }
    }
    return left.isEmpty() ? "" : "it started without its data: " + String.join(", ", left);
  }

  /** Where the data of a claim that has moved is, such as {@code volume data stayed on node w1}. */
  public static String leftBehind(Volume.Claim claim) {
    return "volume " + claim.source() + " stayed on node " + claim.formerHome();
  }
}
