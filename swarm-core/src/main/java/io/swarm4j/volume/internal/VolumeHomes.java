package io.swarm4j.volume.internal;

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
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that has the data of the local volumes of a service's slot. That node is called
 * the slot's home. It is read from the stored {@link Volume volumes}.
 */
public final class VolumeHomes {
  private VolumeHomes() {}

  /**
   * Returns the node that has the data of a slot, or null if the slot has no data or that node has
   * been removed.
   */
  public static @Nullable NodeId home(State state, ServiceId service, SlotKey slot) {
    Service found = state.service(service);
    boolean required = found != null && DataPolicies.isRequired(state, service, found.spec());
    return found == null ? null : home(state, service, found.spec(), slot, required);
  }

  /**
   * Returns the node that stores the volume data of a slot, or null if there is none. The slot's
   * volumes may be on several nodes. In that case, a volume that the slot itself has used takes
   * precedence over a volume that it shares with another service. Among volumes of the same kind,
   * the first mount in the spec decides.
   */
  private static @Nullable NodeId home(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot, boolean required) {

    Volume shared = null;
    for (VolumeName name : VolumeName.of(service, spec, slot)) {
      if (!name.hasHome(state, required)) {
        continue;
      }
      SlotData data = SlotData.of(state, name, required);
      if (data.claimed()) {
        return data.copies().get(0).home();
      }
      if (shared == null && !(required && LabelledVolumes.wasShared(state, name))) {
        shared = data.best();
      }
    }
    return shared == null ? null : shared.home();
  }

  /**
   * Returns an explanation if a task is waiting for a volume on a node that has been removed from
   * the swarm, and otherwise an empty string. Such a task stays pinned to the id of the removed
   * node, so the scheduler cannot place it.
   */
  public static String removedHome(State state, Task task) {
    NodeId node = task.nodeId();
    if (node == null
        || state.node(node) != null
        || !task.state().isBefore(TaskState.ASSIGNED)
        || !(task.slot() instanceof SlotKey.Numbered)
        || !node.equals(requiredHome(state, task))) {
      return "";
    }
    String hostname =
        state.in(task.scope()).volumes().stream()
            .filter(volume -> volume.home().equals(node))
            .map(Volume::hostname)
            .findFirst()
            .orElse("");
    return text(state, task, hostname)
        + ", which was removed from the swarm; join that machine again under the name "
        + hostname
        + ", or release the volume to start without the data";
  }

  /**
   * Returns the node for which a task may briefly wait, or null if there is none. This is normally
   * the node that has the data of the task's slot. A slot without data prefers the node where
   * {@linkplain ClaimLookup#ofOtherSlot another service} has its volume.
   *
   * <p>If the task requires its data but the swarm knows no such node, a node that has reported a
   * volume with the right name is preferred. This finds the volumes that the swarm has forgotten
   * because they were created after the backup from which it was restored.
   */
  public static @Nullable NodeId expected(State state, Task task) {
    boolean required = DataPolicies.isRequired(state, task);
    NodeId home = home(state, task.serviceId(), state.specOf(task), task.slot(), required);
    if (home != null) {
      return home;
    }
    List<VolumeName> names = withHomes(state, task, required);
    for (VolumeName name : names) {
      Volume best = SlotData.of(state, name, required).best();
      Volume other = best != null ? best : ClaimLookup.ofOtherSlot(state, name, required);
      if (other != null && state.node(other.home()) != null && SlotData.binds(state, name, other)) {
        return other.home();
      }
    }
    List<String> sources = names.stream().map(VolumeName::source).toList();
    return required
        ? UnrecordedVolumes.holder(Confinement.whole(state), task.scope(), sources)
        : null;
  }

  private static List<VolumeName> withHomes(State state, Task task, boolean required) {
    return VolumeName.of(state, task).stream()
        .filter(name -> name.hasHome(state, required))
        .toList();
  }

  /**
   * Returns the node that the scheduler tries for a task before it considers others, or null if
   * there is no preference. That is the {@linkplain #expected expected} node, or else one on which
   * readers wait for what the task will write.
   */
  public static @Nullable NodeId preferred(State state, Task task) {
    NodeId expected = expected(state, task);
    return expected != null
        ? expected
        : withHomes(state, task, DataPolicies.isRequired(state, task)).stream()
            .filter(VolumeName::isWritten)
            .flatMap(name -> Stream.ofNullable(SlotData.ofReaders(state, name)))
            .map(Volume::home)
            .filter(node -> !sharesFilesNeedlessly(state, task, node))
            .findFirst()
            .orElse(null);
  }

  /**
   * Checks whether a task would write to the same copy as another replica on a node, although a
   * node without such a copy is available. No preference is worth that risk to the data.
   */
  static boolean sharesFilesNeedlessly(State state, Task task, NodeId node) {
    Set<NodeId> taken =
        VolumeName.checked(state, task).stream()
            .filter(name -> !name.follows())
            .flatMap(name ->
                ClaimLookup.copiesOf(state, name).stream()
                    .filter(copy -> SlotData.isOfOtherReplica(state, name, copy)))
            .map(Volume::home)
            .collect(Collectors.toSet());
    return taken.contains(node)
        && Confinement.whole(state).nodes().stream()
            .anyMatch(other ->
                other.isSchedulable()
                    && !taken.contains(other.id())
                    && DataPolicies.allows(state.specOf(task), other));
  }

  /**
   * Returns the node to which the slot's next task is pinned because the service requires its local
   * data, or null if the task may run on any node.
   */
  public static @Nullable NodeId requiredHome(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    return DataPolicies.hasLocalData(spec) && DataPolicies.isRequired(state, service, spec)
        ? home(state, service, spec, slot, true)
        : null;
  }

  /**
   * Returns the node that has the task's volume data, if the service requires the task to run on
   * that node. Returns null if the volumes do not restrict the task to one node.
   */
  public static @Nullable NodeId requiredHome(State state, Task task) {
    return DataPolicies.hasLocalData(state.specOf(task)) && DataPolicies.isRequired(state, task)
        ? home(state, task.serviceId(), state.specOf(task), task.slot(), true)
        : null;
  }

  /**
   * Returns a message that names a task's volumes and the node that stores them, such as {@code
   * volume data of db.1 is on node w1}. The message explains why the task cannot run on another
   * node.
   */
  public static String text(State state, Task task, String hostname) {
    return "volume "
        + String.join(", ", VolumeCatalog.names(state, task))
        + " of "
        + state.nameOf(task)
        + " is on node "
        + hostname;
  }
}
