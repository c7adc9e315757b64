package io.swarm4j.volume.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.FileRequest.Place;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LevelRaise;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.VolumeIndex;
import io.swarm4j.time.Ids;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a user's request to move or restore a volume, and plans the {@link VolumeTransfer}. The
 * state must be that of the whole swarm.
 */
public record TransferPlans(State state, String scope) {
  /** The label of a node whose drain moves its volumes, if the value is {@code move}. */
  public static final String DRAIN_LABEL = "swarm4j.drain.volumes";

  /** The feature level from which nodes know transfers. */
  public static final int LEVEL = 13;

  /**
   * Returns the only current record with a plain name, or null if there is no such record. Former
   * copies and further records of the same files thus do not make a name ambiguous.
   */
  public @Nullable Volume current(String name) {
    List<Volume> current =
        VolumeIndex.named(state, scope, name).stream()
            .filter(copy -> !copy.claims().isEmpty())
            .toList();
    return !current.isEmpty()
            && holders(current.getFirst()).containsAll(current.stream().map(Volume::home).toList())
        ? current.getFirst()
        : null;
  }

  /** Returns the nodes that can mount the files of a record, beginning with its own. */
  public List<NodeId> holders(Volume copy) {
    return Stream.of(
            Stream.of(copy.home()),
            state.nodes().stream()
                .map(Node::id)
                .filter(id -> Sites.shareAll(state, id, copy.home())),
            slots(copy.name(), copy).stream()
                .flatMap(slot -> Sites.nodesOf(state, copy, slot.service().spec()).stream())
                .map(Node::id))
        .flatMap(nodes -> nodes)
        .distinct()
        .toList();
  }

  /** Returns the services that mount a volume, or whose data it holds. */
  public List<Service> services(String name, @Nullable Volume copy) {
    return slots(name, copy).stream().map(Mounter::service).distinct().toList();
  }

  private List<Mounter> slots(String name, @Nullable Volume copy) {
    List<Mounter> slots = new ArrayList<>();
    for (Claim claim : copy == null ? List.<Claim>of() : copy.claims()) {
      Service service = state.in(scope).serviceNamed(claim.service());
      if (service != null && !service.isRemoved()) {
        slots.add(new Mounter(service, claim.slot()));
      }
    }
    for (Mounter mounter : Mounter.of(state, scope, name)) {
      if (slots.stream().noneMatch(slot -> slot.service().id().equals(mounter.service().id()))) {
        slots.add(mounter);
      }
    }
    return slots;
  }

  /** Returns the services whose tasks will run on a volume, unless they have one of their own. */
  public List<Service> followers(String name, @Nullable Volume copy) {
    return following(name, copy).stream().map(Mounter::service).distinct().toList();
  }

  private List<Mounter> following(String name, @Nullable Volume copy) {
    return slots(name, copy).stream()
        .filter(slot -> !slot.service().spec().mode().isGlobal())
        .filter(slot ->
            names(slot).stream()
                .anyMatch(mounted -> {
                  Volume own = VolumeClaims.own(state, mounted);
                  return own == null
                      ? mounted.source().equals(name) && !mounted.isPerNode()
                      : copy != null
                          && own.name().equals(name)
                          && holders(copy).contains(own.home());
                }))
        .toList();
  }

  private List<VolumeName> names(Mounter slot) {
    return VolumeName.withKept(state, slot.service(), slot.service().spec(), slot.slot());
  }

  /** Describes a volume for the requests to a node. */
  public Place place(String name, @Nullable Volume copy) {
    if (EngineVolumeNames.isFolder(name)) {
      throw new ConflictException(
          "the swarm never reads, moves or overwrites the folder "
              + name
              + "; copy its files yourself, and "
              + DataRemedies.choose(scope, name));
    }
    ServiceSpec spec = services(name, copy).stream().map(Service::spec).findFirst().orElse(null);
    return new Place(
        new VolumeStorage.Name(scope, HeldVolumes.scopeId(state, scope), name),
        "",
        spec == null ? "" : spec.task().container().image(),
        spec != null && scope.isEmpty() && ComposeProject.includes(spec));
  }

