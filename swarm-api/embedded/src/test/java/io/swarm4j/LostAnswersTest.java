package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower's request commits, its answer is lost, and the follower catches up by a snapshot from
 * a leader that no longer has the request in memory.
 */
class LostAnswersTest {
  private static final Duration MOMENT = Duration.ofSeconds(3);
  private static final Duration LONG = Duration.ofMinutes(30);

  private final VirtualTime time = new VirtualTime(1);
  private final LaggingFollower managers = new LaggingFollower(time);
  private final Swarm leader = managers.leader;
  private final Swarm follower = managers.follower;

  @BeforeEach
  void createJob() {
    leader
        .services()
        .create(
            ServiceSpec.of("pay", "pay")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(JobPolicy.builder().onRequest(true).keepRuns(1).build()));
  }

  @AfterEach
  void close() throws Exception {
    managers.close();
  }

  private <T> CompletableFuture<T> loseAnswerOf(Supplier<CompletionStage<T>> call) {
    managers.catchUp();
    managers.loseAnswers();
    CompletableFuture<T> result = call.get().toCompletableFuture();
    time.advance(MOMENT);
    managers.loseRequests();
    return result;
  }

  private void healBySnapshot() {
    managers.forgetRecentWrites();
    managers.installSnapshot();
    managers.heal();
    time.advance(MOMENT);
  }

  private int runs() {
    return leader.services().get("pay").job().iteration();
  }

  /** Ends run 1, and makes the job forget it. */
  private void displaceFirstRun() {
    leader.jobs().cancel("pay", 1);
    leader.jobs().cancel("pay", leader.jobs().run("pay", Map.of()).iteration());
  }

  private static void assertUnknown(CompletableFuture<?> result) {
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(OutcomeUnknownException.class)
        .withMessageStartingWith("outcome unknown");
  }

  @Test
  void aRunIsStartedOnceAndItsCallerLearnsItsNumber() {
    var run = loseAnswerOf(() -> follower.jobs().runAsync("pay", Map.of()));
    displaceFirstRun();

    healBySnapshot();

    assertThat(run).isCompletedWithValueMatching(started -> started.iteration() == 1);
    assertThat(runs()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 600})
  void aCallWhoseRunIsForgottenDoesNotRunAgain(int secondsLost) {
    var call = loseAnswerOf(() -> follower.jobs().callAsync("pay", Map.of(), LONG));
    displaceFirstRun();
    time.advance(Duration.ofSeconds(secondsLost));

    healBySnapshot();

    assertUnknown(call);
    assertThat(runs()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 600})
  void aCallFindsItsRunInASnapshot(int secondsLost) {
    var call = loseAnswerOf(() -> follower.jobs().callAsync("pay", Map.of(), LONG));
    time.advance(Duration.ofSeconds(secondsLost));

    healBySnapshot();
    leader.jobs().cancel("pay", 1);
    managers.catchUp();
    time.advance(MOMENT);

    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("run 1 of job pay");
    assertThat(runs()).isEqualTo(1);
  }

  @Test
  void aWriteThatOutlivesItsReceiptIsNotAppliedAgain() {
    managers.holdWritesAfterTheFirst();
    var created = loseAnswerOf(() -> follower.secrets().createAsync(SecretSpec.of("key", "hush")));
    leader.secrets().remove("key");
    time.advance(Duration.ofMinutes(5));

    healBySnapshot();

    assertUnknown(created);
    assertThat(leader.secrets().list()).isEmpty();
  }

  @Test
  void aTransactionThatOutlivesItsReceiptIsNotAppliedAgain() {
    Records<String> notes = leader.records("note", Records.Codec.TEXT);
    managers.holdWritesAfterTheFirst();
    var put = loseAnswerOf(() -> follower.transactAsync("r", tx -> tx.put(notes, "a", "1")));
    notes.remove("a");
    time.advance(Duration.ofHours(25));

    healBySnapshot();

    assertUnknown(put);
    assertThat(notes.list()).isEmpty();
  }

  @Test
  void aFollowerThatWasAwayForLongWritesWithoutAnUnknownOutcome() {
    managers.loseRequests();
    leader.records("note", Records.Codec.TEXT).put("a", "1");
    time.advance(Duration.ofMinutes(10));
    var run = follower.jobs().runAsync("pay", Map.of()).toCompletableFuture();
    time.advance(MOMENT);

    healBySnapshot();

    assertThat(run).isCompletedWithValueMatching(started -> started.iteration() == 1);
  }

  @Test
  void aRepeatWithStatedContentDoesNotCallTheFunctionAtALaggingFollower() {
    Records<String> notes = leader.records("note", Records.Codec.TEXT);
    AtomicInteger calls = new AtomicInteger();
    Consumer<SwarmTransaction> work = tx -> tx.put(notes, "a", "call " + calls.incrementAndGet());

    long first = leader.transact("r1", "content", work);
    assertThat(follower.transact("r1", "content", work)).isEqualTo(first);
    long second = leader.transact("r2", "content", work);
    var repeat = follower.transactAsync("r2", "content", work);
    time.advance(MOMENT);

    assertThat(repeat).isCompletedWithValue(second);
    assertThat(calls).hasValue(2);
  }
}
