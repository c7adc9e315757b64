package io.swarm4j.volume.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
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
 * Tracks the volumes that nodes hold although the swarm has no record of them on those nodes, and
 * makes a machine that has joined again the home of its volumes.
 *
 * <p>A machine that joins with an empty data directory gets a new node id, while its engine still
 * has the volumes. It takes over a recorded volume only if all of the following hold, because the
 * wrong data is worse than a task that waits:
 *
 * <ul>
 *   <li>It reports a volume of that name in that scope, which none of its own tasks has created.
 *   <li>It has the host name of the recorded home. Other nodes may hold volumes of the same name,
 *       with the data of other slots or with outdated data.
 *   <li>It joined after the volume was recorded, and no other such node has reported the volume.
 *   <li>The recorded home was removed, or it is down and has no task that uses the volume.
 * </ul>
 *
 * <p>The last condition may come true long after the report, so each node's list is stored as a
 * reserved record of the default scope. Nothing here deletes data. All states must be whole.
 */
public final class UnrecordedVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(UnrecordedVolumes.class);
  private static final String KIND = StoredRecord.RESERVED + "unrecorded-volumes";

  /**
   * An engine may have any number of volumes that have nothing to do with the swarm. Only this many
   * are stored, beside those whose name the swarm knows from another node.
   */
  private static final int MAX_UNKNOWN = 100;

  private UnrecordedVolumes() {}

  /**
   * Stores what a node has reported, and moves the volumes to it that it held under its former id.
   */
  public static void report(Transaction tx, NodeId id, List<Held> held) {
    Node node = tx.node(id);
    if (node == null || !VolumeCatalog.isStored(tx)) {
      return;
    }
    Set<Held> before = of(tx, id);
    Set<Held> unrecorded = new LinkedHashSet<>();
    for (Held volume : held) {
      String scope = scopeName(tx, volume);
      // A task may use the volume already, while its former home is not down yet.
      if (scope != null
          && volume.name().indexOf('\n') < 0
          && (!isRecorded(tx, scope, volume.name(), id)
              || (before.contains(volume)
                  && tx.volumes().stream()
                      .anyMatch(
                          former ->
                              key(tx, former).equals(volume) && isSuccessor(tx, node, former))))) {
        unrecorded.add(volume);
      }
    }
    store(tx, id, bounded(tx, unrecorded));
    adopt(tx, node.hostname());
  }

  private static Set<Held> bounded(State state, Set<Held> unrecorded) {
    if (unrecorded.size() > MAX_UNKNOWN) {
      Set<Held> known =
          state.volumes().stream().map(volume -> key(state, volume)).collect(Collectors.toSet());
      unrecorded.stream()
          .filter(volume -> !known.contains(volume))
          .sorted(Comparator.comparing(volume -> volume.scope() == null))
          .skip(MAX_UNKNOWN)
          .toList()
          .forEach(unrecorded::remove);
    }
    return unrecorded;
  }

  /** Moves the volumes of former nodes with a host name to the node that now has that name. */
  public static void adopt(Transaction tx, String hostname) {
    List<Node> holders = holders(tx).filter(node -> node.hostname().equals(hostname)).toList();
    if (holders.isEmpty()) {
      return;
    }
    for (Volume volume : tx.volumes()) {
      Held key = key(tx, volume);
      List<Node> successors =
          holders.stream()
              .filter(node -> isSuccessor(tx, node, volume) && of(tx, node.id()).contains(key))
              .toList();
      if (successors.size() == 1 && isAbandoned(tx, volume)) {
        Node node = successors.get(0);
        VolumeClaims.moveHome(tx, volume, node);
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

  /** Does the same for all host names, and forgets the lists of nodes that were removed. */
  public static void adoptAll(Transaction tx) {
    tx.records(KIND).stream()
        .filter(record -> tx.node(NodeId.parse(record.name())) == null)
        .toList()
        .forEach(record -> tx.delete(record.id()));
    holders(tx).map(Node::hostname).distinct().toList().forEach(hostname -> adopt(tx, hostname));
  }

  /** Forgets the list of a removed node, and hands its volumes to its successor if there is one. */
  public static void nodeRemoved(Transaction tx, Node node) {
    store(tx, node.id(), Set.of());
    adopt(tx, node.hostname());
  }

  /**
   * A volume with the node's id in its name has another name under the new id, so it cannot move.
   */
  private static boolean isSuccessor(State state, Node node, Volume volume) {
    Node home = state.node(volume.home());
    return !node.id().equals(volume.home())
        && node.hostname().equals(home == null ? volume.hostname() : home.hostname())
        && !node.meta().createdAt().isBefore(volume.meta().createdAt())
        && !volume.name().contains(volume.home().toString());
  }

  private static boolean isAbandoned(State state, Volume volume) {
    Node home = state.node(volume.home());
    return home == null
        || (home.status().state() == Node.NodeState.DOWN
            && VolumeCatalog.users(state, volume).isEmpty());
  }

  /** Returns a node that takes tasks and holds one of the named volumes unrecorded, or null. */
  static @Nullable NodeId holder(State state, String scope, List<String> names) {
    ScopeId scopeId = scopeId(state, scope);
    return holders(state)
        .filter(Node::isSchedulable)
        .map(Node::id)
        .filter(
            node ->
                names.stream()
                    .anyMatch(
                        name ->
                            of(state, node).contains(new Held(scopeId, name))
                                && !isRecorded(state, scope, name, node)))
        .sorted()
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns a sentence for each unrecorded volume that has the name of a volume whose data a
   * service requires. Such a volume may hold data that the service no longer sees.
   */
  public static List<String> findings(State state) {
    Map<Held, Volume> required = new HashMap<>();
    for (Volume volume : state.volumes()) {
      if (volume.claims().stream().anyMatch(claim -> isRequired(state, volume, claim))) {
        required.putIfAbsent(key(state, volume), volume);
      }
    }
    List<String> found = new ArrayList<>();
    for (Node node : holders(state).toList()) {
      for (Held held : of(state, node.id())) {
        Volume volume = required.get(held);
        if (volume != null && !isRecorded(state, volume.scope(), volume.name(), node.id())) {
          found.add(
              "node "
                  + node.hostname()
                  + " holds a copy of volume "
                  + qualifiedName(volume)
                  + " that no slot uses, because the swarm has recorded that volume on node "
                  + volume.hostname()
                  + "; the copy is kept, so save the data that you need and remove it with docker volume rm on that node's engine");
        }
      }
    }
    return found.stream().sorted().toList();
  }

  private static boolean isRequired(State state, Volume volume, Volume.Claim claim) {
    Service service = state.in(volume.scope()).serviceNamed(claim.service());
    return service != null && VolumeHomes.isRequired(state, service.id(), service.spec());
  }

  private static String qualifiedName(Volume volume) {
    return (volume.scope().isEmpty() ? "" : volume.scope() + "/") + volume.name();
  }

  private static boolean isRecorded(State state, String scope, String name, NodeId node) {
    return state.volume(VolumeId.of(scope, name, node)) != null;
  }

  private static Held key(State state, Volume volume) {
    return new Held(scopeId(state, volume.scope()), volume.name());
  }

  private static @Nullable ScopeId scopeId(State state, String name) {
    Scope scope = name.isEmpty() ? null : state.scopeNamed(name);
    return scope == null ? null : scope.id();
  }

  /** Returns null for a volume of a scope that no longer exists. */
  private static @Nullable String scopeName(State state, Held volume) {
    ScopeId id = volume.scope();
    if (id == null) {
      return Scope.DEFAULT;
    }
    Scope scope = state.scope(id);
    return scope == null ? null : scope.name();
  }

  private static Stream<Node> holders(State state) {
    return state.records(KIND).stream()
        .flatMap(record -> Stream.ofNullable(state.node(NodeId.parse(record.name()))));
  }

  /** Reads a node's list, which has a line {@code <scope id>/<name>} for each volume. */
  private static Set<Held> of(State state, NodeId node) {
    StoredRecord record = state.record(RecordId.of(Scope.DEFAULT, KIND, node.toString()));
    Set<Held> volumes = new LinkedHashSet<>();
    if (record != null) {
      for (String line : new String(record.value().bytes(), UTF_8).split("\n", -1)) {
        String[] parts = line.split("/", 2);
        volumes.add(new Held(parts[0].isEmpty() ? null : ScopeId.parse(parts[0]), parts[1]));
      }
    }
    return volumes;
  }

  private static void store(Transaction tx, NodeId node, Set<Held> volumes) {
    if (volumes.equals(of(tx, node))) {
      return;
    }
    String text =
        volumes.stream()
            .map(volume -> Objects.toString(volume.scope(), "") + "/" + volume.name())
            .collect(Collectors.joining("\n"));
    StoredRecord record = StoredRecord.of(Scope.DEFAULT, KIND, node.toString(), Payload.of(text));
    StoredRecord present = tx.record(record.id());
    if (volumes.isEmpty()) {
      tx.delete(record.id());
    } else {
      tx.put(present == null ? record : record.withMeta(present.meta()));
    }
  }
}
