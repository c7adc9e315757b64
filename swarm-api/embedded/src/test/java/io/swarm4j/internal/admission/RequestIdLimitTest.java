package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReceiptKinds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestIdLimitTest {
  private final List<StoreObject> stored = new ArrayList<>();

  private void store(String scope, String kind, int count) {
    for (int i = 0; i < count; i++) {
      StoredRecord receipt = StoredRecord.of(scope, kind, "id" + stored.size(), Payload.of(""));
      List<StoreObject> all = Stream.concat(stored.stream(), Stream.of(receipt)).toList();
      new RequestIdLimit(10).check(View.of(1, all), List.of(new Change(null, receipt)));
      stored.add(receipt);
    }
  }

  private void assertRefused(String scope) {
    assertThatThrownBy(() -> store(scope, ReceiptKinds.OF_REQUESTS, 1))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("limit of 10 ids", "larger heap");
  }

  @Test
  void atTheLimitOnlyNewIdsOfTheScopeWithTheMostAreRefused() {
    store("busy", ReceiptKinds.OF_REQUESTS, 10);

    assertRefused("busy");
    store("busy", ReceiptKinds.OF_WRITES, 1);
    store("quiet", ReceiptKinds.OF_REQUESTS, 9);
    assertRefused("quiet");
  }

  @Test
  void manyScopesCannotMultiplyTheLimit() {
    store("a", ReceiptKinds.OF_REQUESTS, 10);
    store("b", ReceiptKinds.OF_REQUESTS, 9);
    store("c", ReceiptKinds.OF_REQUESTS, 3);

    assertRefused("c");
  }
}
