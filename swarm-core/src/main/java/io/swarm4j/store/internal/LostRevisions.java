package io.swarm4j.store.internal;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The revisions that restores and recoveries have skipped. The swarm may have lost changes in them.
 *
 * @param gaps the skipped ranges, oldest first
 * @param unconfirmed whether an operator has yet to confirm the latest restore
 * @param unreported the nodes that may still run a task of which the restored state knows nothing.
 *     The list outlasts the confirmation, and may contain removed nodes
 */
public record LostRevisions(List<Gap> gaps, boolean unconfirmed, List<NodeId> unreported) {

  private static final RecordKind<LostRevisions> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "lost-revisions", RecordFormat.encoded(LostRevisions.class));
  private static final String KEY = "all";
  static final RecordId ID = RECORDS.id(KEY);
  private static final LostRevisions NONE = new LostRevisions(List.of(), false, List.of());

  public LostRevisions {
    unreported = unreported == null ? List.of() : List.copyOf(unreported);
  }

  /**
   * The revisions between the last one that was restored and the one at which the swarm continued.
   */
  public record Gap(long restored, long continued) {}

  /** Checks whether a change concerns the lost revisions. */
  public static boolean concern(Change change) {
    return ID.equals(change.id());
  }

  /** Reads the lost revisions from the state of the whole swarm. */
  public static LostRevisions of(State state) {
    StoredRecord record = state.record(ID);
    return record == null ? NONE : RECORDS.read(record);
  }

  /** Returns the record for a restored state that continues at the given revision. */
  static StoredRecord after(View restored, long revision, Instant now) {
    List<Gap> gaps = new ArrayList<>(of(restored).gaps());
    gaps.add(new Gap(restored.revision(), revision));
    List<NodeId> nodes = restored.nodes().stream().map(Node::id).toList();
    return new LostRevisions(gaps, true, nodes).record(new Meta(revision, now, now));
  }

  /** Records that an operator has confirmed the latest restore. */
  public static void confirm(Transaction tx) {
    LostRevisions lost = of(tx);
    new LostRevisions(lost.gaps, false, lost.unreported).storeIn(tx);
  }

  /** Records that the leader knows all tasks that may write to storage on a node. */
  public static void reported(Transaction tx, NodeId node) {
    LostRevisions lost = of(tx);
    if (lost.unreported.contains(node)) {
      List<NodeId> rest =
          lost.unreported.stream().filter(id -> !id.equals(node) && tx.node(id) != null).toList();
      new LostRevisions(lost.gaps, lost.unconfirmed, rest).storeIn(tx);
    }
  }

  private void storeIn(Transaction tx) {
    tx.put(record(Objects.requireNonNull(tx.record(ID)).meta()));
  }

  private StoredRecord record(Meta meta) {
    return RECORDS.record(KEY, this).withMeta(meta);
  }
}
