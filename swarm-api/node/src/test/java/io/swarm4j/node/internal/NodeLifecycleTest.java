package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.NodeLifecycle.Operation;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.NodeLifecycle.Status;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the state machine alone. A text stands for the running components of a node. */
@Timeout(60)
class NodeLifecycleTest {
  private final Loop loop = new RealTime().newLoop("lifecycle-test");

  /** The state in which the node rests after its next operation. */
  private volatile State resting;

  private NodeLifecycle<String> lifecycle;

  @AfterEach
  void closeLoop() {
    loop.close();
  }

  private void restIn(State state) {
    boolean member = state == State.WORKER || state == State.MANAGER || state == State.FORMING;
    resting = member ? State.NO_SWARM : state;
    lifecycle = new NodeLifecycle<>(loop, components -> resting);
    if (member) {
      resting = state;
      lifecycle.run(Operation.JOIN, transition -> transition.attach("components"));
    }
  }

  /** Waits until the loop has handled everything that was requested so far. */
  private void settle() {
    CompletableFuture.runAsync(() -> {}, loop).join();
  }

  private NodeLifecycle<String>.Transition begin(Operation operation) {
    return lifecycle.begin(operation).toCompletableFuture().join();
  }

  private State state() {
    return lifecycle.status().state();
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE, CREATING, NO_SWARM",
    "JOIN, JOINING, NO_SWARM",
    "RESUME, RESUMING, SUSPENDED",
    "UNLOCK, RESUMING, LOCKED",
    "CONFIRM, FORMING, FORMING",
    "PROMOTE, PROMOTING, WORKER",
    "DEMOTE, DEMOTING, MANAGER",
    "LEAVE, LEAVING, WORKER MANAGER",
    "FORCE_LEAVE, LEAVING, WORKER MANAGER LOCKED SUSPENDED",
    "DISCARD, LEAVING, WORKER MANAGER LOCKED SUSPENDED NO_SWARM"
  })
  void anOperationBeginsOnlyInItsStates(Operation operation, State during, String origins) {
    for (State origin :
        List.of(State.NO_SWARM, State.LOCKED, State.SUSPENDED, State.WORKER, State.MANAGER)) {
      restIn(origin);

      if (origins.contains(origin.name())) {
        assertThat(lifecycle.<State>call(operation, transition -> state())).isEqualTo(during);
      } else {
        assertThatThrownBy(() -> lifecycle.run(operation, transition -> {}))
            .isInstanceOf(SwarmException.class);
      }

      assertThat(state()).isEqualTo(origin);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CONFIRM", "DEMOTE", "DISCARD"})
  void aFormingNodeIsUsableOnlyAfterTheOperationThatEndsItsFormation(Operation operation) {
    restIn(State.FORMING);
    resting = State.MANAGER;

    lifecycle.run(operation, transition -> assertThat(lifecycle.status().isUsable()).isFalse());

    assertThat(lifecycle.status().isUsable()).isTrue();
  }

  @Test
  void callersSeeTheComponentsOnlyAfterTheOperation() {
    restIn(State.NO_SWARM);
    resting = State.MANAGER;

    lifecycle.run(
        Operation.CREATE,
        transition -> {
          transition.attach("components");
          assertThat(lifecycle.status()).isEqualTo(new Status<>(State.CREATING, null));
        });

    assertThat(lifecycle.status()).isEqualTo(new Status<>(State.MANAGER, "components"));
  }

  @Test
  void callersSeeTheComponentsOfALeavingNodeUntilTheyAreDetached() {
    restIn(State.WORKER);
    resting = State.NO_SWARM;

    lifecycle.run(
        Operation.LEAVE,
        transition -> {
          assertThat(lifecycle.status()).isEqualTo(new Status<>(State.LEAVING, "components"));
          transition.detach().toCompletableFuture().join();
          assertThat(lifecycle.status()).isEqualTo(new Status<>(State.LEAVING, null));
        });

    assertThat(lifecycle.status()).isEqualTo(new Status<>(State.NO_SWARM, null));
  }

  @Test
  void theWorkRunsOnTheCallingThread() {
    restIn(State.NO_SWARM);

    Thread worker = lifecycle.call(Operation.CREATE, transition -> Thread.currentThread());

    assertThat(worker).isSameAs(Thread.currentThread());
  }

  @Test
  void aFailedOperationCanBeRepeated() {
    restIn(State.NO_SWARM);

    assertThatThrownBy(() ->
            lifecycle.run(
                Operation.JOIN,
                transition -> {
                  throw new LinkageError("a class is missing");
                }))
        .hasMessage("a class is missing");

    assertThat(lifecycle.<State>call(Operation.JOIN, transition -> state()))
        .isEqualTo(State.JOINING);
  }

  @Test
  void aWaitingOperationIsJudgedByTheStateAtItsTurn() {
    restIn(State.NO_SWARM);
    var first = begin(Operation.JOIN);
    var second = lifecycle.begin(Operation.JOIN).toCompletableFuture();
    var leave = lifecycle.begin(Operation.LEAVE).toCompletableFuture();
    settle();
    assertThat(second).isNotDone();
    assertThat(leave).isNotDone();

    resting = State.WORKER;
    first.attach("components");
    first.end();

    assertThatThrownBy(second::join).hasCauseInstanceOf(ConflictException.class);
    assertThat(leave.join().member()).isEqualTo("components");
  }

  @Test
  void aRoleChangeNeverWaitsForAnotherOperation() {
    restIn(State.WORKER);
    List<State> seen = new ArrayList<>();
    var leaving = begin(Operation.LEAVE);

    assertThat(lifecycle.tryRun(Operation.PROMOTE, () -> seen.add(state()))).isFalse();
    leaving.end();
    assertThat(lifecycle.tryRun(Operation.PROMOTE, () -> seen.add(state()))).isTrue();

    assertThat(seen).containsExactly(State.PROMOTING);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_SWARM, CREATE",
    "NO_SWARM, JOIN",
    "SUSPENDED, RESUME",
    "LOCKED, UNLOCK",
    "WORKER, PROMOTE",
    "MANAGER, DEMOTE",
    "WORKER, LEAVE"
  })
  void closingCancelsTheRunningOperationAndTakesOverItsComponents(
      State origin, Operation operation) {
    restIn(origin);
    AtomicInteger cancellations = new AtomicInteger();
    var running = begin(operation);
    running.cancelOnClose(cancellations::incrementAndGet);
    var waiting = lifecycle.begin(Operation.DISCARD).toCompletableFuture();

    var closing = lifecycle.beginClose().toCompletableFuture();
    settle();

    assertThat(lifecycle.status()).isEqualTo(new Status<>(State.CLOSING, null));
    assertThat(cancellations).hasValue(1);
    assertThatThrownBy(waiting::join).cause().hasMessageStartingWith("this node is closing");
    assertThat(closing).isNotDone();

    running.attach("started too late");
    running.end();

    assertThat(closing.join().orElseThrow().member()).isEqualTo("started too late");
    assertThat(lifecycle.status()).isEqualTo(new Status<>(State.CLOSING, null));
  }

  @Test
  void aWaitThatBeginsAfterTheCloseIsCancelledImmediately() {
    restIn(State.NO_SWARM);
    AtomicInteger cancellations = new AtomicInteger();
    var running = begin(Operation.JOIN);
    lifecycle.beginClose();

    running.cancelOnClose(cancellations::incrementAndGet);
    settle();

    assertThat(cancellations).hasValue(1);
  }

  @Test
  void aSecondCloseWaitsForTheFirstAndReleasesNothing() {
    restIn(State.MANAGER);
    List<String> released = new ArrayList<>();
    List<CompletableFuture<Optional<NodeLifecycle<String>.Transition>>> second = new ArrayList<>();

    lifecycle.close(
        State.CLOSED,
        components -> {
          released.add(components);
          second.add(lifecycle.beginClose().toCompletableFuture());
          settle();
          assertThat(second.get(0)).isNotDone();
        });
    lifecycle.close(State.CLOSED, released::add);

    assertThat(second.get(0).join()).isEmpty();
    assertThat(released).containsExactly("components");
    assertThat(state()).isEqualTo(State.CLOSED);
  }

  @Test
  void aNodeIsClosedEvenIfReleasingFails() {
    restIn(State.WORKER);

    assertThatThrownBy(() ->
            lifecycle.close(
                State.CLOSED,
                components -> {
                  throw new IllegalStateException("the disk is gone");
                }))
        .hasMessage("the disk is gone");

    assertThat(state()).isEqualTo(State.CLOSED);
  }

  @ParameterizedTest
  @EnumSource(Operation.class)
  void aClosedNodeRejectsEveryOperation(Operation operation) {
    restIn(State.WORKER);
    lifecycle.close(State.CLOSED, components -> {});

    assertThatThrownBy(() -> lifecycle.run(operation, transition -> {}))
        .isInstanceOf(UnavailableException.class)
        .hasMessageStartingWith("this node is closed");
    assertThat(lifecycle.tryRun(operation, () -> {})).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "NO_SWARM, not part of a swarm",
    "LOCKED, unlock",
    "SUSPENDED, could not continue as its member",
    "CREATING, is creating a swarm",
    "JOINING, is joining a swarm",
    "RESUMING, is resuming",
    "LEAVING, is leaving",
    "CLOSING, is closing",
    "CLOSED, is closed"
  })
  void theErrorOfACallThatNeedsAMemberNamesTheState(State state, String words) {
    assertThat(state.noMemberError()).hasMessageContaining(words);
  }
}
