package io.swarm4j.volume.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.FeatureGate;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data that nodes still have to delete, as reserved records of the default scope. All states
 * here are whole.
 */
public final class PendingDeletions {
  private static final String KIND = StoredRecord.RESERVED + "deletion.";

  private PendingDeletions() {}

  /**
   * Orders a node to delete a volume, unless it has left the swarm.
   *
   * @param volume empty for all of the scope
   */
  public static void add(Transaction tx, NodeId node, String scope, String volume) {
    FeatureGate.finishUpgrade(tx); // older nodes would never confirm it
    if (tx.node(node) != null) {
      String name = name(idOf(tx, scope), volume);
      tx.put(StoredRecord.of(Scope.DEFAULT, KIND + node, name, Payload.of(name)));
    }
  }

  /** Those of a node. */
  public static List<StoredRecord> of(State state, NodeId node) {
    return state.records(KIND + node);
  }

  /** The node that a record is for; null if it is no deletion. */
  public static @Nullable NodeId node(StoredRecord record) {
    return record.kind().startsWith(KIND)
        ? NodeId.parse(record.kind().substring(KIND.length()))
        : null;
  }

  /** The scope that a deletion is for; null for the default scope. */
  public static @Nullable ScopeId scope(StoredRecord deletion) {
    String id = deletion.name().substring(0, deletion.name().indexOf('/'));
    return id.isEmpty() ? null : ScopeId.parse(id);
  }

  /** The volume that a deletion is for; empty for all of its scope. */
  public static String volume(StoredRecord deletion) {
    return deletion.name().substring(deletion.name().indexOf('/') + 1);
  }

  /** Whether a task that has not begun mounts a volume whose former data its node still has. */
  public static boolean blocks(State state, Task task) {
    if (task.state() != TaskState.ASSIGNED
        || !task.isDesiredAlive()
        || !VolumeHomes.isKept(state.specOf(task))) {
      return false;
    }
    ScopeId scope = idOf(state, task.scope());
    return VolumeCatalog.names(state, task).stream()
        .map(volume -> RecordId.of(Scope.DEFAULT, KIND + task.nodeId(), name(scope, volume)))
        .anyMatch(id -> state.record(id) != null);
  }

  private static @Nullable ScopeId idOf(State state, String name) {
    Scope scope = state.scopeNamed(name);
    return scope == null ? null : scope.id();
  }

  private static String name(@Nullable ScopeId scope, String volume) {
    return (scope == null ? "" : scope.toString()) + "/" + volume;
  }
}
