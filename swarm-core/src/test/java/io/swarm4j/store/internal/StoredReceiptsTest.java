package io.swarm4j.store.internal;

import static io.swarm4j.store.internal.ReceiptKinds.OF_REQUESTS;
import static io.swarm4j.store.internal.ReceiptKinds.OF_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The store keeps receipts apart from other records, but readers of a state see no difference. */
class StoredReceiptsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000);

  private final StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, Integer.MAX_VALUE);
  private final List<StoredRecord> records = new ArrayList<>();

  StoredReceiptsTest() {
    tx.put(new Scope(new ScopeId(1, 1), Meta.NEW, "acme", ScopeQuota.NONE, 1, null));
    for (String scope : List.of(Scope.DEFAULT, "acme")) {
      for (String kind : List.of(OF_REQUESTS, OF_WRITES, "order")) {
        records.add(tx.put(StoredRecord.of(scope, kind, "one", Payload.of(kind))));
      }
    }
  }

  @Test
  void everyQueryFindsReceiptsLikeOtherRecordsAlsoAfterASnapshot() {
    View written = tx.result();

    for (View view : List.of(written, View.of(written.revision(), written.objects()))) {
      assertThat(view.objects()).containsOnlyOnceElementsOf(records);
      for (StoredRecord record : records) {
        View own = view.in(record.scope());
        View other = view.in(record.scope().isEmpty() ? "acme" : Scope.DEFAULT);
        assertThat(view.object(record.id())).isEqualTo(record);
        assertThat(own.record(record.id())).isEqualTo(record);
        assertThat(own.records(record.kind())).containsExactly(record);
        assertThat(own.objects()).containsOnlyOnce(record);
        assertThat(own.recordCount()).isOne();
        assertThat(other.record(record.id())).isNull();
        assertThat(other.objects()).doesNotContain(record);
      }
    }
  }

  @Test
  void aDeletedReceiptIsGoneFromEveryQuery() {
    records.forEach(record -> tx.delete(record.id()));

    for (StoredRecord record : records) {
      assertThat(tx.record(record.id())).isNull();
      assertThat(tx.in(record.scope()).records(record.kind())).isEmpty();
    }
    assertThat(tx.result().objects()).noneMatch(StoredRecord.class::isInstance);
  }

  @Test
  void aWatcherFindsReceiptsAmongTheChangesButNotInTheRetainedStates() {
    List<Commit> seen = new ArrayList<>();
    try (CommitRing feed = new CommitRing()) {
      feed.follow(
          0,
          Runnable::run,
          new ChangeFeed.Listener() {
            @Override
            public void changed(Commit commit, List<Change> changes) {
              seen.add(commit);
            }

            @Override
            public void lost(long revision) {
              throw new AssertionError("the watcher lost the changes after " + revision);
            }
          });
      feed.publish(new Commit(1, NOW, List.of(), tx.netChanges(), View.EMPTY, tx.result()));
    }

    assertThat(seen).hasSize(1);
    assertThat(seen.get(0).changes()).extracting(Change::after).containsAll(records);
    for (StoredRecord record : records) {
      assertThat(seen.get(0).after().in(record.scope()).records(record.kind()))
          .isEqualTo(record.isReserved() ? List.of() : List.of(record));
    }
  }

  @Test
  void aFollowerStoresTheRecordsOfTheLeaderWhateverTheirMetadata() {
    View first = tx.toEntry(1, tx.netChanges()).appliedTo(View.EMPTY);
    assertThat(first.objects()).containsAll(records);

    StoreTransaction next = new StoreTransaction(first, NOW.plusSeconds(1), Integer.MAX_VALUE);
    StoredRecord owner = records.get(2);
    Meta owned = Meta.NEW.ownedBy(owner.id());
    List<StoredRecord> written =
        List.of(
            next.put(StoredRecord.of("acme", "order", "one", Payload.of("updated"))),
            next.put(StoredRecord.of("acme", "order", "two", Payload.of("created"))),
            next.put(StoredRecord.of("", "line", "one", Payload.of("owned")).withMeta(owned)));

    assertThat(next.toEntry(1, next.netChanges()).appliedTo(first).objects()).containsAll(written);
  }
}
