package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes missing, outdated and unused data, for {@code explain} and the doctor. */
public final class VolumeFindings {
  private VolumeFindings() {}

  /**
   * Returns the problems of all volumes whose data is required, from the state of the whole swarm.
   */
  public static List<String> all(State state) {
    List<String> found = new ArrayList<>();
    for (Volume volume : state.volumes()) {
      if (VolumeCopies.of(state, volume).isRequired()) {
        of(state, volume).forEach(problem -> found.add(prefix(volume.scope()) + problem));
      }
    }
    for (Service service : state.services()) {
      if (service.isRemoved() || !DataPolicies.hasLocalDataInAnySpec(service)) {
        continue;
      }
      for (Task task : state.tasksOf(service.id())) {
        String why =
            TaskWaits.isWaitingForVolume(task)
                ? task.status().err()
                : VolumeHomes.removedHome(state, task);
        if (task.isDesiredAlive() && !why.isEmpty()) {
          found.remove(prefix(task.scope()) + why);
          found.add("task " + state.qualifiedNameOf(task) + " waits: " + why);
        }
      }
      if (DataPolicies.isRequired(state, service.id(), service.spec())) {
        UnusedCopies.ofOlderSlots(state, service).forEach(notice -> found.add(notice.toString()));
      }
    }
    return found.stream().sorted().toList();
  }

  private static String prefix(String scope) {
    return scope.isEmpty() ? "" : "scope " + scope + ": ";
  }

  /** Returns the problems of one copy. */
  public static List<String> of(State state, Volume volume) {
    CopyFacts facts = VolumeCopies.of(state, volume);
    if (facts.isLost() && !volume.claims().isEmpty()) {
      return List.of(
          VolumeNeeds.describe(facts.presence(), volume.scope(), volume.name(), volume.hostname()));
    } else if (DivergedCopies.includes(state, volume)) {
      return List.of(DivergedCopies.finding(state, volume));
    } else if (volume.claims().isEmpty()
        && facts.isRequired()
        && facts.presence() != Presence.UNSEEN) {
      return List.of(
          "node "
              + volume.hostname()
              + " holds a copy of volume "
              + volume.name()
              + " that no slot uses; the copy is kept, so accept it, or remove it with docker volume rm on that node's engine");
    }
    String remedies = VolumeNeeds.remedies(volume.scope(), volume.qualifiedName());
    return VolumeCopies.writers(state, volume).stream().anyMatch(facts.doubts()::containsKey)
        ? List.of(SlotData.describeOutdated(volume) + "; " + remedies)
        : List.of();
  }

  /** Describes why a task that has started lacks the current data of a volume, if it does. */
  private static Optional<String> lackOf(State state, Task task, VolumeName name) {
    if (!name.isChecked(state, task.scope())) {
      return Optional.empty();
    }
    Volume own = ClaimLookup.own(state, name);
    String obstacle =
        task.isDesiredAlive() && task.state() == TaskState.RUNNING
            ? currentData(state, task, name).obstacle(state, task.nodeId())
            : null;
    if (obstacle != null) {
      return Optional.of(obstacle);
    }
    return own != null && VolumeCopies.of(state, own).startedWithout().contains(task.id())
        ? Optional.of("volume " + own.name() + " was missing or outdated on node " + own.hostname())
        : Optional.empty();
  }

  /** Returns the data that a running task should see, wherever its constraints allow it to run. */
  static SlotData currentData(State state, Task task, VolumeName name) {
    boolean required = DataPolicies.isRequired(state, task);
    SlotData data = SlotData.of(state, name, required);
    Volume followed = FollowedData.of(state, name);
    if (followed != null) {
      return new SlotData(
          followed.home().equals(task.nodeId()) ? List.of() : List.of(followed),
          false,
          data.slot());
    }
    Volume own = ClaimLookup.own(state, name);
    if (own == null && !name.follows()) {
      return new SlotData(List.of(), false, data.slot());
    }
    List<Volume> newer =
        own == null
            ? List.of()
            : SlotData.writtenElsewhere(state, name, own, required, data.slot());
    return newer.isEmpty() ? data : new SlotData(newer, false, data.slot());
  }

  /**
   * Returns a message if the task started on a node other than the one that has its slot's data, or
   * an empty string otherwise.
   */
  public static String awayFromData(State state, Task task) {
    List<String> left = new ArrayList<>();
    String doubt = "";
    for (VolumeName name : VolumeName.of(state, task)) {
      Volume own = ClaimLookup.own(state, name);
      Volume.Claim claim = own == null ? null : ClaimLookup.claim(own, name);
      if (claim == null || !task.id().equals(claim.movedBy()) || !name.hasHome(state, false)) {
        lackOf(state, task, name).ifPresent(left::add);
        continue;
      }
      if (name.hasDevice()) {
        doubt =
            "it has moved from node "
                + claim.formerHome()
                + ", and has its data only if both nodes share the device of volume "
                + claim.source()
                + "; if they do, set the label "
                + FenceLabels.SINGLE_WRITER;
      } else {
        left.add(leftBehind(claim));
      }
    }
    return left.isEmpty() ? doubt : "it started without its data: " + String.join(", ", left);
  }

  /**
   * Returns a message for a task that has moved to another node without the data of its volume. For
   * a volume named {@code data}, an example is {@code volume data stayed on node w1}.
   */
  public static String leftBehind(Volume.Claim claim) {
    return "volume " + claim.source() + " stayed on node " + claim.formerHome();
  }
}
