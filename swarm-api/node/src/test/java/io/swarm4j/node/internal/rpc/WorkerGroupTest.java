package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.Leadership;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a worker of the group "own" accepts the leader of the group "copy". */
class WorkerGroupTest implements WorkerGroup.Node {
  private static final String FIRST = "10.0.0.1:2377";
  private static final String SECOND = "10.0.0.2:2377";
  private static final String COPY = "10.0.0.3:2377";

  private final VirtualTime time = new VirtualTime(1);
  private final KnownManagers known = new KnownManagers(List.of(FIRST, SECOND, COPY), news -> {});
  private final Map<String, CompletableFuture<Leadership>> answers = new HashMap<>();
  private final WorkerGroup group = new WorkerGroup("own", known, time.newLoop("agent"), this);
  private String stored = "own";
  private boolean hasSession;

  @Override
  public CompletionStage<Leadership> ask(HostPort manager) {
    return answers.getOrDefault(
        manager.toString(), CompletableFuture.failedFuture(new UnavailableException("stopped")));
  }

  @Override
  public boolean hasSession() {
    return hasSession;
  }

  @Override
  public void reconnect() {
    hasSession = false;
  }

  @Override
  public void store(String changed) {
    stored = changed;
  }

  private void answer(String manager, String ofGroup, String leader) {
    answers.put(manager, CompletableFuture.completedFuture(new Leadership(ofGroup, leader)));
  }

  private void meetCopy() {
    answer(COPY, "copy", COPY);
    group.refusedBy(HostPort.parse(COPY), "copy");
  }

  private boolean acceptsOthersAfter(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
    return group.requiredFor(NodeProtocol.SESSION) == null;
  }

  @Test
  void aWorkerFollowsAnotherLeaderAfterThirtySecondsWithoutItsOwn() {
    time.advance(Duration.ofMinutes(5));
    group.leaderSeen();
    answer(FIRST, "own", null); // A forgotten minority does not keep the worker.
    meetCopy();

    assertThat(acceptsOthersAfter(29)).isFalse();
    assertThat(group.conflict().toString()).contains(COPY, "copy");
    assertThat(acceptsOthersAfter(3)).isTrue();
    assertThat(group.requiredFor(NodeProtocol.RENEW)).isEqualTo("own");
    assertThat(known.all().get(0)).hasToString(COPY);

    group.acceptedBy(HostPort.parse(COPY), "copy");
    known.set(List.of(COPY));
    assertThat(acceptsOthersAfter(5)).isFalse();
    assertThat(stored).isEqualTo("copy");
    assertThat(group.conflict()).isEmpty();
    assertThat(known.candidates()).contains(HostPort.parse(FIRST));
  }

  @Test
  void aWorkerFindsTheOtherGroupWhileItWaitsForASilentManager() {
    time.advance(Duration.ofSeconds(30));
    answer(COPY, "copy", COPY);

    group.connecting(HostPort.parse(FIRST), () -> true);

    assertThat(acceptsOthersAfter(4)).isTrue();
    assertThat(known.all().get(0)).hasToString(COPY);
  }

  @Test
  void aWorkerLooksPastAManagerOnlyIfItIsSilentAndTheLeaderIsLongGone() {
    answer(COPY, "copy", COPY);
    group.connecting(HostPort.parse(FIRST), () -> true);
    time.advance(Duration.ofMinutes(1));
    group.connecting(HostPort.parse(FIRST), () -> false);

    assertThat(acceptsOthersAfter(5)).isFalse();
    assertThat(group.conflict()).isEmpty();
  }

  @Test
  void aWorkerThatReachesOnlyAFollowerOfItsLeaderStays() {
    time.advance(Duration.ofMinutes(5));
    answer(SECOND, "own", FIRST);
    meetCopy();

    for (int second = 0; second < 120; second++) {
      assertThat(acceptsOthersAfter(1)).isFalse();
    }
  }

  @Test
  void aLeaderThatReturnsBeforeTheChangeKeepsTheWorker() {
    meetCopy();
    assertThat(acceptsOthersAfter(35)).isTrue();
    answer(FIRST, "own", FIRST);
    assertThat(acceptsOthersAfter(2)).isFalse();
  }

  @Test
  void aWorkerDoesNotChangeToAGroupWithoutALeader() {
    meetCopy();
    answer(COPY, "copy", null);
    assertThat(acceptsOthersAfter(120)).isFalse();
  }

