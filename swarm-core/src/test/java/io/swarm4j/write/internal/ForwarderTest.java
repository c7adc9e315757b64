package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a follower that forwards requests to a leader whose responses do not arrive. */
class ForwarderTest {
  private static final long SEED = 5;
  private static final int BURST = 4 * RequestWindow.MAX_REQUESTS;
  private static final Duration LONG = Duration.ofMinutes(2);

  private final VirtualTime time = new VirtualTime(7);
  private final Loop loop = time.newLoop("manager");
  private final Manager manager =
      new Manager(loop, time.newChance(), new Follower(), EndpointGate.OPEN, List.of());
  private final List<LeaderLink.Write> sent = new ArrayList<>();
  private final AppliedRequestIds carriedOut = new AppliedRequestIds();
  private final AtomicInteger runs = new AtomicInteger();
  private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);
  private final Forwarder forwarder = forwarder(manager);

  private Forwarder forwarder(Manager follower) {
    LeaderLink unanswered =
        (write, limit) -> {
          sent.add(write);
          CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
          loop.schedule(
              limit, () -> answer.completeExceptionally(new UnavailableException("no way out")));
          return answer;
        };
    return new Forwarder(
        follower, time::now, carriedOut, unanswered, () -> barrier, Chance.seeded(SEED));
  }

  @AfterEach
  void close() {
    forwarder.close();
  }

  private CompletableFuture<Node> write() {
    return write(forwarder);
  }

  private CompletableFuture<Node> write(Forwarder way) {
    Node node =
        new Node(
            new NodeId(1, 2),
            Meta.NEW,
            NodeSpec.of(NodeRole.WORKER),
            NodeDescription.UNKNOWN,
            new NodeStatus(NodeState.UNKNOWN, "", "", time.now()),
            NodeRole.WORKER,
            null);
    return way.submit(
            RequestContext.capture(time),
            tx -> {
              runs.incrementAndGet();
              return tx.put(node);
            })
        .toCompletableFuture();
  }

  @Test
  void aWriteThatTheLogHasShownSucceedsThoughItsAnswerWasLost() {
    CompletableFuture<Node> written = write();
    time.advance(Duration.ofSeconds(1));
    View view = manager.store().view();
    long number = Chance.seeded(SEED).nextLong();

    carriedOut.committed(new Commit(1, time.now(), List.of(number), List.of(), view, view));
    time.advance(LONG);

    assertThat(written).isCompletedWithValueMatching(node -> node.id().equals(new NodeId(1, 2)));
  }

  @Test
  void refusalsAreCountedByCheckAndTheLastOneIsQuotedInTheError() {
    WriteRefusal refusal = new WriteRefusal(WriteCheck.SPEC_CHANGED.label(), "service web");
    LeaderLink refusing =
        (write, limit) -> {
          sent.add(write);
          CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
          loop.schedule(
              Duration.ofSeconds(1),
              () -> answer.complete(new LeaderLink.Outcome(null, 0, refusal)));
          return answer;
        };
    Forwarder refused =
        new Forwarder(manager, time::now, carriedOut, refusing, () -> barrier, Chance.seeded(SEED));

    CompletableFuture<Node> written = write(refused);
    time.advance(LONG);

    assertThat(written)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining(
            "the check spec-changed refused the last attempt because of service web");
    assertThat(refused.refusals()).isEqualTo(Map.of("spec-changed", (long) sent.size()));
  }

  /** A simulation replays exactly only if the callers continue in a fixed order. */
  @Test
  void closingFailsTheWaitingRequestsInTheOrderOfTheirSubmission() {
    List<Integer> failed = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      int number = i;
      write().whenComplete((node, failure) -> failed.add(number));
    }
    time.settle();

    forwarder.close();

    assertThat(failed).hasSize(20).isSorted();
  }

  @Test
  void aWriteHasTheVersionOfItsCommit() {
    CompletableFuture<Node> written = write();
    time.advance(Duration.ofSeconds(1));

    View view = manager.store().view();
    carriedOut.committed(
        new Commit(17, time.now(), List.of(sent.get(0).number()), List.of(), view, view));
    time.settle();

    assertThat(written).isCompletedWithValueMatching(node -> node.meta().version() == 17);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aRequestThatWritesNothingIsAnsweredOnlyAfterTheReadBarrier(boolean leads, boolean refused) {
    Manager asked = leads ? follower("leader", MemoryLog.single()) : manager;
    asked.open();
    time.settle();
    barrier = new CompletableFuture<>();

    CompletableFuture<String> answer =
        forwarder(asked)
            .<String>submit(
                RequestContext.capture(time),
                tx -> {
                  if (refused) {
                    throw new ConflictException("the name is taken");
                  }
                  return "nothing to do";
                })
            .toCompletableFuture();
    time.advance(Duration.ofSeconds(1));
    assertThat(answer).isNotDone();

    barrier.complete(null);
    time.settle();
    assertThat(answer).isDone();
    assertThat(answer.isCompletedExceptionally()).isEqualTo(refused);
    assertThat(sent).isEmpty();
  }

  @Test
  void aLeaderThatWasReplacedDoesNotAnswerFromItsOwnState() {
    List<MemoryLog> logs = MemoryLog.group(2);
    Manager replaced = follower("replaced", logs.get(0));
    replaced.open();
    follower("heir", logs.get(1)).open();
    time.settle();
    barrier = new CompletableFuture<>();
    CompletionStage<Integer> answer =
        forwarder(replaced).submit(RequestContext.capture(time), tx -> runs.incrementAndGet());
    time.settle();

    replaced.store().close();
    time.settle();
    barrier.complete(null);
    time.settle();

    assertThat(answer).isCompletedWithValue(2);
  }

  @Test
  void forwardedWriteWithoutAResponseFailsAsUnavailable() {
    CompletableFuture<Node> written = write();

    time.advance(LONG);

    assertThat(written)
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(UnavailableException.class);
  }

  @Test
  void aWriteThatIsUnderWayWhenTheManagerEndsFailsAtOnce() {
    CompletableFuture<Node> written = write();
    time.advance(Duration.ofSeconds(1));

    forwarder.close();
    loop.close();

    assertThat(List.of(written, write()))
        .allSatisfy(each ->
            assertThat(each)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("check whether the change took effect"));
  }

  @Test
  void managerThatBecomesLeaderCommitsItsUnforwardedWriteOnce() {
    List<MemoryLog> logs = MemoryLog.group(2);
    Manager lost = follower("lost", logs.get(0));
    Manager heir = follower("heir", logs.get(1));
    Forwarder way = forwarder(heir);
    heir.store().onLeadership(new OnGain(way::onLeadershipGained));
    lost.open();
    heir.open();
    time.settle();
    CompletableFuture<Node> written = write(way);
    time.advance(Duration.ofSeconds(1));
    assertThat(written).isNotDone();

    lost.store().close();
    time.settle();

    assertThat(written).isCompletedWithValueMatching(node -> node.id().equals(new NodeId(1, 2)));
    time.advance(LONG);
    assertThat(runs).as("here, and as the leader").hasValue(2);
  }

  @Test
  void aRequestThatALeaderRefusesBeforeItHasBegunGoesToTheNextInItsUsersName() {
    List<MemoryLog> logs = MemoryLog.group(2);
    Manager leader = follower("leader", logs.get(0));
    leader.open();
    follower("heir", logs.get(1)).open();
    time.settle();
    leader.loop().execute(leader.store()::close);
    assertThat(leader.isLeading()).isTrue();

    var _ = Actor.as("ann", () -> write(forwarder(leader)));
    time.settle();

    assertThat(sent)
        .singleElement()
        .satisfies(write ->
            assertThat(write.changes().authors())
                .map(Object::toString)
                .singleElement()
                .asString()
                .contains("ann"));
  }

  @Test
  void aRequestThatHasFailedOnTheLeaderIsNotTriedAgain() {
    Manager leader = follower("leader", MemoryLog.single());
    leader.open();
    time.settle();

    CompletionStage<String> answer =
        forwarder(leader)
            .submit(
                RequestContext.capture(time),
                tx -> {
                  runs.incrementAndGet();
                  throw new ConflictException("the name is taken");
                });
    time.advance(LONG);

    assertThat(runs).hasValue(1);
    assertThat(sent).isEmpty();
    assertThat(answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(ConflictException.class);
  }

  @ParameterizedTest
  @CsvSource({"1, 512", "60000, 140"})
  void aBurstRunsOnlyAsFastAsTheLeaderCommitsAndKeepsItsOrder(int bytes, int inProgress) {
    List<CompletableFuture<StoredRecord>> burst = burst(forwarder, bytes);
    assertThat(runs).hasValue(inProgress);

    View view = manager.store().view();
    for (int i = 0; i < BURST; i++) {
      assertThat(sent).hasSize(Math.min(BURST, inProgress + i));
      List<Long> numbers = List.of(sent.get(i).number());
      carriedOut.committed(new Commit(i + 1, time.now(), numbers, List.of(), view, view));
      time.settle();
      assertThat(burst.get(i)).isCompleted();
    }
  }

  @Test
  void theWholeBurstFailsInTimeIfTheLeaderNeverAnswers() {
    List<CompletableFuture<StoredRecord>> burst = burst(forwarder, 1);

    time.advance(RequestContext.TIMEOUT.plusSeconds(2));

    assertThat(burst).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(burst.get(BURST - 1))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(UnavailableException.class)
        .withMessageContaining("make fewer calls at once");
    sent.clear();
    burst(forwarder, 1);
    assertThat(sent).hasSize(RequestWindow.MAX_REQUESTS);
  }

  @Test
  void aRequestThatIsAbandonedWhileItWaitsNeverRuns() {
    List<CompletableFuture<StoredRecord>> burst = burst(forwarder, 1);
    RequestContext context = RequestContext.capture(time);
    var _ = forwarder.submit(context, tx -> runs.incrementAndGet());
    time.settle();

    context.abandon();
    burst.forEach(each -> each.cancel(false));
    time.settle();

    assertThat(runs).hasValue(RequestWindow.MAX_REQUESTS);
  }

  @Test
  void theNextRequestOfAnOlderCallGoesAheadOfTheWaitingOnes() {
    RequestContext older = RequestContext.capture(time);
    time.advance(Duration.ofSeconds(1));
    List<CompletableFuture<StoredRecord>> burst = burst(forwarder, 1);
    CompletionStage<String> answer = forwarder.submit(older, tx -> "done");
    time.settle();
    assertThat(answer).isNotDone();

    burst.get(0).cancel(false);
    time.settle();

    assertThat(answer).isCompletedWithValue("done");
  }

  @Test
  void aCallDoesNotRetainItsFinishedRequests() {
    RequestContext context = RequestContext.capture(time);
    CompletionStage<String> answer = forwarder.submit(context, tx -> "done");
    time.settle();

    assertThat(answer).isCompleted();
    assertThat(context.abandoned().getNumberOfDependents()).isZero();
  }

  @Test
  void aManagerThatBecomesLeaderRunsEachWaitingRequestOnce() {
    List<MemoryLog> logs = MemoryLog.group(2);
    Manager lost = follower("lost", logs.get(0));
    Manager heir = follower("heir", logs.get(1));
    Forwarder way = forwarder(heir);
    heir.store().onLeadership(new OnGain(way::onLeadershipGained));
    lost.open();
    heir.open();
    time.settle();
    List<CompletableFuture<StoredRecord>> burst = burst(way, 1);

    lost.store().close();
    time.advance(LONG);

    assertThat(burst).allSatisfy(each -> assertThat(each).isCompleted());
    assertThat(runs).hasValue(RequestWindow.MAX_REQUESTS + BURST);
  }

  private List<CompletableFuture<StoredRecord>> burst(Forwarder way, int bytes) {
    Payload value = new Payload(new byte[bytes]);
    List<CompletableFuture<StoredRecord>> results = new ArrayList<>();
    for (int i = 0; i < BURST; i++) {
      StoredRecord order = StoredRecord.of(Scope.DEFAULT, "orders", "o" + i, value);
      results.add(
          way.submit(
                  RequestContext.capture(time),
                  tx -> {
                    runs.incrementAndGet();
                    return tx.put(order);
                  })
              .toCompletableFuture());
    }
    time.settle();
    return results;
  }

  private Manager follower(String name, Log log) {
    return new Manager(time.newLoop(name), time.newChance(), log, EndpointGate.OPEN, List.of());
  }

  private record OnGain(Runnable gain) implements Store.Leadership {
    @Override
    public void gained() {
      gain.run();
    }

    @Override
    public void lost() {
      // There is nothing to close.
    }
  }

  /** A follower's log that never delivers an entry. */
  private static final class Follower implements Log {
    @Override
    public void open(Replica replica) {
      // There is nothing to replay.
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      throw new AssertionError("it does not lead");
    }

    @Override
    public int fullEntrySize(State head) {
      return Integer.MAX_VALUE;
    }

    @Override
    public void close() {
      // There is nothing to release.
    }
  }
}
