package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls of a job that has one place wait in the order of their arrival at the leader. */
class CallQueueTest {
  private static final Duration MOMENT = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofMinutes(30);
  private static final JobPolicy POLICY =
      JobPolicy.builder().onRequest(true).required(Set.of("who")).keepRuns(20).build();
  private static final ServiceSpec JOB =
      ServiceSpec.of("work", "work").withMode(new ServiceMode.ReplicatedJob(1, 1)).withJob(POLICY);

  private final VirtualTime time = new VirtualTime(1);
  private final LaggingFollower managers =
      new LaggingFollower(
          time,
          List.of(request -> {
            if (request.parameters().containsValue("mallory")) {
              request.refuse("mallory may not run it");
            }
          }));
  private final Swarm leader = managers.leader;
  private final Swarm follower = managers.follower;

  @BeforeEach
  void fillTheJob() {
    leader.services().create(JOB);
    leader.jobs().run("work", Map.of("who", "first"));
    managers.catchUp();
  }

  @AfterEach
  void close() throws Exception {
    managers.close();
  }

  private CompletableFuture<String> call(Swarm swarm, String who, Duration timeout) {
    CompletableFuture<String> call =
        swarm.jobs().callAsync("work", Map.of("who", who), timeout).toCompletableFuture();
    time.advance(MOMENT);
    return call;
  }

  /** Ends one run after another, and returns whose runs they were. */
  private List<String> drain() {
    List<String> order = new ArrayList<>();
    for (JobRun run = leader.jobs().runs("work").get(0);
        run.isActive();
        run = leader.jobs().runs("work").get(0)) {
      order.add(run.parameters().get("who"));
      leader.jobs().cancel("work", run.iteration());
      time.advance(MOMENT);
    }
    return order;
  }

  @Test
  void callsOfAllMembersRunInArrivalOrderThoughTheFollowerLags() {
    List<CompletableFuture<String>> calls =
        List.of(
            call(follower, "a", LONG),
            call(leader, "b", LONG),
            call(follower, "c", LONG),
            call(leader, "d", LONG));
    // The receipts expire meanwhile.
    time.advance(Duration.ofMinutes(10));

    assertThat(drain()).containsExactly("first", "a", "b", "c", "d");
    managers.catchUp();
    time.advance(MOMENT);
    assertThat(calls)
        .allSatisfy(call ->
            assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("cancelled on request"));
  }

  @Test
  void aCallThatHasEndedLeavesTheQueue() {
    var late = call(follower, "late", Duration.ofSeconds(2));
    call(follower, "cancelled", LONG).cancel(false);
    call(leader, "cancelled too", LONG).cancel(false);
    var _ = call(leader, "patient", LONG);

    assertThat(late)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("concurrentRuns");
    assertThat(drain()).containsExactly("first", "patient");
  }

  @Test
  void aCallLeavesTheQueueWhenItsSwarmCloses() {
    var call = call(follower, "closed", LONG);

    try (LoggedWarnings log = new LoggedWarnings()) {
      follower.close();
      assertThat(log.warnings())
          .singleElement()
          .asString()
          .contains("dropped 1 waiting call", "enqueue");
    }

    assertThat(call).isCompletedExceptionally();
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void theLeaderDropsTheCallOfALostMemberWhenItsTimeIsUp() {
    var _ = call(follower, "lost", Duration.ofSeconds(10));
    managers.loseRequests();
    time.advance(Duration.ofMinutes(1));

    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aWaitingCallLearnsThatItsJobWasRemoved() {
    // A call waits for a missing job while some node may still declare it.
    managers.write(tx ->
        tx.nodes()
            .forEach(node ->
                tx.put(
                    node.withDescription(
                        node.description()
                            .withImages(new NodeDescription.Images(List.of("work"), false))))));
    var call = call(leader, "a", LONG);

    leader.services().remove("work");
    time.advance(MOMENT);

    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(NotFoundException.class);
    assertThat(leader.view().objects())
        .noneMatch(
            object -> object instanceof StoredRecord record && record.kind().contains("call"));
  }

  @Test
  void aWaitingCallLearnsThatItsParametersNoLongerFit() {
    var call = call(leader, "a", LONG);

    leader.services().apply(JOB.withJob(POLICY.withRequired(Set.of("what"))));
    time.advance(MOMENT);

    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(InvalidSpecException.class);
  }

  @Test
  void aCallThatIsDroppedInTheCommitThatQueuesItLearnsWhy() {
    managers.holdWrites();
    var call = call(follower, "a", LONG);
    leader.services().apply(JOB.withJob(POLICY.withRequired(Set.of("what"))));

    managers.heal();
    time.advance(MOMENT);
    managers.catchUp();
    time.advance(MOMENT);

    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(InvalidSpecException.class);
  }

  @Test
  void admissionHooksJudgeACallBeforeItWaits() {
    for (Swarm swarm : List.of(leader, follower)) {
      assertThat(call(swarm, "mallory", LONG))
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withCauseInstanceOf(PermissionDeniedException.class);
    }
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aLaggingFollowerLearnsThatAKeyIsTaken() {
    leader.jobs().enqueue("work", Map.of("who", "a"), null, "k");

    assertThat(follower.jobs().enqueue("work", Map.of("who", "b"), null, "k")).isEmpty();
    assertThat(drain()).containsExactly("first", "a");
  }

  @Test
  void aLaggingFollowerEnqueuesNothingForARemovedJob() {
    leader.services().remove("work");

    assertThatThrownBy(() -> follower.jobs().enqueue("work", Map.of("who", "a")))
        .hasMessageContaining("not found");
    assertThat(leader.jobs().queues()).isEmpty();
  }

  @Test
  void aRemovalAtALaggingFollowerRemovesTheRequestsThatItHasNotSeen() {
    leader.jobs().enqueue("work", Map.of("who", "a"));

    follower.services().remove("work");

    assertThat(leader.jobs().queues()).isEmpty();
  }

  @Test
  void asynchronousRequestsOfOneThreadKeepTheirOrderAtAFollower() {
    List.of("a", "b", "c", "d")
        .forEach(who -> follower.jobs().enqueueAsync("work", Map.of("who", who)));
    time.advance(Duration.ofMinutes(1));

    assertThat(drain()).containsExactly("first", "a", "b", "c", "d");
  }

  @Test
  void hooksJudgeEachEnqueuedRequest() {
    for (Swarm swarm : List.of(leader, follower)) {
      assertThatThrownBy(() ->
              swarm.transact(
                  "both",
                  tx ->
                      List.of("a", "mallory")
                          .forEach(who -> tx.enqueue("work", Map.of("who", who)))))
          .hasMessageContaining("mallory may not run it");
    }
    assertThat(leader.jobs().queues()).isEmpty();
  }
}
