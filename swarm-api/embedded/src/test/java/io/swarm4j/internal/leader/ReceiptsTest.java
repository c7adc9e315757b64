package io.swarm4j.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Manager leader =
      new Manager(
          time.newLoop("leader"),
          time.newChance(),
          MemoryLog.single(),
          EndpointGate.OPEN,
          List.of(new Receipts(5)));

  @BeforeEach
  void start() {
    leader.open();
    time.settle();
  }

  private void write(Consumer<Transaction> work) {
    leader.control().offer(work);
    time.settle();
  }

  private void receipt(String scope, String kind, String id) {
    write(tx -> tx.put(StoredRecord.of(scope, kind, id, Payload.of("hash"))));
  }

  private List<String> kept(String scope, String kind) {
    return leader.store().view().in(scope).records(kind).stream().map(StoredRecord::name).toList();
  }

  @Test
  void aRequestIdIsKeptForADayAndThatOfASingleWriteForMinutes() {
    receipt("", Receipts.OF_REQUESTS, "old");
    receipt("", Receipts.OF_WRITES, "write");
    time.advance(Duration.ofMinutes(5));
    receipt("", Receipts.OF_REQUESTS, "new");
    assertThat(kept("", Receipts.OF_WRITES)).isEmpty();

    time.advance(Duration.ofHours(24).minusMinutes(5));
    assertThat(kept("", Receipts.OF_REQUESTS)).hasSize(2);
    time.advance(Duration.ofMinutes(2));
    assertThat(kept("", Receipts.OF_REQUESTS)).containsExactly("new");
  }

  private void delete(Transaction tx, String id) {
    tx.delete(RecordId.of("", Receipts.OF_WRITES, id));
  }

  private void receipts(String... ids) {
    List.of(ids).forEach(id -> receipt("", Receipts.OF_WRITES, id));
  }

  @Test
  void receiptsThatAnotherComponentHasDeletedNoLongerCountAgainstTheLimit() {
    receipts("a", "b", "c", "d", "e");
    write(tx -> List.of("d", "b").forEach(id -> delete(tx, id)));

    receipts("f", "g");
    assertThat(kept("", Receipts.OF_WRITES)).containsExactlyInAnyOrder("a", "c", "e", "f", "g");

    receipts("h", "i");
    assertThat(kept("", Receipts.OF_WRITES)).containsExactlyInAnyOrder("e", "f", "g", "h", "i");
  }

  @Test
  void anIdThatIsDeletedAndUsedAgainInOneTransactionCountsAsTheNewest() {
    receipts("a", "b", "c", "d", "e");
    write(tx -> {
      delete(tx, "a");
      tx.put(StoredRecord.of("", Receipts.OF_WRITES, "a", Payload.of("other")));
    });

    receipts("f");

    assertThat(kept("", Receipts.OF_WRITES)).containsExactlyInAnyOrder("a", "c", "d", "e", "f");
  }

  @Test
  void anEvictedIdThatIsUsedAgainCountsAsTheNewest() {
    receipts("a", "b", "c", "d", "e", "f", "a", "g");

    assertThat(kept("", Receipts.OF_WRITES)).containsExactlyInAnyOrder("a", "d", "e", "f", "g");
  }

  @Test
  void aNewLeaderEvictsTheReceiptsOfItsPredecessorFromOldestToNewest() {
    receipts("a", "b", "c", "d", "e");
    Manager next =
        new Manager(
            time.newLoop("next"),
            time.newChance(),
            MemoryLog.startingAt(leader.store().view()),
            EndpointGate.OPEN,
            List.of(new Receipts(2)));

    next.open();
    time.settle();

    assertThat(next.store().view().records(Receipts.OF_WRITES))
        .extracting(StoredRecord::name)
        .containsExactlyInAnyOrder("d", "e");
  }

  @Test
  void aBusyScopeLosesItsOwnOldestReceiptsAndNoneOfAnother() {
    write(tx -> ScopesApi.apply(tx, "busy", ScopeQuota.NONE, new ScopeId(1, 1)));
    receipt("", Receipts.OF_WRITES, "quiet");

    for (int i = 0; i < 10; i++) {
      receipt("busy", Receipts.OF_WRITES, "r" + i);
    }

    assertThat(kept("", Receipts.OF_WRITES)).containsExactly("quiet");
    assertThat(kept("busy", Receipts.OF_WRITES)).containsExactlyInAnyOrder("r6", "r7", "r8", "r9");
  }

  @Test
  void noRequestIdIsEvicted() {
    for (int i = 0; i < 20; i++) {
      receipt("", Receipts.OF_REQUESTS, "id" + i);
      receipts("write" + i);
    }

    assertThat(kept("", Receipts.OF_REQUESTS)).hasSize(20);
    assertThat(kept("", Receipts.OF_WRITES)).containsExactly("write19");
  }
}
