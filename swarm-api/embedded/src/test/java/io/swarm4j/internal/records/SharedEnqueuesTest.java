package io.swarm4j.internal.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.JobRequest;
import io.swarm4j.LaggingFollower;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.queue.NewRequest;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.RequestReceipts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests that several callers at a follower enqueue at the same time. */
class SharedEnqueuesTest {
  private static final JobPolicy POLICY =
      JobPolicy.builder().onRequest(true).parameters(Map.of("who", "")).build();
  private static final ServiceSpec JOB =
      ServiceSpec.of("work", "work").withMode(new ServiceMode.ReplicatedJob(1, 1)).withJob(POLICY);

  private final VirtualTime time = new VirtualTime(1);
  private final LaggingFollower swarm = new LaggingFollower(time);
  private final Host host = swarm.followerHost.confined();

  @BeforeEach
  void createJob() {
    swarm.leader.services().create(JOB);
    swarm.catchUp();
  }

  @AfterEach
  void close() throws Exception {
    swarm.close();
  }

  private CompletableFuture<Boolean> store(String job, String who) {
    NewRequest request = new NewRequest(host, job, Map.of("who", who), null, null);
    return SharedEnqueues.store(host, request).toCompletableFuture();
  }

  private List<CompletableFuture<Boolean>> storeAll(String... names) {
    return Stream.of(names).map(name -> store("work", name)).toList();
  }

  private List<String> stored() {
    return swarm.leader.jobs().requests("work", null, null, 100).stream()
        .map(JobRequest::parameters)
        .map(parameters -> parameters.get("who"))
        .toList();
  }

  private void pass(int seconds) {
    time.runUntil(() -> false, Duration.ofSeconds(seconds));
  }

  @Test
  void theRequestsThatArriveDuringAWriteShareTheNextOneAndItsReceipt() {
    int receipts = swarm.leader.view().records(RequestReceipts.OF_WRITES).size();

    List<CompletableFuture<Boolean>> results = storeAll("a", "b", "c", "d");
    pass(1);

    assertThat(results).allMatch(CompletableFuture::join);
    assertThat(stored()).containsExactly("a", "b", "c", "d");
    assertThat(swarm.sends()).isEqualTo(2);
    assertThat(swarm.leader.view().records(RequestReceipts.OF_WRITES)).hasSize(receipts + 2);
  }

  @Test
  void aRefusedRequestSendsItsBatchBackToItsCallersAndStoresNothing() {
    swarm.leader.services().create(JOB.withName("gone"));
    swarm.catchUp();
    swarm.leader.services().remove("gone");

    List<CompletableFuture<Boolean>> results =
        List.of(store("work", "a"), store("work", "b"), store("gone", "c"));
    pass(1);

    assertThat(results).extracting(CompletableFuture::join).containsExactly(true, false, false);
    assertThat(stored()).containsExactly("a");
  }

  @Test
  void aCallerThatGivesUpIsNotSentAgainAndHarmsNoOther() {
    swarm.holdWritesAfterTheFirst();
    List<CompletableFuture<Boolean>> results = storeAll("a", "b", "c");
    pass(1);

    results.get(1).cancel(false);
    pass(1);
    swarm.heal();
    pass(5);

    assertThat(results.get(2)).isCompletedWithValue(true);
    assertThat(stored()).containsExactly("a", "c");
  }

  @Test
  void aBatchWhoseAnswerIsLostIsStoredOnceAlthoughACallerGivesUp() {
    swarm.holdWritesAfterTheFirst();
    List<CompletableFuture<Boolean>> results = storeAll("a", "b", "c");
    pass(1);
    swarm.heal();
    swarm.loseAnswers();
    pass(2);

    results.get(1).cancel(false);
    pass(2);
    swarm.heal();
    pass(5);

    assertThat(results.get(2)).isCompletedWithValue(true);
    assertThat(stored()).containsExactly("a", "b", "c");
  }

  @Test
  void allCallersFailInTimeWithoutALeaderAndLaterCallsSucceed() {
    swarm.loseRequests();
    List<CompletableFuture<Boolean>> results = storeAll("a", "b", "c");
    pass(40);
    assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);

    swarm.heal();
    swarm.follower.jobs().enqueue("work", Map.of("who", "d"));
    assertThat(stored()).containsExactly("d");
  }
}
