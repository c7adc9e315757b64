package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.Repetitions;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the order of one thread's asynchronous transactions at a follower. */
class OrderedTransactionsTest {
  private static final Duration WHILE = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private final LaggingFollower cluster = new LaggingFollower(time);
  private final Records<String> notes = cluster.follower.records("note", Records.Codec.TEXT);
  private final Records<String> atLeader = cluster.leader.records("note", Records.Codec.TEXT);
  private int requests;

  @AfterEach
  void close() throws Exception {
    cluster.close();
  }

  private CompletableFuture<Long> call(Consumer<SwarmTransaction> work) {
    return cluster.follower.transactAsync("r" + ++requests, work).toCompletableFuture();
  }

  private CompletableFuture<Long> put(String name, Object value) {
    return call(tx -> tx.put(notes, name, value.toString()));
  }

  private static List<Long> revisions(List<CompletableFuture<Long>> calls) {
    assertThat(calls).allMatch(CompletableFuture::isDone);
    return calls.stream().map(CompletableFuture::join).toList();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Repetitions.of(10, 500));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomCallsUnderFaultsHaveTheEffectOfTheirSequence(int seed) {
    Random random = new Random(seed);
    Map<String, String> expected = new TreeMap<>();
    List<CompletableFuture<Long>> valid = new ArrayList<>();
    List<CompletableFuture<Long>> invalid = new ArrayList<>();
    for (int step = 0; step < 150; step++) {
      String name = "n" + random.nextInt(12);
      String value = "v" + random.nextInt(4);
      Consumer<SwarmTransaction> write = tx -> tx.put(notes, name, value);
      switch (random.nextInt(20)) {
        case 0 -> cluster.loseAnswers();
        case 1 -> cluster.loseRequests();
        case 2, 3 -> cluster.heal();
        case 4, 5 -> time.advance(Duration.ofMillis(random.nextInt(1200)));
        case 6 -> atLeader.put("busy", "leader " + step);
        case 7 -> valid.add(put("busy", step));
        case 8 -> invalid.add(call(write.andThen(tx -> tx.promote("absent"))));
        case 9 -> put("cancelled", step).cancel(false);
        case 10, 11 -> {
          expected.remove(name);
          valid.add(call(tx -> tx.remove(notes, name)));
        }
        case 12 -> {
          expected.put(name, value);
          valid.add(cluster.follower.transactAsync("c" + step, value, write).toCompletableFuture());
        }
        default -> {
          expected.put(name, value);
          valid.add(call(write));
        }
      }
    }
    cluster.heal();
    time.advance(WHILE);

    assertThat(revisions(valid)).isSorted();
    assertThat(invalid).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(
            atLeader.list().stream()
                .filter(each -> each.name().startsWith("n"))
                .collect(Collectors.toMap(Records.Entry::name, Records.Entry::value)))
        .isEqualTo(expected);
  }