  @Test
  void answersThatWereMissedDuringASuspensionDecideNothing() {
    CompletableFuture<Leadership> late = new CompletableFuture<>();
    answers.put(FIRST, late);
    meetCopy();
    time.advance(Duration.ofMinutes(1));
    late.completeExceptionally(new UnavailableException("the deadline has passed"));
    assertThat(acceptsOthersAfter(0)).isFalse();
  }

  @Test
  void aConflictEndsSomeTimeAfterTheWorkerHasReturned() {
    meetCopy();
    hasSession = true;
    assertThat(acceptsOthersAfter(31)).isFalse();
    assertThat(group.conflict()).isEmpty();
  }

  @Test
  void aWorkerChangesAtOnceToAGroupThatAnOperatorNames() {
    hasSession = true;
    answer(FIRST, "own", FIRST);
    answer(COPY, "copy", COPY);
    group.request("copy");
    time.settle();

    assertThat(group.requiredFor(NodeProtocol.SESSION)).isEqualTo("copy");
    assertThat(hasSession).isFalse();
    assertThat(known.former()).contains(FIRST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWorkerKeepsTheAddressOfItsNewLeaderIfItsFirstSessionFails(boolean requested) {
    known.set(List.of(FIRST));
    known.restoreFormer(List.of(COPY));
    answer(COPY, "copy", COPY);
    if (requested) {
      group.request("copy");
    } else {
      group.acceptedBy(HostPort.parse(COPY), "copy");
    }
    time.settle();

    known.markUnresponsive(COPY);

    assertThat(stored).isEqualTo("copy");
    assertThat(known.candidates()).map(HostPort::toString).containsExactlyInAnyOrder(COPY, FIRST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lateAnswersOfTheFormerLeaderDoNotUndoARequestedChange(boolean acceptedBefore) {
    known.set(List.of(FIRST));
    known.alsoTry(List.of(COPY));
    answer(COPY, "copy", COPY);
    group.request("copy");
    if (acceptedBefore) {
      group.acceptedBy(HostPort.parse(FIRST), "own");
    }
    time.settle();

    group.acceptedBy(HostPort.parse(FIRST), "own");
    group.managersAre(List.of(FIRST));
    time.settle();

    assertThat(stored).isEqualTo("copy");
    assertThat(known.all()).map(HostPort::toString).containsExactly(COPY);
    assertThat(known.former()).containsExactly(FIRST);

    group.acceptedBy(HostPort.parse(COPY), "copy");
    time.settle();
    group.managersAre(List.of(COPY, SECOND));
    assertThat(known.all()).map(HostPort::toString).containsExactly(COPY, SECOND);
  }

  @Test
  void aWorkerReturnsIfTheRequestedGroupFailsBeforeItsFirstSession() {
    answer(COPY, "copy", COPY);
    group.request("copy");
    time.settle();
    answers.remove(COPY);
    answer(FIRST, "own", FIRST);
    group.refusedBy(HostPort.parse(FIRST), "own");

    assertThat(acceptsOthersAfter(33)).isTrue();
    group.acceptedBy(HostPort.parse(FIRST), "own");
    time.settle();
    group.managersAre(List.of(FIRST, SECOND));

    assertThat(stored).isEqualTo("own");
    assertThat(known.all()).map(HostPort::toString).containsExactly(FIRST, SECOND);
  }

  @Test
  void aLateRefusalByTheWorkersNewGroupIsNoConflict() {
    answer(COPY, "copy", COPY);
    group.request("copy");
    time.settle();

    group.refusedBy(HostPort.parse(COPY), "copy");

    assertThat(group.conflict()).isEmpty();
  }

  @Test
  void aRequestForAnUnknownGroupLeavesTheWorkerInItsSession() {
    hasSession = true;
    answer(FIRST, "own", FIRST);
    group.request("mistyped");

    assertThat(acceptsOthersAfter(60)).isFalse();
    assertThat(hasSession).isTrue();
    assertThat(stored).isEqualTo("own");
    assertThat(group.conflict()).isEmpty();
  }

  @Test
  void aLeaderThatNamesNoGroupMakesTheWorkerForgetItsGroup() {
    group.acceptedBy(HostPort.parse(FIRST), null);
    assertThat(stored).isNull();
    assertThat(group.requiredFor(NodeProtocol.RENEW)).isNull();
  }
}
