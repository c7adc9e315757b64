package io.swarm4j.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.admission.RecordLimits;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how the leader's work for one transaction grows with the number of records and receipts.
 * The test counts allocated bytes, which do not depend on the load of the machine.
 */
class TransactionCostTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int MEASURED = 500;

  @ParameterizedTest
  @ValueSource(strings = {"", "acme"})
  void tenTimesTheRecordsAndReceiptsLessThanDoubleTheAllocation(String scope) {
    long withFew = allocatedBytes(scope, 2_000);
    long withMany = allocatedBytes(scope, 20_000);

    assertThat(withMany).isLessThan(2 * withFew);
  }

  /** Measures transactions that each update a record and add a receipt. */
  private static long allocatedBytes(String scope, int stored) {
    VirtualTime time = new VirtualTime(1);
    Manager leader =
        new Manager(
            time.newLoop("leader"),
            time.newChance(),
            MemoryLog.single(),
            EndpointGate.OPEN,
            List.of(new Receipts(stored)));
    leader.open();
    time.settle();
    Consumer<Consumer<Transaction>> commit =
        work -> {
          leader.control().offer(work);
          time.settle();
        };
    commit.accept(tx -> ScopesApi.apply(tx, "acme", ScopeQuota.NONE, new ScopeId(1, 1)));
    commit.accept(tx -> {
      for (int i = 0; i < stored; i++) {
        transact(tx, scope, i, "filled" + i);
      }
    });

    long before = THREADS.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < MEASURED; i++) {
      int key = i;
      commit.accept(tx -> transact(tx, scope, key, "measured" + key));
    }
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

    assertThat(leader.store().view().in(scope).records(Receipts.OF_REQUESTS))
        .hasSize(stored + MEASURED)
        .filteredOn(receipt -> receipt.name().startsWith("measured"))
        .hasSize(MEASURED);
    return allocated;
  }

  private static void transact(Transaction tx, String scope, int key, String request) {
    StoredRecord record = StoredRecord.of(scope, "order", "o" + key, Payload.of(request));
    RecordLimits.check(tx, record);
    tx.put(record);
    tx.put(StoredRecord.of(scope, Receipts.OF_REQUESTS, request, Payload.of("hash")));
  }
}
