package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link Home} of one slot by the rules of {@code docs/volumes.md}. The search never
 * chooses between copies that may hold different data. It returns an undecided home instead.
 *
 * <p>A record is <em>current</em> while a slot claims it, and is a <em>former copy</em> otherwise.
 * An instance serves one search, in the state of the whole swarm.
 */
final class HomeSearch {
  private final State state;
  private final List<VolumeName> names;
  private final VolumeName first;
  private final ServiceSpec spec;
  private final UnrecordedVolumes.Listing unrecorded;

  /** The copies that the slot must use. */
  private final List<Volume> ties = new ArrayList<>();

  /** For each further name, the free copies of which the slot takes one. */
  private final List<List<Volume>> choices = new ArrayList<>();

  /** The volumes that the slot's task will create. */
  private final List<VolumeName> fresh = new ArrayList<>();

  /** The nodes that must take a record of their host name over before they can get another. */
  private final Map<NodeId, Volume> successors = new LinkedHashMap<>();

  private @Nullable NodeId preferred;
  private @Nullable Set<NodeId> nodesOfOtherSlots;

  HomeSearch(State state, List<VolumeName> names) {
    this.state = state;
    this.names = names;
    this.first = names.getFirst();
    this.spec = first.spec();
    this.unrecorded = UnrecordedVolumes.listing(state);
  }

  Home run() {
    for (VolumeName name : names) {
      Home undecided = VolumeClaims.canRecord(state, name) ? classify(name) : null;
      if (undecided != null) {
        return undecided;
      }
    }
    Home home = ofClassifiedNames();
    return successors.isEmpty() || home.isUndecided() ? home : withoutSuccessors(home);
  }

  private Home ofClassifiedNames() {
    if (ties.isEmpty() && choices.isEmpty()) {
      return fresh.isEmpty() ? new Home(Home.Kind.FREE, null, preferred, "", "") : withFresh(null);
    }
    Home home = ofCopies();
    return fresh.isEmpty() || home.isUndecided() ? home : withFresh(home);
  }

  /**
   * Adds a name to the ties, the choices or the fresh volumes. Returns null unless it causes a
   * wait.
   */
  private @Nullable Home classify(VolumeName name) {
    Volume own = VolumeClaims.own(state, name);
    List<Volume> current = own == null ? VolumeClaims.current(state, name) : List.of(own);
    VolumeTransfer transfer = VolumeTransfers.holding(state, name, own);
    if (name.isFolder() && current.isEmpty()) {
      return null;
    } else if (transfer != null) {
      return VolumeTransfers.waitFor(state, transfer);
    } else if (LostRevisions.of(state).unconfirmed()) {
      return Home.undecided(
          DataRemedies.restored(name.source()), DataRemedies.confirm(name.scope()));
    } else if (DataPolicies.isCache(state, name)) {
      preferCache(name, own, current);
      return null;
    } else if (own != null) {
      ties.add(own);
      return VolumeCopies.of(state, own).isInDoubt(name.slot())
          ? Home.undecided(
              DataRemedies.where(own) + ", but may not hold the latest data",
              DataRemedies.choose(own))
          : null;
    }
    List<Volume> copies =
        name.isPerNode()
            ? free(name, current)
            : onePerSite(current.isEmpty() ? existing(name) : current);
    if (copies.isEmpty()) {
      current.forEach(copy ->
          UnrecordedVolumes.successors(state, copy)
              .forEach(node -> successors.put(node.id(), copy)));
      if (!name.isFolder()) {
        fresh.add(name);
      }
    } else if (name.isPerNode()) {
      choices.add(copies);
    } else {
      List<Volume> left =
          copies.size() == 1 ? copies : copies.stream().filter(this::mayBeAllowed).toList();
      if (left.size() != 1) {
        return left.isEmpty()
            ? excluded(copies)
            : Home.undecided(DataRemedies.where(left), DataRemedies.choose(left.getFirst()));
      }
      ties.add(left.getFirst());
    }
    return null;
  }

