package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.internal.calls.Turns;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that concurrent writes of one object take turns. */
@Timeout(120)
class ContendedWritesTest {
  private static final int CALLS = 500;

  private final AtomicInteger attempts = new AtomicInteger();

  private String increment(String number) {
    attempts.incrementAndGet();
    return Integer.toString(Integer.parseInt(number) + 1);
  }

  private static void concurrently(IntConsumer call) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<?> done :
          IntStream.range(0, CALLS).mapToObj(i -> threads.submit(() -> call.accept(i))).toList()) {
        done.get();
      }
    }
  }

  @Test
  void transactionsOnOneRecordAllSucceedWithFewAttempts() throws Exception {
    try (Swarm swarm = Swarm.builder().network(false).start()) {
      Records<String> counters = swarm.records("counter", Records.Codec.TEXT);
      counters.put("orders", "0");

      concurrently(i ->
          swarm.transact(
              "order-" + i,
              tx ->
                  tx.put(counters, "orders", increment(tx.get(counters, "orders").orElseThrow()))));

      assertThat(counters.get("orders")).isEqualTo("500");
      assertThat(attempts).hasValueLessThanOrEqualTo(4 * CALLS);
    }
  }

  @Test
  void updatesOfOneServiceAllSucceedWithFewAttempts() throws Exception {
    try (Swarm swarm = Swarm.builder().network(false).image("app", JvmTask::awaitStop).start()) {
      swarm.services().create(ServiceSpec.of("web", "app").withLabel("n", "0"));

      concurrently(_ ->
          swarm
              .services()
              .update("web", spec -> spec.withLabel("n", increment(spec.labels().get("n")))));

      assertThat(swarm.services().get("web").spec().labels()).containsEntry("n", "500");
      assertThat(attempts).hasValueLessThanOrEqualTo(4 * CALLS);
    }
  }

  @Test
  void aMovingLineOutlastsTheTimeoutsOfARequestAndOfABlockingWait() throws Exception {
    VirtualTime time = new VirtualTime(1);
    Loop loop = time.newLoop("turns");
    try (LaggingFollower cluster = new LaggingFollower(time)) {
      Host host = cluster.followerHost;
      List<CompletionStage<Boolean>> calls = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        calls.add(
            host.turns()
                .inTurn(
                    "key",
                    host.context(),
                    context -> {
                      CompletableFuture<Boolean> inTime = new CompletableFuture<>();
                      loop.schedule(
                          Duration.ofSeconds(10), () -> inTime.complete(!context.isExpired()));
                      return inTime;
                    }));
      }

      assertThat(host.join(calls.getLast())).isTrue();
    }
  }

  @Test
  void aStalledLineFailsItsWaitingRequestsWithoutRunningThem() {
    VirtualTime time = new VirtualTime(1);
    Loop loop = time.newLoop("turns");
    try (Turns turns = new Turns(loop, loop)) {
      for (int i = 0; i < 7; i++) {
        turns.inTurn("key", RequestContext.capture(time), _ -> new CompletableFuture<>());
      }
      CompletionStage<Integer> last =
          turns.inTurn(
              "key",
              RequestContext.capture(time),
              _ -> CompletableFuture.completedFuture(attempts.incrementAndGet()));

      time.advance(Duration.ofSeconds(36));

      assertThat(last)
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withMessageContaining("none of which succeeded for 30 s");
      assertThat(attempts).hasValue(0);
      assertThat(turns.isTaken("key")).isFalse();
    }
  }

  @Test
  void aRequestThatBlocksLosesItsTurn() {
    VirtualTime time = new VirtualTime(1);
    Loop loop = time.newLoop("turns");
    try (Turns turns = new Turns(loop, loop)) {
      CompletableFuture<Integer> blocked = new CompletableFuture<>();
      CompletionStage<Integer> first =
          turns.inTurn("key", RequestContext.capture(time), _ -> blocked);
      CompletionStage<Integer> second =
          turns.inTurn(
              "key", RequestContext.capture(time), _ -> CompletableFuture.completedFuture(2));

      time.advance(Duration.ofSeconds(6));
      assertThat(second).isCompletedWithValue(2);

      blocked.complete(1);
      assertThat(first).isCompletedWithValue(1);
      assertThat(turns.isTaken("key")).isFalse();
    }
  }

  @Test
  void closingFailsTheWaitingRequests() {
    VirtualTime time = new VirtualTime(1);
    Loop loop = time.newLoop("turns");
    Turns turns = new Turns(loop, loop);
    turns.inTurn("key", RequestContext.capture(time), _ -> new CompletableFuture<>());
    CompletionStage<?> waiting =
        turns.inTurn("key", RequestContext.capture(time), _ -> new CompletableFuture<>());

    turns.close();

    assertThat(waiting).isCompletedExceptionally();
  }
}
