package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.agent.internal.VolumeNeeds.Hold;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives the {@link VolumeNeeds} of an assigned task from the state of the whole swarm. */
final class StartConditions {
  private StartConditions() {}

  static VolumeNeeds of(State state, Task task) {
    boolean required = DataPolicies.isRequired(state, task);
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    List<VolumeNeeds.Need> needs = new ArrayList<>();
    for (VolumeName name : VolumeName.checked(state, task)) {
      String volume = name.forTask(task, node);
      Hold hold = null;
      if (PendingDeletions.isPending(state, task.nodeId(), task.scope(), volume)) {
        hold = new Hold("the former volume " + volume + " is being deleted", true);
      } else if (required) {
        hold = hold(state, task, name);
      }
      needs.add(
          new VolumeNeeds.Need(
              volume,
              name.isWritten(),
              hold,
              name.isWritten() ? formerWriters(state, task, name) : List.of()));
    }
    return new VolumeNeeds(required, needs);
  }

  /** Checks whether a task requires data that its node is not known to have. */
  static boolean awaitsDecision(State state, Task task) {
    return DataPolicies.isRequired(state, task)
        && VolumeName.checked(state, task).stream()
            .anyMatch(name -> hold(state, task, name) != null);
  }

  private static @Nullable Hold hold(State state, Task task, VolumeName name) {
    SlotData data = SlotData.of(state, name, true);
    boolean seen =
        data.copies().stream()
            .anyMatch(copy -> VolumeCopies.of(state, copy).presence() != CopyFacts.Presence.UNSEEN);
    if (LostRevisions.of(state).awaitsNodes() && task.slot() instanceof SlotKey.Numbered) {
      return new Hold(
          "the swarm was restored, and another node may have a newer copy of volume "
              + name.source()
              + "; the task starts when each node has registered or timed out",
          seen);
    }
    String obstacle = data.obstacle(state, task.nodeId());
    if (obstacle == null
        || FollowedData.isOn(state, name, task.nodeId())
        || isLeftToJob(state, task, name, data)) {
      return null;
    }
    Volume best = data.copies().get(0);
    boolean diverged = data.hasDiverged(state);
    boolean apart = !best.home().equals(task.nodeId());
    String remedies =
        diverged
            ? VolumeNeeds.choice(task.scope(), best.qualifiedName())
            : apart
                ? remediesApart(state, task, best)
                : VolumeNeeds.remedies(task.scope(), best.qualifiedName());
    String first = apart || diverged ? stopUsers(state, task, data.copies()) : "";
    return new Hold(obstacle + "; " + first + remedies, seen, intactHomes(state, best));
  }

  /**
   * Checks whether a job's own copy is outdated only because the service that it ran beside has
   * moved on. The job keeps that copy without waiting, and is reported as apart from the data.
   */
  private static boolean isLeftToJob(State state, Task task, VolumeName name, SlotData data) {
    Volume own = data.claimed() && name.isWritten() ? data.best() : null;
    Volume followed = own == null ? null : FollowedData.of(state, name);
    Service job = state.service(task.serviceId());
    return own != null
        && followed != null
        && job != null
        && own.home().equals(task.nodeId())
        && VolumeCopies.of(state, own).doubts().get(data.slot()) == CopyFacts.Doubt.OUTDATED
        && job.meta().createdAt().isBefore(VolumeCopies.of(state, followed).born());
  }

  /** Names the services that must stop before the swarm lets a user move or release the copies. */
  private static String stopUsers(State state, Task task, List<Volume> copies) {
    List<String> services =
        copies.stream()
            .flatMap(copy -> VolumeCatalog.users(state, copy).stream())
            .filter(user ->
                user.isDesiredAlive()
                    && user.state().isAfter(TaskState.READY)
                    && !user.id().equals(task.id()))
            .map(user -> state.specOf(user).name())
            .distinct()
            .sorted()
            .toList();
    return services.isEmpty()
        ? ""
        : (services.size() == 1 ? "stop the service " : "stop the services ")
            + String.join(", ", services)
            + ", and then ";
  }

  /**
   * Returns the remedies for a task whose node has one part of its data, and lacks the given copy.
   */
  private static String remediesApart(State state, Task task, Volume copy) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    String move =
        node == null
                || !VolumeCopies.writers(
                        state, ClaimLookup.on(state, copy.scope(), copy.name(), node))
                    .isEmpty()
            ? ""
            : (copy.scope().isEmpty() ? "" : "have the operator ")
                + "copy that volume to node "
                + node.hostname()
                + " and run "
                + VolumeNeeds.acceptCommand(copy.scope(), copy.qualifiedName(), node.hostname())
                + ", or ";
    return move
        + "give that copy up with docker volume rm "
        + copy.qualifiedName()
        + ", and mount it with :ro in services that only read it; the label swarm4j.moves.local-data=prefers starts the task without the data";
  }

  /** Returns the homes of all copies of a volume, or none if a copy has lost its data. */
  private static List<NodeId> intactHomes(State state, Volume volume) {
    List<Volume> copies = VolumeIndex.named(state, volume.scope(), volume.name());
    boolean lost = copies.stream().anyMatch(copy -> VolumeCopies.of(state, copy).isLost());
    return lost ? List.of() : copies.stream().map(Volume::home).sorted().toList();
  }

  /** Returns the stopping tasks on a task's node from which the task takes a volume over. */
  private static List<TaskId> formerWriters(State state, Task task, VolumeName name) {
    boolean job = name.spec().mode().isJob() && task.slot() instanceof SlotKey.Numbered;
    boolean overlaps = !job && name.spec().effectiveUpdate().order() == UpdateOrder.START_FIRST;
    if (overlaps && !isDeclared(name.spec())) {
      return List.of();
    }
    return state.tasksOn(Objects.requireNonNull(task.nodeId())).stream()
        .filter(other ->
            !other.isDesiredAlive()
                && other.holdsNode()
                && other.scope().equals(task.scope())
                && writes(other, state.specOf(other), name))
        .filter(other ->
            other.serviceId().equals(task.serviceId())
                ? !overlaps && succeeds(task, other)
                : hasLeft(state, other, name) && (job || !hasRunOn(state, task, name)))
        .map(Task::id)
        .sorted()
        .toList();
  }

  /** Checks whether a service belongs to a stack that a program has declared without a file. */
  private static boolean isDeclared(ServiceSpec spec) {
    return spec.labels().containsKey(Quota.NAMESPACE)
        && !spec.labels().containsKey("com.docker.stack.image");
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
  private static boolean hasRunOn(State state, Task task, VolumeName name) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .anyMatch(earlier ->
            earlier.status().container() != null && writes(earlier, state.specOf(earlier), name));
  }

  /** Checks whether a writer's service has given a volume up, instead of sharing it on purpose. */
  private static boolean hasLeft(State state, Task writer, VolumeName name) {
    Service service = state.service(writer.serviceId());
    return service == null || LastSlots.isStopped(service) || !writes(writer, service.spec(), name);
  }

  private static boolean writes(Task task, ServiceSpec spec, VolumeName name) {
    return VolumeName.of(task.serviceId(), spec, task.slot()).stream()
        .anyMatch(other -> other.isWritten() && other.source().equals(name.source()));
  }
}