  /** Prefers the slot's last node, or else the node on which another service has the cache. */
  private void preferCache(VolumeName name, @Nullable Volume own, List<Volume> current) {
    if (own != null) {
      preferred = own.home();
    } else if (preferred == null) {
      current.stream()
          .filter(copy -> copy.claims().stream().noneMatch(name::isOfService))
          .findFirst()
          .ifPresent(copy -> preferred = copy.home());
    }
  }

  /** Returns the volumes that nodes have without a record, if the slot may take such a volume. */
  private List<Volume> existing(VolumeName name) {
    return VolumeClaims.mayTakeUnrecorded(state, name)
        ? unrecorded.copiesOf(name.scope(), name.source())
        : List.of();
  }

  /** Returns the copies that a slot with a record of its own may take. */
  private List<Volume> free(VolumeName name, List<Volume> current) {
    Stream<Volume> all = Stream.concat(current.stream(), existing(name).stream());
    return name.slot() instanceof SlotKey.OnNode(NodeId node)
        ? all.filter(copy -> copy.home().equals(node) || nodesOf(copy).anyMatch(node::equals))
            .toList()
        : all.filter(copy -> !nodesOfOtherSlots().contains(copy.home())).toList();
  }

  /** Returns the nodes on which other slots of the service have any data. */
  private Set<NodeId> nodesOfOtherSlots() {
    if (nodesOfOtherSlots == null) {
      nodesOfOtherSlots =
          VolumeIndex.claimedBy(state, first.scope(), spec.name()).stream()
              .filter(copy ->
                  copy.claims().stream()
                      .filter(first::isOfService)
                      .noneMatch(claim -> claim.slot().equals(first.slot())))
              .filter(copy ->
                  copy.claims().stream().filter(first::isOfService).anyMatch(this::isStillMounted))
              .map(Volume::home)
              .collect(Collectors.toSet());
    }
    return nodesOfOtherSlots;
  }

  /**
   * Checks whether a replica still needs a record, which it keeps even if its spec drops the mount.
   */
  private boolean isStillMounted(Volume.Claim claim) {
    return claim.slot() instanceof SlotKey.Numbered
        && VolumeName.withKept(state, first.service(), spec, claim.slot()).stream()
            .anyMatch(name -> name.isOfSlot(claim));
  }

  private List<Volume> onePerSite(List<Volume> copies) {
    Set<String> sites = new HashSet<>();
    return copies.stream().filter(copy -> sites.add(Sites.of(state, copy, spec))).toList();
  }

  private Stream<NodeId> nodesOf(Volume copy) {
    return Sites.nodesOf(state, copy, spec).stream().map(Node::id);
  }

  /**
   * Checks whether the constraints allow a node with the copy. Those of a removed node are unknown.
   */
  private boolean mayBeAllowed(Volume copy) {
    List<Node> nodes = Sites.nodesOf(state, copy, spec);
    return nodes.isEmpty() || nodes.stream().anyMatch(node -> DataPolicies.allows(spec, node));
  }

  private Home excluded(List<Volume> copies) {
    return Home.undecided(
        DataRemedies.where(copies)
            + ", which "
            + DataRemedies.excludedBy(spec, state.node(copies.getFirst().home())),
        "change the constraints, or " + DataRemedies.move(copies.getFirst()));
  }

