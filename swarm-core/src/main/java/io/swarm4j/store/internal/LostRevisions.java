package io.swarm4j.store.internal;

import io.swarm4j.model.Meta;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The revisions that restores and recoveries have skipped. A node that shows such a revision knows
 * of changes that the swarm has lost.
 *
 * @param gaps the skipped ranges, oldest first
 * @param awaitsNodes whether some node has neither registered nor timed out since the latest
 *     restore
 */
public record LostRevisions(List<Gap> gaps, boolean awaitsNodes) {

  private static final RecordKind<LostRevisions> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "lost-revisions", RecordFormat.encoded(LostRevisions.class));
  private static final String KEY = "all";
  static final RecordId ID = RECORDS.id(KEY);
  private static final LostRevisions NONE = new LostRevisions(List.of(), false);

  /**
   * The revisions between the last one that was restored and the one at which the swarm continued.
   */
  public record Gap(long restored, long continued) {
    public boolean contains(long revision) {
      return restored < revision && revision < continued;
    }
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
    return new LostRevisions(gaps, true).record(new Meta(revision, now, now));
  }

  /** Records that every node has registered or timed out. */
  public static void stopAwaitingNodes(Transaction tx) {
    tx.put(
        new LostRevisions(of(tx).gaps(), false)
            .record(Objects.requireNonNull(tx.record(ID)).meta()));
  }

  private StoredRecord record(Meta meta) {
    return RECORDS.record(KEY, this).withMeta(meta);
  }
}
