package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.agent.internal.VolumeNeeds.Hold;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link VolumeNeeds} of assigned tasks from one state of the whole swarm. An instance
 * caches the stopping writers of each node, and is not thread-safe.
 */
record StartConditions(State state, Map<NodeId, Map<List<String>, List<Task>>> stopping) {
  StartConditions(State state) {
    this(state, new HashMap<>());
  }

  VolumeNeeds of(Task task) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    List<VolumeName> names = VolumeName.withKept(state, task);
    Home home = Home.of(state, names);
    List<VolumeNeeds.Need> needs = new ArrayList<>();
    for (VolumeName name : names) {
      if (node != null
          && name.canHaveRecord()
          && !(name.isFolder() && VolumeClaims.current(state, name).isEmpty())) {
        boolean cache = DataPolicies.isCache(state, name);
        String hold = hold(task, node, name, home, cache);
        needs.add(
            new VolumeNeeds.Need(
                name.on(node, task),
                name.isWritten(),
                hold == null ? null : new Hold(hold),
                name.isWritten() && !name.isFolder() ? formerWriters(task, name) : List.of(),
                cache || EngineVolumeNames.isKept(name.source()) || name.isOnDevice()));
      }
    }
    return new VolumeNeeds(
        needs.stream().anyMatch(need -> !need.cache()), needs, ServerClaims.permit(state, task));
  }

  /** Returns why a task must not get a volume on its node, or null if it may. */
  private @Nullable String hold(Task task, Node node, VolumeName name, Home home, boolean cache) {
    String volume = name.on(node, task);
    if (PendingDeletions.isPending(state, node.id(), task.scope(), volume)) {
      return "the former volume " + volume + " is being deleted";
    } else if (!VolumeClaims.canRecord(state, name)) {
      // The node ignores this hold if it finds the volume on shared storage.
      return cache || name.isLabelled()
          ? null
          : DataRemedies.unshared(task.scope(), volume, node.hostname());
    } else if (!home.admits(node.id())) {
      return home.text();
    } else if (cache || name.isFolder() || EngineVolumeNames.isKept(volume)) {
      return null;
    }
    Volume copy = VolumeClaims.on(state, task.scope(), volume, node);
    if (VolumeCopies.of(state, copy).presence() == CopyFacts.Presence.REPLACED) {
      return "volume "
          + volume
          + " was missing on node "
          + node.hostname()
          + ", and a task has created it again without the data; restore its files, and "
          + DataRemedies.choose(copy);
    }
    return copy.claims().isEmpty() && VolumeClaims.isToldToStart(task)
        ? "volume " + volume + " has yet to be recorded"
        : null;
  }

  /** Returns the stopping tasks on a task's node from which the task takes a volume over. */
  private List<TaskId> formerWriters(Task task, VolumeName name) {
    boolean job = name.spec().mode().isJob() && task.slot() instanceof SlotKey.Numbered;
    boolean overlaps = !job && name.spec().effectiveUpdate().order() == UpdateOrder.START_FIRST;
    return stopping
        .computeIfAbsent(Objects.requireNonNull(task.nodeId()), this::stoppingWriters)
        .getOrDefault(List.of(task.scope(), name.source()), List.of())
        .stream()
        .filter(other ->
            other.serviceId().equals(task.serviceId())
                ? !overlaps && succeeds(task, other)
                : hasLeft(other, name) && (job || !hasRunOn(task, name)))
        .map(Task::id)
        .sorted()
        .toList();
  }

  private Map<List<String>, List<Task>> stoppingWriters(NodeId node) {
    Map<List<String>, List<Task>> writers = new HashMap<>();
    for (Task task : state.tasksOn(node)) {
      if (!task.isDesiredAlive() && task.holdsNode()) {
        VolumeName.of(state, task).stream()
            .filter(VolumeName::isWritten)
            .forEach(name ->
                writers
                    .computeIfAbsent(List.of(task.scope(), name.source()), _ -> new ArrayList<>())
                    .add(task));
      }
    }
    return writers;
  }

  /**
   * Checks whether a task is ordered to run in the slot of another one. The orchestrator usually
   * awaits the former task first, but not if that task's node was down or its slot was removed. A
   * task that is only ordered to get ready may be prepared in the meantime.
   */
  private static boolean succeeds(Task task, Task former) {
    return task.slot().equals(former.slot()) && task.desiredState().isAfter(TaskState.READY);
  }

  /** Checks whether a task's slot has already written to a volume, and so shares it on purpose. */
  private boolean hasRunOn(Task task, VolumeName name) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .anyMatch(earlier ->
            earlier.status().container() != null && writes(VolumeName.of(state, earlier), name));
  }

  /** Checks whether a writer's service has given a volume up, instead of sharing it on purpose. */
  private boolean hasLeft(Task writer, VolumeName name) {
    Service service = state.service(writer.serviceId());
    return service == null
        || LastSlots.isStopped(service)
        || !writes(VolumeName.of(service, service.spec(), writer.slot()), name);
  }

  private static boolean writes(List<VolumeName> names, VolumeName name) {
    return names.stream()
        .anyMatch(other -> other.isWritten() && other.source().equals(name.source()));
  }
}