  /**
   * Makes the same random calls as a burst at the follower, and one by one at the leader. The calls
   * have up to three writes, and removals also reach records through their owners.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void aWatchReportsTheSameRemovalsForABurstAsForSingleCalls(int seed) {
    Records<String> singles = cluster.leader.records("single", Records.Codec.TEXT);
    List<String> expected = removalsOf(singles);
    List<String> reported = removalsOf(atLeader);
    Random random = new Random(seed);
    List<Long> draws = random.longs(200).boxed().toList();
    for (long draw : draws) {
      var _ = cluster.leader.transactAsync("s" + draw, randomWrites(draw, singles));
      time.advance(Duration.ofMillis(10));
    }
    for (long draw : draws) {
      call(randomWrites(draw, notes));
      switch (random.nextInt(40)) {
        case 0 -> cluster.loseAnswers();
        case 1, 2, 3 -> cluster.heal();
        case 4, 5 -> time.advance(Duration.ofMillis(random.nextInt(1200)));
        default -> {}
      }
    }
    cluster.heal();
    time.advance(WHILE);

    assertThat(reported).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
  }

  private List<String> removalsOf(Records<String> records) {
    List<String> removed = new ArrayList<>();
    var _ =
        records.watch((name, value) -> {
          if (value.isEmpty()) {
            removed.add(name);
          }
        });
    time.advance(WHILE);
    return removed;
  }

  private static Consumer<SwarmTransaction> randomWrites(long seed, Records<String> records) {
    return tx -> {
      Random random = new Random(seed);
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        int number = random.nextInt(12);
        switch (random.nextInt(4)) {
          case 0 -> tx.remove(records, "n" + number);
          case 1 ->
              tx.put(records, "n" + (number + 1), "" + seed).ownedBy(records, "n" + number / 2);
          default -> tx.put(records, "n" + number, "" + seed);
        }
      }
    };
  }

  @Test
  void aBurstThatRemovesOtherRecordsThanItCreatesTakesFewRoundTrips() {
    cluster.leader.transact(
        "fill", tx -> IntStream.range(0, 400).forEach(i -> tx.put(atLeader, "old" + i, "")));
    assertThat(notes.list()).hasSize(400);
    int before = cluster.sends();

    for (int i = 0; i < 400; i++) {
      String old = "old" + i;
      put("new" + i, i);
      put(old, "last value");
      call(tx -> tx.remove(notes, old));
    }
    time.advance(WHILE);

    assertThat(atLeader.list()).hasSize(400).allMatch(each -> each.name().startsWith("new"));
    assertThat(cluster.sends() - before).isLessThan(5);
  }

  @Test
  void aBurstOnOneRecordTakesFewRoundTripsAndLeavesItsLastValue() {
    int before = cluster.sends();
    List<CompletableFuture<Long>> calls =
        IntStream.range(0, 1000).mapToObj(i -> put("cursor", i)).toList();
    time.advance(WHILE);

    assertThat(revisions(calls))
        .isSorted()
        .endsWith(atLeader.find("cursor").orElseThrow().version());
    assertThat(atLeader.get("cursor")).isEqualTo("999");
    assertThat(cluster.sends() - before).isLessThan(5);
  }

  @Test
  void aRecordThatChangesBeforeEveryAttemptHoldsUpNoCall() {
    cluster.beforeEachWrite(
        tx -> tx.put(StoredRecord.of("", "note", "busy", Payload.of("at " + tx.revision()))));

    List<CompletableFuture<Long>> calls = List.of(put("busy", 1), put("quiet", 2), put("busy", 3));
    time.advance(WHILE);

    assertThat(revisions(calls)).isSorted();
    assertThat(atLeader.get("busy")).isEqualTo("3");
  }

  @Test
  void aRetriedWriteDoesNotBringBackTheOwnerOfARecreatedRecord() {
    cluster.leader.transact(
        "owned",
        tx -> {
          tx.put(atLeader, "owner", "");
          tx.put(atLeader, "part", "0").ownedBy(atLeader, "owner");
        });
    StoredRecord unowned = StoredRecord.of("", "note", "part", Payload.of("1"));
    int retry = cluster.sends() + 2;
    cluster.beforeEachWrite(tx -> {
      if (cluster.sends() == retry) {
        tx.delete(unowned.id());
        tx.put(unowned);
      }
    });

    CompletableFuture<Long> call = put("part", 2);
    time.advance(WHILE);
    atLeader.remove("owner");

    assertThat(call).isCompleted();
    assertThat(atLeader.get("part")).isEqualTo("2");
  }

  @Test
  void specsKeepTheirOrderToo() {
    List<CompletableFuture<Long>> calls =
        IntStream.range(0, 10)
            .mapToObj(
                i -> call(tx -> tx.apply(ServiceSpec.of("s" + i % 3, "web:" + i).withReplicas(0))))
            .toList();
    time.advance(WHILE);

    assertThat(revisions(calls)).isSorted();
    assertThat(cluster.leader.services().get("s0").spec().task().container().image())
        .isEqualTo("web:9");
  }

  @Test
  void aTransactionThatReadsSeesTheEarlierWritesOfItsThread() {
    put("first", 1);
    put("second", 2);

    cluster.follower.transact(
        "copy", tx -> tx.put(notes, "copy", tx.get(notes, "second").orElse("none")));

    assertThat(atLeader.get("copy")).isEqualTo("2");
  }

  @Test
  void aRequestIdThatOccursTwiceInABurstTakesEffectOnce() {
    put("first", 1);
    CompletableFuture<Long> original = put("cursor", "old");
    put("cursor", "new");
    requests -= 2;
    CompletableFuture<Long> repeated = put("cursor", "old");
    time.advance(WHILE);

    assertThat(repeated).isCompletedWithValue(original.join());
    assertThat(atLeader.get("cursor")).isEqualTo("new");
  }

  @Test
  void aCallThatIsCancelledInALostBatchIsNotSentAgain() {
    cluster.holdWritesAfterTheFirst();
    put("first", 1);
    CompletableFuture<Long> cancelled = put("cancelled", 2);
    CompletableFuture<Long> last = put("last", 3);
    time.advance(WHILE);

    cancelled.cancel(false);
    cluster.heal();
    time.advance(WHILE);

    assertThat(last).isCompleted();
    assertThat(atLeader.find("cancelled")).isEmpty();
  }

  @Test
  void withoutALeaderAllWaitingCallsFailAtTheirDeadline() {
    cluster.loseRequests();
    List<CompletableFuture<Long>> calls =
        IntStream.range(0, 2000).mapToObj(i -> put("n" + i, i)).toList();

    time.advance(Duration.ofSeconds(33));

    assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThatThrownBy(calls.get(1999)::join).hasCauseInstanceOf(UnavailableException.class);
    cluster.heal();
    notes.put("later", "works");
    assertThat(atLeader.list()).hasSize(1);
  }
}