  /** Returns the home at the site that has all the copies which the slot needs. */
  private Home ofCopies() {
    List<Volume> places = ties.isEmpty() ? choices.getFirst() : List.of(ties.getFirst());
    List<List<Volume>> needed = new ArrayList<>(choices);
    ties.forEach(tie -> needed.add(List.of(tie)));
    for (List<Volume> copies : needed) {
      Set<String> sites =
          copies.stream().map(copy -> Sites.of(state, copy, spec)).collect(Collectors.toSet());
      List<Volume> left =
          places.stream().filter(copy -> sites.contains(Sites.of(state, copy, spec))).toList();
      if (left.isEmpty()) {
        return Home.undecided(
            DataRemedies.where(places) + ", but " + DataRemedies.where(copies),
            DataRemedies.move(copies.getFirst()));
      }
      places = left;
    }
    List<Volume> allowed = places.stream().filter(this::mayBeAllowed).toList();
    if (allowed.isEmpty()) {
      return excluded(places);
    }
    // A renamed service finds the data of each slot under the slot's number.
    places =
        allowed.stream()
            .filter(
                copy -> copy.claims().stream().anyMatch(claim -> claim.slot().equals(first.slot())))
            .findFirst()
            .map(List::of)
            .orElse(allowed);
    List<NodeId> nodes =
        places.stream()
            .flatMap(copy -> Sites.nodesOf(state, copy, spec).stream())
            .filter(node -> DataPolicies.allows(spec, node))
            .map(Node::id)
            .distinct()
            .toList();
    Volume copy = places.getFirst();
    String slot = spec.name() + "." + first.slot();
    return nodes.isEmpty()
        ? Home.undecided(
            DataRemedies.where(List.of(copy), slot) + ", which was removed from the swarm",
            DataRemedies.rejoin(copy) + ", or " + DataRemedies.withoutNode(copy))
        : new Home(
            Home.Kind.TIED,
            nodes,
            places.size() == 1 && nodes.contains(copy.home()) ? copy.home() : null,
            DataRemedies.where(places, slot),
            (isCrowded(copy)
                    ? "remove max_replicas_per_node, because another replica has its data there"
                    : "make that node available")
                + ", or "
                + DataRemedies.move(copy)
                + "; a cache needs the label "
                + VolumeSharing.LOCAL_DATA
                + "=prefers");
  }

  /** Checks whether the limit of one replica for each node leaves no room beside a copy. */
  private boolean isCrowded(Volume copy) {
    return first.isPerNode()
        && first.slot() instanceof SlotKey.Numbered
        && VolumeIndex.claimedBy(state, first.scope(), spec.name()).stream()
            .filter(other -> other.home().equals(copy.home()))
            .flatMap(other -> other.claims().stream())
            .anyMatch(claim ->
                first.isOfService(claim)
                    && !claim.slot().equals(first.slot())
                    && isStillMounted(claim));
  }

  /**
   * Narrows a home to the nodes on which the fresh volumes may be created. Null permits every node.
   */
  private Home withFresh(@Nullable Home tied) {
    Map<NodeId, Volume> former = new LinkedHashMap<>();
    fresh.forEach(name ->
        formerCopies(name).forEach(copy -> nodesOf(copy).forEach(node -> former.put(node, copy))));
    VolumeNeighbors neighbors = VolumeNeighbors.of(state, fresh);
    Set<NodeId> reserved = tied == null ? reservedByOtherSlots() : Set.of();
    if (former.isEmpty() && reserved.isEmpty() && !neighbors.restrict()) {
      return tied != null ? tied : new Home(Home.Kind.NEW, null, neighbors.preferred(), "", "");
    }
    List<Node> own =
        candidates()
            .filter(node -> tied == null ? DataPolicies.allows(spec, node) : tied.admits(node.id()))
            .toList();
    if (own.isEmpty()) {
      return new Home(Home.Kind.NEW, null, null, "", ""); // The scheduler names the constraint.
    }
    List<Node> common = own.stream().filter(neighbors::allow).toList();
    if (common.isEmpty()) {
      return Home.undecided(
          (tied == null ? "" : tied.reason() + ", and ") + neighbors.conflict(spec),
          "change the constraints, or use shared storage");
    }
    List<NodeId> usable =
        common.stream().map(Node::id).filter(node -> !former.containsKey(node)).toList();
    if (usable.isEmpty()) {
      Volume copy = Objects.requireNonNull(former.get(common.getFirst().id()));
      return Home.undecided(
          DataRemedies.formerCopy(copy.name(), copy.hostname()),
          DataRemedies.acceptOrDelete(copy.scope(), copy.name(), copy.hostname()));
    }
    if (tied != null) {
      return new Home(Home.Kind.TIED, usable, tied.preferred(), tied.reason(), tied.remedy());
    }
    Volume beside = neighbors.existing();
    List<NodeId> together =
        beside == null ? List.of() : nodesOf(beside).filter(usable::contains).toList();
    if (beside != null && !together.isEmpty()) {
      return new Home(
          Home.Kind.NEW,
          together,
          null,
          "one task needs volume "
              + fresh.getFirst().source()
              + " beside another, and "
              + DataRemedies.where(beside),
          "make that node available, or " + DataRemedies.move(beside));
    }
    List<NodeId> unreserved = usable.stream().filter(node -> !reserved.contains(node)).toList();
    String subject =
        former.isEmpty() ? fresh.getFirst().source() : former.values().iterator().next().name();
    return new Home(
        Home.Kind.NEW,
        unreserved.size() == own.size() ? null : unreserved,
        neighbors.preferred(),
        "volume "
            + subject
            + " needs a node that all its services allow, and that has no other copy",
        "make such a node available, or " + DataRemedies.choose(first.scope(), subject));
  }