  /** Returns the labels with which a task would have created a volume. */
  public Map<String, String> labels(String name, @Nullable Volume copy) {
    return copy != null
        ? VolumeCopies.of(state, copy).labels()
        : slots(name, null).stream()
            .flatMap(slot -> slot.names().stream())
            .filter(mounted -> mounted.source().equals(name))
            .map(mounted -> mounted.mounts().getFirst().labels())
            .findFirst()
            .orElse(Map.of());
  }

  /**
   * Plans the move of a volume and of those that its tasks also need.
   *
   * @throws ConflictException if the records forbid the move
   * @throws UnavailableException if one of the two nodes is not ready
   */
  public VolumeTransfer move(Volume copy, Node to, Ids ids) {
    requireCurrent(copy);
    if (LostRevisions.of(state).unconfirmed()) {
      throw new ConflictException(
          DataRemedies.restored(copy.name()) + "; " + DataRemedies.confirm(scope));
    }
    String id = newId(ids);
    List<Volume> group = group(copy);
    List<Target> targets = new ArrayList<>();
    for (Volume each : group) {
      VolumeTransfers.requireNone(state, scope, each.name(), false);
      requireMobile(each);
      targets.add(elsewhere(each.name(), each, to, id));
      requireOtherData(each.name(), each, group, to);
    }
    requireReady(copy.home(), "; start it, or restore the volume from an archive on another node");
    requireReady(to.id(), "; choose another node");
    return new VolumeTransfer(
        id,
        copy.home(),
        to.id(),
        holders(copy),
        targets,
        state.revision(),
        Phase.CHECKING,
        0,
        "",
        null);
  }

  /** Returns a record, followed by the records on its node that must stay together with it. */
  private List<Volume> group(Volume first) {
    List<NodeId> holders = holders(first);
    List<Volume> group = new ArrayList<>(List.of(first));
    for (int i = 0; i < group.size(); i++) {
      Volume copy = group.get(i);
      // The claims also name the volumes of earlier specs, and those of removed services.
      Stream<Volume> claimed =
          copy.claims().stream()
              .flatMap(claim ->
                  VolumeIndex.claimedBy(state, scope, claim.service()).stream()
                      .filter(other -> hasSlot(other.claims(), claim)));
      Stream<Volume> mounted =
          following(copy.name(), copy).stream()
              .flatMap(slot -> names(slot).stream())
              .flatMap(name -> VolumeClaims.current(state, name).stream());
      for (Volume other : Stream.concat(claimed, mounted).toList()) {
        if (holders.contains(other.home())
            && !EngineVolumeNames.isFolder(other.name())
            && VolumeCopies.of(state, other).presence() != CopyFacts.Presence.MISSING
            && group.stream().noneMatch(known -> known.name().equals(other.name()))) {
          group.add(other);
        }
      }
    }
    return group;
  }

  private static boolean hasSlot(List<Claim> claims, Claim wanted) {
    return claims.stream()
        .anyMatch(claim ->
            claim.service().equalsIgnoreCase(wanted.service())
                && claim.slot().equals(wanted.slot()));
  }

  private static void requireCurrent(Volume copy) {
    if (copy.claims().isEmpty()) {
      throw new ConflictException(
          "volume "
              + copy.qualifiedName()
              + " is a former copy; name the current one, or accept this one first");
    }
  }

