package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that calls that wait for a leader resume as soon as the leader changes, and not after a
 * retry delay. Virtual time never advances in these tests.
 */
class LeaderChangeTest {
  private final VirtualTime time = new VirtualTime(7);
  private final Loop loop = time.newLoop("manager");
  private final HeldLog log = new HeldLog();
  private final Manager manager =
      new Manager(loop, time.newChance(), log, EndpointGate.OPEN, List.of());
  private final List<String> order = new ArrayList<>();
  private boolean elected = true;
  private final EarlyCalls early = new EarlyCalls(manager, () -> elected);

  @BeforeEach
  void open() {
    manager
        .store()
        .onLeadership(
            new Store.Leadership() {
              @Override
              public void gained() {
                early.poll();
                order.add("what this manager's own users have asked for");
              }

              @Override
              public void lost() {}

              @Override
              public void termBegan() {
                early.poll();
              }
            });
    manager.open();
    time.settle();
  }

  @Test
  void aCallToAManagerThatWasElectedWaitsUntilItLeads() {
    CompletableFuture<@Nullable Void> call = early.decided().toCompletableFuture();
    time.settle();
    assertThat(call).isNotDone();

    log.replica.leadershipGained(1);
    time.settle();

    assertThat(call).isCompleted();
    assertThat(manager.isLeading()).isTrue();
  }

  @Test
  void aCallThatWaitedComesBehindTheRequestsOfTheNewLeaderItself() {
    early.decided().thenRun(() -> order.add("the call"));
    time.settle();

    log.replica.leadershipGained(1);
    time.settle();

    assertThat(order).containsExactly("what this manager's own users have asked for", "the call");
  }

  @Test
  void delayedCallIsReleasedWhenAnotherManagerBecomesLeader() {
    CompletableFuture<@Nullable Void> call = early.decided().toCompletableFuture();
    time.settle();

    elected = false;
    log.replica.termBegan(2);
    time.settle();

    assertThat(call).isCompleted();
    assertThat(early.decided()).isCompleted();
  }

  @Test
  void aCallWhoseCallerHasGivenUpIsNotCarriedOutLater() {
    Context.CancellableContext caller = Context.current().withCancellation();
    Context before = caller.attach();
    CompletableFuture<@Nullable Void> call = early.decided().toCompletableFuture();
    caller.detachAndCancel(before, null);
    time.settle();

    log.replica.leadershipGained(1);
    time.settle();

    assertThat(call).isCompletedExceptionally();
  }

  @Test
  void aReaderAsksAgainAsSoonAsALeaderHasBegun() {
    AtomicInteger asked = new AtomicInteger();
    ReadBarrier catchingUp =
        new ReadBarrier(
            manager,
            () ->
                asked.incrementAndGet() == 1
                    ? CompletableFuture.failedFuture(new UnavailableException("nobody leads"))
                    : CompletableFuture.completedFuture(null));
    CompletableFuture<Void> reader = catchingUp.caughtUp().toCompletableFuture();
    time.settle();
    assertThat(reader).isNotDone();

    loop.execute(catchingUp::retry);
    time.settle();

    assertThat(reader).isCompleted();
    assertThat(asked).hasValue(2);
  }

  @Test
  void possiblyReplacedLeaderServesNoReadsUntilItIsConfirmed() {
    AtomicBoolean confirmed = new AtomicBoolean();
    ReadBarrier catchingUp =
        new ReadBarrier(
            manager,
            () ->
                confirmed.get()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(new UnavailableException("no majority")));
    log.replica.leadershipGained(1);
    time.settle();
    assertThat(manager.isLeading()).isTrue();

    CompletableFuture<Void> reader = catchingUp.caughtUp().toCompletableFuture();
    time.advance(Duration.ofSeconds(1));
    assertThat(reader).isNotDone();

    confirmed.set(true);
    time.advance(Duration.ofSeconds(1));
    assertThat(reader).isCompleted();
  }

  /**
   * A log that commits nothing. Its manager stays a follower until the test notifies the replica.
   */
  private static final class HeldLog implements Log {
    private Replica replica;

    @Override
    public void open(Replica newReplica) {
      replica = newReplica;
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      return new CompletableFuture<>();
    }

    @Override
    public int fullEntrySize(State head) {
      return Integer.MAX_VALUE;
    }

    @Override
    public void close() {}
  }
}
