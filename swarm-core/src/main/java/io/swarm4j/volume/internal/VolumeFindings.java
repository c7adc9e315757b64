package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the tasks that wait for their data, for the log, {@code explain} and the doctor. */
public final class VolumeFindings {
  private VolumeFindings() {}

  /** Returns the problems of all volumes and their tasks, from the state of the whole swarm. */
  public static List<String> all(State state) {
    Set<String> found = new TreeSet<>();
    Set<String> waits = new HashSet<>();
    for (Service service : state.services()) {
      if (service.isRemoved()) {
        continue;
      }
      for (Task task : state.tasksOf(service.id())) {
        if (waitsForData(state, task)) {
          waits.add(task.status().err());
          found.add("task " + state.qualifiedNameOf(task) + " waits: " + task.status().err());
        }
      }
      if (service.updateStatus() != null
          && service.updateStatus().state() == UpdateStatus.State.UPDATING) {
        state.slotsOf(service.id()).stream()
            .map(slot -> Home.of(state, service, service.spec(), slot))
            .filter(home -> home.isUndecided() && !waits.contains(home.text()))
            .forEach(home ->
                found.add(
                    "the update of service " + service.qualifiedName() + " waits: " + home.text()));
      }
      String sharing = ServerClaims.sharingReplicas(state, service, true);
      if (!sharing.isEmpty()) {
        found.add("service " + service.qualifiedName() + ": " + sharing);
      }
    }
    for (Volume copy : state.volumes()) {
      String missing = of(state, copy);
      if (!missing.isEmpty() && !waits.contains(missing)) {
        found.add((copy.scope().isEmpty() ? "" : "scope " + copy.scope() + ": ") + missing);
      }
    }
    for (VolumeTransfer transfer : VolumeTransfers.all(state)) {
      String text = VolumeTransfers.waitFor(state, transfer).text();
      if (transfer.isActive() && transfer.failure() != null && !waits.contains(text)) {
        found.add(text);
      }
    }
    if (LostRevisions.of(state).unconfirmed() && !(state.volumes().isEmpty() && waits.isEmpty())) {
      found.add(
          "the swarm was restored, so no task starts with a local volume; "
              + DataRemedies.confirm(""));
    }
    return List.copyOf(found);
  }