  /** Returns the nodes on which the slot could have a task, regardless of its constraints. */
  private Stream<Node> candidates() {
    return first.slot() instanceof SlotKey.OnNode(NodeId node)
        ? Stream.ofNullable(state.node(node))
        : state.nodes().stream();
  }

  /** Narrows a home to the nodes that are not among the {@link #successors}. */
  private Home withoutSuccessors(Home home) {
    List<NodeId> nodes =
        candidates()
            .filter(node -> DataPolicies.allows(spec, node) && home.admits(node.id()))
            .map(Node::id)
            .toList();
    NodeId successor = nodes.stream().filter(successors::containsKey).findFirst().orElse(null);
    Volume copy = successor == null ? null : successors.get(successor);
    return successor == null || copy == null
        ? home
        : new Home(
            home.kind() == Home.Kind.TIED ? Home.Kind.TIED : Home.Kind.NEW,
            nodes.stream().filter(node -> !successors.containsKey(node)).toList(),
            home.preferred(),
            DataRemedies.replaced(copy),
            DataRemedies.takeOver(copy, successor));
  }

  /** Returns the copies that a task would find in place of an empty volume. */
  private List<Volume> formerCopies(VolumeName name) {
    List<Volume> records = VolumeIndex.named(state, name.scope(), name.source());
    Set<String> inUse =
        records.stream()
            .filter(copy -> !copy.claims().isEmpty())
            .map(copy -> Sites.of(state, copy, spec))
            .collect(Collectors.toSet());
    return Stream.concat(
            records.stream().filter(this::mayExist),
            unrecorded.copiesOf(name.scope(), name.source()).stream())
        .filter(copy -> !inUse.contains(Sites.of(state, copy, spec)))
        .toList();
  }

  /**
   * Checks whether a record's node has reported the volume, or the record is older than such
   * reports.
   */
  private boolean mayExist(Volume copy) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    return facts.presence() != CopyFacts.Presence.UNSEEN || facts.since() == 0;
  }

  /**
   * Returns the nodes with the data of other slots that have no task there to keep this slot away.
   */
  private Set<NodeId> reservedByOtherSlots() {
    if (!first.isPerNode() || first.slot() instanceof SlotKey.OnNode) {
      return Set.of();
    }
    Set<NodeId> reserved = new HashSet<>(nodesOfOtherSlots());
    state.tasksOf(first.service().id()).stream()
        .filter(task ->
            task.isDesiredAlive()
                && !task.state().isBefore(TaskState.ASSIGNED)
                && !task.slot().equals(first.slot()))
        .forEach(task -> reserved.remove(task.nodeId()));
    return reserved;
  }
}