  private void requireMobile(Volume copy) {
    for (Claim claim : copy.claims()) {
      if (isOfItsNode(claim)) {
        throw new ConflictException(
            "volume "
                + copy.qualifiedName()
                + " belongs to its node, because service "
                + claim.service()
                + " is global or names the node in the mount; archive the volume instead");
      }
    }
    CopyFacts facts = VolumeCopies.of(state, copy);
    if (facts.presence() == CopyFacts.Presence.REPLACED
        || copy.claims().stream().anyMatch(claim -> facts.isInDoubt(claim.slot()))) {
      throw new ConflictException(
          DataRemedies.where(copy)
              + ", but may not hold the latest data; first "
              + DataRemedies.choose(copy));
    }
  }

  /** Checks whether a node is drained together with its volumes. */
  public static boolean isEmptied(Node node) {
    return node.spec().availability() == Node.Availability.DRAIN
        && node.spec().labels().getOrDefault(DRAIN_LABEL, "").strip().equalsIgnoreCase("move");
  }

  /**
   * Returns the volumes that would be lost with a node. Caches, missing volumes and those that
   * other nodes share are not among them.
   */
  public static List<Volume> onlyOn(State state, Node node) {
    return state.volumes().stream()
        .filter(copy -> copy.home().equals(node.id()) && !copy.claims().isEmpty())
        .filter(copy -> !EngineVolumeNames.isFolder(copy.name()))
        .filter(copy -> copy.claims().stream().noneMatch(TransferPlans::isOfItsNode))
        .filter(copy -> {
          CopyFacts facts = VolumeCopies.of(state, copy);
          return facts.isRequired() && facts.presence() != CopyFacts.Presence.MISSING;
        })
        .filter(copy -> new TransferPlans(state, copy.scope()).holders(copy).size() == 1)
        .toList();
  }

  private static boolean isOfItsNode(Claim claim) {
    return claim.slot() instanceof SlotKey.OnNode || claim.source().contains("{{.Node.");
  }

  /** Plans to write a volume on a node that must have no other data under that name. */
  private Target elsewhere(String name, @Nullable Volume copy, Node to, String id) {
    Place place = place(name, copy);
    if (VolumeTransfers.isBeingCleared(state, scope, name, to.id())) {
      throw new UnavailableException(
          "node " + to.hostname() + " has yet to delete its volume " + name + "; try again");
    }
    String digest = "";
    for (Volume there : Sites.aliases(state, VolumeClaims.on(state, scope, name, to))) {
      CopyFacts facts = VolumeCopies.of(state, there);
      CopyFacts.Left left = facts.left();
      if (!there.claims().isEmpty()) {
        throw new ConflictException(
            "volume "
                + there.qualifiedName()
                + " holds the data of "
                + there.claims().getFirst()
                + "; choose another node");
      } else if (copy != null
          && left != null
          && facts.born().equals(VolumeCopies.of(state, copy).born())
          && copy.claims().stream().anyMatch(claim -> hasSlot(left.claims(), claim))) {
        digest = left.digest();
      }
    }
    return new Target(place, id, false, digest);
  }

  /** Checks that the tasks of a volume need no data that stays behind. */
  private void requireOtherData(String name, @Nullable Volume copy, List<Volume> moving, Node to) {
    for (Mounter slot : following(name, copy)) {
      for (VolumeName other : names(slot)) {
        Volume own = VolumeClaims.own(state, other);
        if (own != null
            && VolumeClaims.canRecord(state, other)
            && !DataPolicies.isCache(state, other)
            && !holders(own).contains(to.id())
            && moving.stream().noneMatch(each -> each.name().equals(own.name()))) {
          throw new ConflictException(
              "service "
                  + slot.service().name()
                  + " cannot run on node "
                  + to.hostname()
                  + ", because "
                  + DataRemedies.where(own)
                  + " and cannot be moved; copy its files and "
                  + DataRemedies.choose(own)
                  + ", or release it");
        }
      }
    }
  }

