package io.swarm4j.volume.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Node;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether a node joined the swarm after a volume with the node's host name was recorded.
 *
 * <p>Objects have a creation time but no creation revision, and the swarm's clock can be set back.
 * When the later of the two objects is created, this class therefore compares the timestamps with
 * the real order. If they are misleading, it lists the volume in an internal record of the node.
 */
public final class JoinOrder {
  private static final String KIND = StoredRecord.RESERVED + "misdated-volumes";
  private static final int LEVEL = 7;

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
    if (node.hostname().equals(volume.hostname())
        && !node.id().equals(volume.home())
        && tx.cluster().featureLevel() >= LEVEL) {
      Set<String> volumes = misdated(tx, node);
      String id = volume.id().toString();
      if (seemsLater(node, volume) == joinedAfter ? volumes.remove(id) : volumes.add(id)) {
        store(tx, node, volumes);
      }
    }
  }

  private static @Nullable StoredRecord recordOf(State state, Node node) {
    return state.record(RecordId.of(Scope.DEFAULT, KIND, node.id().toString()));
  }

  private static Set<String> misdated(State state, Node node) {
    StoredRecord record = recordOf(state, node);
    return new TreeSet<>(
        record == null ? List.of() : new String(record.value().bytes(), UTF_8).lines().toList());
  }

  private static void store(Transaction tx, Node node, Set<String> volumes) {
    StoredRecord present = recordOf(tx, node);
    if (!volumes.isEmpty()) {
      StoredRecord record =
          StoredRecord.of(
              Scope.DEFAULT, KIND, node.id().toString(), Payload.of(String.join("\n", volumes)));
      tx.put(present == null ? record : record.withMeta(present.meta()));
    } else if (present != null) {
      tx.delete(present.id());
    }
  }
}
