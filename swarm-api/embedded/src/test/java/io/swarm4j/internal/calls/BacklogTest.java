package io.swarm4j.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.ScriptedHeap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "large calls in a full heap,           1000,   60000, 0.95, true,  false, true",
    "small calls in the application's heap, 1000,    2048, 0.95, true,  false, false",
    "a heap that may be full of garbage,   1000,   60000, 0.95, false, false, false",
    "a burst that outruns the collector,   9000,   60000, 0.85, false, false, true",
    "large calls that still fit,           9000,   60000, 0.85, true,  false, false",
    "a few very large calls,                 15, 6000000, 0.95, true,  false, false",
    "the leader,                           1000,   60000, 0.95, true,  true,  false"
  })
  void callsAreRefusedOnlyWhileTheirOwnBytesEndangerAFollower(
      String situation,
      int calls,
      int bytes,
      double live,
      boolean collected,
      boolean leads,
      boolean refused) {
    ScriptedHeap heap = new ScriptedHeap();
    heap.live = live;
    heap.collectNaturally();
    Backlog backlog = new Backlog(heap, () -> leads);
    CompletableFuture<Void> answer = new CompletableFuture<>();

    for (int i = 0; i < calls; i++) {
      backlog.track(bytes, answer);
    }
    if (collected) {
      heap.collectNaturally();
    }

    assertThat(backlog.refusal() != null).isEqualTo(refused);
    answer.complete(null);
    assertThat(backlog.refusal()).isNull();
  }
}
