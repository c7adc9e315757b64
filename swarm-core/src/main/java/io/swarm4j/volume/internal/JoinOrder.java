package io.swarm4j.volume.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Knows whether a node joined the swarm after a volume with the node's host name was recorded.
 *
 * <p>Objects have a creation time but no creation revision, and the swarm's clock can be set back.
 * When the later of the two objects is created, this class therefore compares the timestamps with
 * the real order. If they are misleading, it lists the volume in an internal record of the node.
 */
public final class JoinOrder {
  private static final RecordKind<List<String>> MISDATED =
      RecordKind.of(StoredRecord.RESERVED + "misdated-volumes", RecordFormat.lines(line -> line));

  private JoinOrder() {}

  static boolean joinedAfter(State state, Node node, Volume volume) {
    return seemsLater(node, volume) != misdated(state, node).contains(volume.id().toString());
  }

  /** Keeps the records current when a node or a volume is created, or a node is removed. */
  public static void follow(Transaction tx, Change change) {
    if (change.before() == null && change.after() instanceof Node node) {
      tx.volumes().forEach(volume -> note(tx, node, volume, true));
    } else if (change.before() == null && change.after() instanceof Volume volume) {
      tx.nodes().forEach(node -> note(tx, node, volume, false));
    } else if (change.after() == null && change.before() instanceof Node node) {
      store(tx, node, Set.of());
    }
  }

  private static boolean seemsLater(Node node, Volume volume) {
    return !node.meta().createdAt().isBefore(volume.meta().createdAt());
  }

  private static void note(Transaction tx, Node node, Volume volume, boolean joinedAfter) {
    if (node.hostname().equals(volume.hostname()) && !node.id().equals(volume.home())) {
      Set<String> volumes = misdated(tx, node);
      String id = volume.id().toString();
      if (seemsLater(node, volume) == joinedAfter ? volumes.remove(id) : volumes.add(id)) {
        store(tx, node, volumes);
      }
    }
  }

  private static Set<String> misdated(State state, Node node) {
    return new TreeSet<>(MISDATED.get(state, node.id(), List.of()));
  }

  private static void store(Transaction tx, Node node, Set<String> volumes) {
    if (volumes.isEmpty()) {
      MISDATED.delete(tx, node.id());
    } else {
      MISDATED.put(tx, node.id(), List.copyOf(volumes));
    }
  }
}
