package io.swarm4j.store.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that a transaction for a replicated log tracks the size of its log entry. */
class BoundedEntryTest {

  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private final StoreTransaction tx = StoreTransaction.bounded(View.EMPTY, NOW, 200);

  private static Service service(int id, int bytes) {
    return Service.create(
        new ServiceId(1, id),
        ServiceSpec.of("s" + id, "app").withLabels(Map.of("notes", "x".repeat(bytes))));
  }

  @Test
  void objectAboveTheSizeLimitIsRefusedAndOneAtTheLimitCanBeRemoved() {
    int some = 4 << 20;
    long stored = EntrySize.of(new StoreTransaction(View.EMPTY, NOW, 200).put(service(1, some)));
    int most = (int) (EntrySize.MAX_BYTES - (stored - some));

    assertThatThrownBy(() -> tx.put(service(1, most + 1)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("at most " + EntrySize.MAX_BYTES);
    assertThat(tx.size()).isZero();

    Service largest = tx.put(service(1, most));
    StoreTransaction next = StoreTransaction.bounded(tx.result(), NOW, 200);
    assertThat(next.put(largest.withRemoved(NOW)).isRemoved()).isTrue();
  }

  @Test
  void entrySizeCountsEachObjectOnceAndExcludesRolledBackWrites() {
    Service first = tx.put(service(1, 1 << 20));
    tx.put(first.withRemoved(NOW));
    assertThat(tx.isFull()).isFalse();

    StoreTransaction.Savepoint before = tx.savepoint();
    tx.put(service(2, 1 << 20));
    assertThat(tx.isFull()).isTrue();

    tx.rollback(before);
    assertThat(tx.isFull()).isFalse();
  }
}
