package io.swarm4j.store.internal;

import static io.swarm4j.store.internal.ReceiptKinds.OF_REQUESTS;
import static io.swarm4j.store.internal.ReceiptKinds.OF_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReceiptTableTest {
  private static final Instant NOW = Instant.parse("2026-03-04T05:06:07.123456789Z");
  private static final StoredRecord USUAL = receipt("", OF_REQUESTS, "order-1");

  private static StoredRecord receipt(String scope, String kind, String name) {
    return StoredRecord.of(scope, kind, name, Payload.of("fingerprint"))
        .withMeta(new Meta(7, NOW, NOW, scope, null));
  }

  static List<StoredRecord> usualReceipts() {
    Instant beforeEpoch = Instant.ofEpochSecond(-5, 7);
    return List.of(
        USUAL,
        receipt("acme", OF_WRITES, "3f9a"),
        receipt("", OF_REQUESTS, "Bestellung-ä-注文-\uD83D\uDE00"),
        receipt("", OF_REQUESTS, "x".repeat(255)),
        StoredRecord.of("", OF_WRITES, "empty", new Payload(new byte[0])),
        USUAL.withMeta(new Meta(Long.MAX_VALUE, beforeEpoch, beforeEpoch)));
  }

  static List<StoredRecord> unusualReceipts() {
    return List.of(
        receipt("", OF_REQUESTS, "ä".repeat(255)),
        receipt("s".repeat(300), OF_REQUESTS, "long scope"),
        receipt("", OF_REQUESTS, "half a pair \uD83D"),
        USUAL.withMeta(new Meta(7, NOW, NOW.plusSeconds(1))),
        USUAL.withMeta(new Meta(7, Instant.MAX, Instant.MAX)),
        USUAL.withMeta(USUAL.meta().ownedBy(new RecordId(1, 2))));
  }

  @ParameterizedTest
  @MethodSource("usualReceipts")
  void aUsualReceiptIsReturnedUnchangedAlthoughItsObjectsAreNotKept(StoredRecord receipt) {
    assertThat(ReceiptTable.EMPTY.with(receipt).get(receipt.id()))
        .isEqualTo(receipt)
        .isNotSameAs(receipt);
  }

  @ParameterizedTest
  @MethodSource("unusualReceipts")
  void aReceiptThatCannotBePackedExactlyIsKeptAsItIs(StoredRecord receipt) {
    assertThat(ReceiptTable.EMPTY.with(receipt).get(receipt.id())).isSameAs(receipt);
  }

  @Test
  void receiptsAreListedByScopeAndKind() {
    StoredRecord ofTenant = receipt("acme", OF_REQUESTS, "order-1");
    StoredRecord ofWrite = receipt("", OF_WRITES, "1");
    ReceiptTable table = ReceiptTable.EMPTY.with(USUAL).with(ofTenant).with(ofWrite);

    assertThat(table.all()).containsExactlyInAnyOrder(USUAL, ofTenant, ofWrite);
    assertThat(table.of("", OF_REQUESTS, table.ids())).containsExactly(USUAL);
    assertThat(table.of("acme", OF_REQUESTS, List.of(new RecordId(1, 2), ofTenant.id())))
        .containsExactly(ofTenant);
    assertThat(table.without(USUAL).get(USUAL.id())).isNull();
  }

  @Test
  void tablesAreEqualIfTheirReceiptsAreEqual() {
    ReceiptTable table = ReceiptTable.EMPTY.with(USUAL);

    assertThat(table)
        .isEqualTo(ReceiptTable.EMPTY.with(USUAL))
        .hasSameHashCodeAs(ReceiptTable.EMPTY.with(USUAL))
        .isNotEqualTo(ReceiptTable.EMPTY)
        .isNotEqualTo(table.with(USUAL.withMeta(new Meta(8, NOW, NOW))));
  }
}
