package io.swarm4j.volume.internal;

import static io.swarm4j.store.internal.Epochs.DELETIONS;

import io.swarm4j.agent.Volumes;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the volume data that nodes have yet to delete. Each pending deletion is a {@link
 * StoredRecord} in the default scope, of a kind that is reserved for the swarm's own use. All
 * methods must be given the state of the whole swarm, not the part that one tenant can see.
 */
public final class PendingDeletions {

  private PendingDeletions() {}

  /**
   * Records that a node must delete the data of a volume. No deletion is recorded if the node has
   * left the swarm.
   *
   * @param volume the name of the volume, or an empty string for all volumes of the scope
   */
  public static void add(Transaction tx, NodeId node, String scope, String volume) {

    if (tx.node(node) != null) {
      String name = name(tx, scope, volume);
      tx.put(DELETIONS.with(node).record(name, name));
    }
  }

  /** Returns the records of the deletions that the given node has yet to perform. */
  public static List<StoredRecord> of(State state, NodeId node) {
    return DELETIONS.with(node).all(state);
  }

  /**
   * Returns the node that must delete a volume's data. Each pending deletion is kept in the store
   * as a record. Returns null if the given record is of another kind.
   */
  public static @Nullable NodeId node(StoredRecord record) {
    return DELETIONS.includes(record) ? NodeId.parse(DELETIONS.suffixOf(record)) : null;
  }

  /** Returns the id of the scope whose data is to be deleted, or null for the default scope. */
  public static @Nullable ScopeId scope(StoredRecord deletion) {
    String id = deletion.name().substring(0, deletion.name().indexOf('/'));
    return id.isEmpty() ? null : ScopeId.parse(id);
  }

  /**
   * Returns the name of the volume to delete, or an empty string if all volumes of the scope are to
   * be deleted.
   */
  public static String volume(StoredRecord deletion) {
    return deletion.name().substring(deletion.name().indexOf('/') + 1);
  }

  /**
   * Returns whether a newly assigned task must wait for a volume deletion on its node. That is the
   * case if the task mounts a volume whose name belonged to a removed volume, and the node has not
   * deleted that volume's data yet.
   */
  public static boolean blocks(State state, Task task) {
    if (task.state() != TaskState.ASSIGNED
        || !task.isDesiredAlive()
        || !DataPolicies.hasLocalData(state.specOf(task))) {
      return false;
    }
    return VolumeCatalog.names(state, task).stream()
        .anyMatch(volume -> isPending(state, task.nodeId(), task.scope(), volume));
  }

  static boolean isPending(State state, @Nullable NodeId node, String scope, String volume) {
    return DELETIONS.with(String.valueOf(node)).find(state, name(state, scope, volume)) != null;
  }

  /**
   * Remembers the names of the volumes that a node must delete and does not list. Their disk may be
   * missing, and return with the files after the deletion.
   */
  static void listed(Transaction tx, NodeId node, List<Volumes.Held> held) {
    for (StoredRecord deletion : of(tx, node)) {
      if (!held.contains(new Volumes.Held(scope(deletion), volume(deletion)))) {
        markAsFormer(tx, deletion);
      }
    }
  }

  private static void markAsFormer(Transaction tx, StoredRecord deletion) {
    String scope = HeldVolumes.scopeName(tx, new Volumes.Held(scope(deletion), volume(deletion)));
    if (scope != null) {
      VolumeMarks.setFormerCopies(tx, scope, volume(deletion));
    }
  }

  /** Drops the deletions of a removed node. Its machine may join again with those volumes. */
  public static void nodeRemoved(Transaction tx, NodeId node) {
    for (StoredRecord deletion : of(tx, node)) {
      markAsFormer(tx, deletion);
      tx.delete(deletion.id());
    }
  }

  private static String name(State state, String scope, String volume) {
    return Objects.toString(HeldVolumes.scopeId(state, scope), "") + "/" + volume;
  }
}