  /** Describes a required volume that its node lacks, or returns an empty string. */
  public static String of(State state, Volume copy) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    return facts.presence() == CopyFacts.Presence.MISSING
            && facts.isRequired()
            && !copy.claims().isEmpty()
        ? DataRemedies.missing(copy.scope(), copy.name(), copy.hostname())
        : "";
  }

  /** Checks whether a task waits for its data in a way that does not end by itself. */
  public static boolean waitsForData(State state, Task task) {
    if (!task.isDesiredAlive()
        || task.state().isAfter(TaskState.READY)
        || state.service(task.serviceId()) == null
        || VolumeTransfers.delays(state, task)) {
      return false;
    }
    Takeover takeover = task.takeover();
    return switch (task.status().reason()) {
      case Reason.AwaitingVolume _ -> true;
      case Reason.AwaitingStorage _ -> ServerClaims.of(state, task.id()) != null;
      case Reason.AwaitingPredecessor(TaskId former) ->
          ServerClaims.of(state, task.id()) != null && isKeptByPause(state, former);
      case Reason.NoSuitableNode _ -> {
        Home home = Home.of(state, task);
        List<NodeId> nodes = home.nodes();
        // An update takes back a task that does not fit beside its predecessor.
        yield nodes != null
            && (takeover == null || takeover.isMove() || isAloneInSlot(state, task))
            && (home.kind() == Home.Kind.TIED || TaskWaits.isWaitingForHome(task))
            && nodes.stream()
                .map(state::node)
                .noneMatch(
                    node -> node != null && DataPolicies.isExpectedBack(node, state.specOf(task)));
      }
      case null, default -> false;
    };
  }

  /** Checks whether a task keeps running because the update of its service is paused. */
  private static boolean isKeptByPause(State state, TaskId id) {
    Task task = state.task(id);
    Service service =
        task == null || !task.isDesiredAlive() ? null : state.service(task.serviceId());
    UpdateStatus update = service == null ? null : service.updateStatus();
    return update != null
        && (update.state() == UpdateStatus.State.PAUSED
            || update.state() == UpdateStatus.State.ROLLBACK_PAUSED);
  }

  private static boolean isAloneInSlot(State state, Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .noneMatch(other -> other.isDesiredAlive() && !other.id().equals(task.id()));
  }

  /** Says to which nodes the data of a service ties it, or returns an empty string. */
  public static String ties(State state, Service service) {
    Map<String, List<Volume>> byNode = new TreeMap<>();
    if (DataPolicies.hasLocalData(service.spec())) {
      state.slotsOf(service.id()).stream()
          .flatMap(slot -> VolumeName.withKept(state, service, service.spec(), slot).stream())
          .filter(name ->
              name.slot() instanceof SlotKey.Numbered
                  && VolumeClaims.canRecord(state, name)
                  && !DataPolicies.isCache(state, name))
          .flatMap(name -> Stream.ofNullable(VolumeClaims.own(state, name)))
          .filter(copy -> Sites.nodesOf(state, copy, service.spec()).size() <= 1)
          .forEach(
              copy -> byNode.computeIfAbsent(copy.hostname(), _ -> new ArrayList<>()).add(copy));
    }
    return byNode.entrySet().stream()
        .limit(10)
        .map(each ->
            "tied to node "
                + each.getKey()
                + " by "
                + DataRemedies.noun(each.getValue().getFirst().name()))
        .collect(Collectors.joining(", "));
  }

  /** Says what becomes of each volume that only a drained node has. */
  public static List<String> ofDrain(State state, Node node) {
    return TransferPlans.onlyOn(state, node).stream()
        .map(copy ->
            "volume " + UnrecordedVolumes.qualifiedName(copy) + " " + fate(state, node, copy))
        .sorted()
        .toList();
  }

  private static String fate(State state, Node node, Volume copy) {
    String failure = "";
    for (VolumeTransfer move : VolumeTransfers.of(state, copy.scope(), copy.name())) {
      if (node.id().equals(move.from()) && move.isActive()) {
        return "is moving to node " + VolumeTransfer.hostname(state, move.to());
      } else if (node.id().equals(move.from()) && move.failure() != null) {
        failure = " (" + move.failure().text() + ")";
      }
    }
    return TransferPlans.isEmptied(node)
        ? "waits for its turn, or for a node that can take it"
            + failure
            + "; swarm4j volume move says why a node cannot"
        : "stays on the node; move it with swarm4j volume move, or drain the node with its volumes";
  }

  /**
   * Lists what an operator should check before confirming a restore, from the state of the whole
   * swarm.
   */
  public static List<String> ofRestore(State state) {
    LostRevisions lost = LostRevisions.of(state);
    if (!lost.unconfirmed()) {
      return List.of();
    }
    Set<String> found = new TreeSet<>();
    state.nodes().stream()
        .filter(node ->
            node.status().state() != Node.NodeState.READY || lost.unreported().contains(node.id()))
        .map(Node::hostname)
        .forEach(node -> found.add("node " + node + " has not reported, and may have newer data"));
    UnrecordedVolumes.Listing unrecorded = UnrecordedVolumes.listing(state);
    for (Volume copy : state.volumes()) {
      if (copy.claims().isEmpty()) {
        continue;
      }
      if (EngineVolumeNames.isFolder(copy.name())) {
        found.add(
            "folder "
                + copy.name()
                + " is recorded on node "
                + copy.hostname()
                + ", and nodes do not report whether it has moved since");
      }
      if (state.node(copy.home()) == null) {
        found.add("node " + copy.hostname() + " has not joined again, and may have newer data");
      }
      Stream.concat(
              VolumeIndex.named(state, copy.scope(), copy.name()).stream()
                  .filter(other -> other.claims().isEmpty()),
              unrecorded.copiesOf(copy.scope(), copy.name()).stream())
          .filter(other -> !Sites.shareAll(state, other.home(), copy.home()))
          .forEach(other ->
              found.add(
                  "node "
                      + other.hostname()
                      + " has a further copy of volume "
                      + UnrecordedVolumes.qualifiedName(copy)
                      + ", which is recorded on node "
                      + copy.hostname()));
    }
    for (List<Volume> copies : unrecorded.all()) {
      Volume first = copies.getFirst();
      // A task takes the only copy of a name without a record, unless users have given a copy up.
      if ((VolumeMarks.hasFormerCopies(state, first.scope(), first.name())
              || copies.stream()
                  .anyMatch(other -> !Sites.shareAll(state, other.home(), first.home())))
          && VolumeIndex.named(state, first.scope(), first.name()).stream()
              .allMatch(copy -> copy.claims().isEmpty())) {
        copies.forEach(copy ->
            found.add(
                "node "
                    + copy.hostname()
                    + " has a copy of volume "
                    + UnrecordedVolumes.qualifiedName(copy)
                    + ", which is not recorded"));
      }
    }
    return List.copyOf(found);
  }
}
