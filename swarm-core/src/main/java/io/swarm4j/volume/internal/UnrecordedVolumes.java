package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the <em>unrecorded</em> volumes, which a node reports although the swarm has no record of
 * them on that node. A first placement finds such a volume, and so does a machine that has rejoined
 * the swarm under a new node id.
 *
 * <p>A machine that joins with an empty data directory gets a new node id, while its container
 * engine still has the volumes. Starting a task with the wrong data is worse than letting it wait.
 * The new node therefore takes over a volume from its former node only if all of these conditions
 * hold:
 *
 * <ul>
 *   <li>The new node reports a volume with the same name and scope, which none of its own tasks has
 *       created.
 *   <li>The new node has the same host name as the former node. Other nodes may have volumes with
 *       the same name that contain outdated data or the data of other slots.
 *   <li>The new node joined after the volume was recorded, and it is the only node that meets these
 *       conditions.
 *   <li>The former node was removed, or it is down and has no task that uses the volume.
 * </ul>
 *
 * <p>The last condition may become true long after the node's report. Each node's unrecorded
 * volumes are therefore stored in an internal record in the default scope.
 *
 * <p>This class never deletes volume data. Its methods require the state of the whole swarm, not a
 * tenant's view of it.
 */
public final class UnrecordedVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(UnrecordedVolumes.class);
  private static final RecordKind<List<Held>> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "unrecorded-volumes",
          RecordFormat.fields(
              "\n",
              volumes -> volumes.stream().map(UnrecordedVolumes::field).toList(),
              (_, fields) -> fields.stream().map(UnrecordedVolumes::parse).toList()));

  /**
   * The maximum number of volumes with unknown names that are stored for one node. A container
   * engine may have any number of volumes that are unrelated to the swarm. Volumes whose names the
   * swarm has recorded on another node do not count against this limit.
   */
  private static final int MAX_UNKNOWN = 1_000;

  private UnrecordedVolumes() {}

  /**
   * Processes the list of volumes that a node has reported. Stores the volumes that the swarm has
   * not recorded on that node, and transfers to the node any volumes that the same machine had
   * under a former node id.
   */
  public static void report(Transaction tx, NodeId id, List<Held> held) {
    Node node = tx.node(id);
    if (node == null) {
      return;
    }
    PendingDeletions.listed(tx, id, held);
    Set<Held> before = of(tx, id);
    Set<Held> unrecorded = new LinkedHashSet<>();
    Set<Held> prepared = held.isEmpty() ? Set.of() : ofPreparedTasks(tx, id);
    for (Held volume : held) {
      String scope = HeldVolumes.scopeName(tx, volume);
      if (scope == null
          || volume.name().indexOf('\n') >= 0
          || PendingDeletions.isPending(tx, id, scope, volume.name())) {
        continue;
      }
      // A recorded volume stays in the list while its transfer from the machine's former node id is
      // pending, because a task may use it here before the former node is marked as down.
      boolean isListed =
          isRecorded(tx, scope, volume.name(), id)
              ? before.contains(volume)
                  && VolumeIndex.named(tx, scope, volume.name()).stream()
                      .anyMatch(former -> isSuccessor(tx, node, former))
              : before.contains(volume) || !prepared.contains(volume);
      if (isListed) {
        unrecorded.add(volume);
      }
    }
    store(tx, id, bounded(tx, unrecorded));
    adopt(tx, node.hostname());
  }

  /**
   * Returns the volumes that tasks may have created, still empty, before they were told to start.
   * There are none after a restore, because such a task may have started since the backup.
   */
  private static Set<Held> ofPreparedTasks(State state, NodeId node) {
    LostRevisions lost = LostRevisions.of(state);
    if (lost.unconfirmed() || lost.unreported().contains(node)) {
      return Set.of();
    }
    return state.tasksOn(node).stream()
        .filter(task ->
            task.desiredState() == TaskState.READY && !task.state().isBefore(TaskState.ASSIGNED))
        .flatMap(task ->
            VolumeCatalog.names(state, task).stream()
                .map(name -> new Held(HeldVolumes.scopeId(state, task.scope()), name)))
        .collect(Collectors.toSet());
  }

  /**
   * Adds the volume of a record to the list of its node or removes it, until the node reports
   * again.
   */
  static void set(Transaction tx, Volume copy, boolean listed) {
    Set<Held> volumes = of(tx, copy.home());
    Held key = HeldVolumes.key(tx, copy);
    if (tx.node(copy.home()) != null
        && !EngineVolumeNames.isFolder(copy.name())
        && (listed ? volumes.add(key) : volumes.remove(key))) {
      store(tx, copy.home(), volumes);
    }
  }

  /** Removes a volume that is being deleted from the lists of all nodes that see it. */
  static void deleted(Transaction tx, Volume copy) {
    for (Volume other : listing(tx).copiesOf(copy.scope(), copy.name())) {
      if (Sites.shareAll(tx, other.home(), copy.home())) {
        set(tx, other, false);
      } else {
        VolumeMarks.setFormerCopies(tx, copy.scope(), copy.name());
      }
    }
  }

  /** Checks whether a change concerns the list of a node. */
  static boolean concern(Change change) {
    return RECORDS.includes(change.latest());
  }

  static Listing listing(State state) {
    return new Listing(state);
  }

  /** The unrecorded volumes of one state. The lists are decoded at the first query. */
  static final class Listing {
    private final State state;
    private @Nullable Map<Held, List<Node>> holders;

    private Listing(State state) {
      this.state = state;
    }

    /** Returns a record that is not stored for each unrecorded copy of a volume. */
    List<Volume> copiesOf(String scope, String name) {
      Map<Held, List<Node>> known = holders == null ? read() : holders;
      holders = known;
      return known
          .getOrDefault(new Held(HeldVolumes.scopeId(state, scope), name), List.of())
          .stream()
          .filter(node -> !isRecorded(state, scope, name, node.id()))
          .map(node -> VolumeClaims.on(state, scope, name, node))
          .toList();
    }

    /** Returns the unrecorded copies of each volume that has any. */
    List<List<Volume>> all() {
      return read().keySet().stream()
          .flatMap(held ->
              Stream.ofNullable(HeldVolumes.scopeName(state, held))
                  .map(scope -> copiesOf(scope, held.name())))
          .filter(copies -> !copies.isEmpty())
          .toList();
    }

    private Map<Held, List<Node>> read() {
      Map<Held, List<Node>> all = new HashMap<>();
      holders(state)
          .forEach(node ->
              of(state, node.id())
                  .forEach(held -> all.computeIfAbsent(held, _ -> new ArrayList<>()).add(node)));
      return all;
    }
  }

  private static Set<Held> bounded(State state, Set<Held> unrecorded) {
    if (unrecorded.size() > MAX_UNKNOWN) {
      Set<Held> known =
          state.volumes().stream()
              .map(volume -> HeldVolumes.key(state, volume))
              .collect(Collectors.toSet());
      unrecorded.stream()
          .filter(volume -> !known.contains(volume))
          .sorted(Comparator.comparing(volume -> volume.scope() == null))
          .skip(MAX_UNKNOWN)
          .toList()
          .forEach(unrecorded::remove);
    }
    return unrecorded;
  }

  /**
   * Transfers volumes from removed or down nodes with the given host name to the newer node that
   * has the same host name and has reported those volumes.
   */
  public static void adopt(Transaction tx, String hostname) {
    List<Node> holders = holders(tx).filter(node -> node.hostname().equals(hostname)).toList();
    if (holders.isEmpty()) {
      return;
    }
    for (Volume volume : tx.volumes()) {
      Held key = HeldVolumes.key(tx, volume);
      List<Node> successors =
          holders.stream()
              .filter(node -> isSuccessor(tx, node, volume) && of(tx, node.id()).contains(key))
              .toList();
      if (successors.size() == 1 && isAbandoned(tx, volume) && !VolumeTransfers.holds(tx, volume)) {
        Node node = successors.getFirst();
        VolumeClaims.moveHome(tx, volume, node);
        VolumeCopies.setCreated(tx, VolumeClaims.on(tx, volume.scope(), volume.name(), node));
        Set<Held> rest = of(tx, node.id());
        rest.remove(key);
        store(tx, node.id(), rest);
        LOG.info(
            "Node {} has joined again, and is the home of volume {}.",
            hostname,
            qualifiedName(volume));
      }
    }
  }

  /**
   * Calls {@link #adopt} for the host name of every node that has unrecorded volumes. Also deletes
   * the stored volume lists of nodes that have been removed.
   */
  public static void adoptAll(Transaction tx) {
    RECORDS.all(tx).stream()
        .filter(record -> tx.node(NodeId.parse(record.name())) == null)
        .toList()
        .forEach(record -> tx.delete(record.id()));
    holders(tx).map(Node::hostname).distinct().toList().forEach(hostname -> adopt(tx, hostname));
  }

  /**
   * Deletes the stored volume list of a removed node. If the same machine has rejoined under a new
   * node id, the removed node's volumes are transferred to the new node.
   */
  public static void nodeRemoved(Transaction tx, Node node) {
    store(tx, node.id(), Set.of());
    adopt(tx, node.hostname());
  }

  /**
   * Checks whether {@code node} may be the volume's former machine under a new node id. The node
   * must have the same host name, and must have joined after the volume was recorded. Returns false
   * if the volume's name contains the former node id, because tasks on the new node would use a
   * different name.
   */
  private static boolean isSuccessor(State state, Node node, Volume volume) {
    Node home = state.node(volume.home());
    return !node.id().equals(volume.home())
        && node.hostname().equals(home == null ? volume.hostname() : home.hostname())
        && JoinOrder.joinedAfter(state, node, volume)
        && !volume.name().contains(volume.home().toString());
  }

  /**
   * Returns the nodes that have replaced a record's down or removed node under its host name, and
   * have no record of that volume. A second record on such a node would have the same {@linkplain
   * Volume#qualifiedName name}.
   */
  static List<Node> successors(State state, Volume copy) {
    return isAbandoned(state, copy)
        ? state.nodes().stream()
            .filter(node -> isSuccessor(state, node, copy))
            .filter(
                node -> VolumeClaims.on(state, copy.scope(), copy.name(), node).claims().isEmpty())
            .toList()
        : List.of();
  }

  private static boolean isAbandoned(State state, Volume volume) {
    Node home = state.node(volume.home());
    return home == null
        || (home.status().state() == Node.NodeState.DOWN
            && VolumeCatalog.users(state, volume).isEmpty());
  }

  static String qualifiedName(Volume volume) {
    return (volume.scope().isEmpty() ? "" : volume.scope() + "/") + volume.name();
  }

  private static boolean isRecorded(State state, String scope, String name, NodeId node) {
    return state.volume(VolumeId.of(scope, name, node)) != null;
  }

  private static Stream<Node> holders(State state) {
    return RECORDS.all(state).stream()
        .flatMap(record -> Stream.ofNullable(state.node(NodeId.parse(record.name()))));
  }

  private static Set<Held> of(State state, NodeId node) {
    return new LinkedHashSet<>(RECORDS.get(state, node, List.of()));
  }

  private static void store(Transaction tx, NodeId node, Set<Held> volumes) {
    if (volumes.equals(of(tx, node))) {
      return;
    }
    if (volumes.isEmpty()) {
      RECORDS.delete(tx, node);
    } else {
      RECORDS.put(tx, node, List.copyOf(volumes));
    }
  }

  private static String field(Held volume) {
    return Objects.toString(volume.scope(), "") + "/" + volume.name();
  }

  private static Held parse(String field) {
    String[] parts = field.split("/", 2);
    return new Held(parts[0].isEmpty() ? null : ScopeId.parse(parts[0]), parts[1]);
  }
}