  /**
   * Plans the restore of a volume.
   *
   * @param copy the volume's current record, or null if it has none
   * @throws ConflictException if a task uses the volume, or the records forbid the restore
   * @throws UnavailableException if the node is not ready
   */
  public VolumeTransfer restore(String name, @Nullable Volume copy, Node to, Ids ids) {
    VolumeTransfers.requireNone(state, scope, name, true);
    String id = newId(ids);
    List<NodeId> holders = new ArrayList<>(copy == null ? List.of() : holders(copy));
    boolean stays = holders.contains(to.id());
    if (copy != null) {
      requireCurrent(copy);
      holders.stream()
          .flatMap(node -> Stream.ofNullable(state.volume(VolumeId.of(scope, name, node))))
          .forEach(alias -> VolumeCatalog.requireUnused(state, alias));
    }
    requireReady(
        to.id(),
        stays ? "; start it, or have the operator name another node" : "; choose another node");
    if (copy != null && !stays) {
      requireLost(copy);
      if (copy.claims().stream().anyMatch(TransferPlans::isOfItsNode)) {
        requireMobile(copy);
      }
    }
    if (!stays) {
      holders.add(to.id());
      VolumeAcceptance.of(
          state, scope, name, copy, to); // This fails if no slot could use the files.
    }
    Target target =
        stays ? new Target(place(name, copy), id, true, "") : elsewhere(name, copy, to, id);
    return new VolumeTransfer(
        id, null, to.id(), holders, List.of(target), state.revision(), Phase.STAGING, 0, "", null);
  }

  private void requireLost(Volume copy) {
    Node home = state.node(copy.home());
    if (home != null
        && home.status().state() != Node.NodeState.DOWN
        && VolumeCopies.of(state, copy).presence() != CopyFacts.Presence.MISSING
        && VolumeTransfers.of(state, scope, copy.name()).stream()
            .noneMatch(VolumeTransfer::isActive)) {
      throw new ConflictException(
          DataRemedies.where(copy) + ", which is not down; restore it there, or move it first");
    }
  }

  /** Returns the nodes on which the tasks of an unrecorded volume could create it. */
  public List<Node> candidates(String name) {
    List<Mounter> slots = slots(name, null);
    List<Home> homes =
        slots.stream()
            .map(slot -> Home.of(state, slot.service(), slot.service().spec(), slot.slot()))
            .filter(home -> !home.isUndecided())
            .toList();
    return state.nodes().stream()
        .filter(Node::isSchedulable)
        .filter(node ->
            slots.stream().allMatch(slot -> DataPolicies.allows(slot.service().spec(), node)))
        .filter(node -> homes.stream().allMatch(home -> home.admits(node.id())))
        .sorted(
            Comparator.comparingInt((Node node) -> state.tasksOn(node.id()).size())
                .thenComparing(Node::hostname))
        .toList();
  }

  private void requireReady(NodeId id, String remedy) {
    Node node = state.node(id);
    if (node == null || node.status().state() != Node.NodeState.READY) {
      throw new UnavailableException(
          node == null
              ? "the volume's node was removed; restore the volume on another node"
              : "node " + node.hostname() + " is not ready" + remedy);
    }
  }

  private static String newId(Ids ids) {
    String uuid = UUID.nameUUIDFromBytes(ids.task().toString().getBytes(UTF_8)).toString();
    return uuid.substring(uuid.lastIndexOf('-') + 1);
  }

  /** Stores a planned transfer, in place of the outcomes of earlier ones to the same place. */
  public static void begin(Transaction tx, VolumeTransfer transfer) {
    String operation = transfer.isMove() ? "moving a volume" : "restoring a volume";
    LevelRaise.require(tx, LEVEL, operation, operation + " is not possible yet");
    VolumeTransfers.of(tx, transfer.volume().scope(), transfer.volume().name()).stream()
        .filter(earlier ->
            earlier.phase() == Phase.ENDED
                && earlier.failure() != null
                && earlier.to().equals(transfer.to()))
        .forEach(earlier -> VolumeTransfers.forget(tx, earlier.id()));
    VolumeTransfers.put(tx, transfer);
  }
}
