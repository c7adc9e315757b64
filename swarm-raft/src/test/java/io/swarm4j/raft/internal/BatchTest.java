package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.testing.FuzzTest;
import io.swarm4j.testing.Mutations;
import io.swarm4j.time.Chance;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

class BatchTest {

  @FuzzTest
  void whateverAnotherManagerProposesIsEntriesOrRefused() throws Exception {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
    tx.put(tx.cluster());
    Service web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
    List<LogEntry> entries =
        List.of(
            new LogEntry(1, 1, Instant.EPOCH, List.of(tx.cluster()), List.of()),
            new LogEntry(1, 2, Instant.EPOCH, List.of(web), List.of(), List.of(7L), List.of()),
            new LogEntry(1, 3, Instant.EPOCH, List.of(), List.of(web.id())));
    byte[] joined = Batch.join(entries.stream().map(Batch::encode).toList());
    assertThat(Batch.split(joined)).isEqualTo(entries);

    Chance chance = Chance.seeded(12);
    LongAdder refused = new LongAdder();
    Mutations.repeat(
        20_000,
        () -> {
          try {
            assertThat(Batch.split(Mutations.of(joined, chance))).isNotNull();
          } catch (CorruptDataException garbage) {
            refused.increment();
          }
        });
    assertThat(refused.sum()).isPositive();
  }
}
