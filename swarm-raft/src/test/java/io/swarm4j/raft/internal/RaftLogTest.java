package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.testing.Feature;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replication of the log between managers in one JVM. */
@Timeout(180)
@Tag("slow")
class RaftLogTest {
  @TempDir private Path directory;
  private TestGroup group;

  @BeforeEach
  void makeGroup() {
    group = new TestGroup(directory);
  }

  @AfterEach
  void closeGroup() {
    group.close();
  }

  @Test
  @Feature("C06")
  void leadersWritesAreReplicatedToEveryManager() throws Exception {
    group.found("a", "b", "c");
    TestRaftMember leader = group.awaitLeader();
    for (int i = 1; i <= 20; i++) {
      leader.writeAndAwait("s" + i);
    }

    for (TestRaftMember manager : group.all()) {
      manager.await("all services", copy -> copy.state().revision() == 20);
      assertThat(manager.state().services()).isEqualTo(leader.state().services()).hasSize(20);
    }
  }

  @Test
  void aDirectoryWithACommaIsRefusedWithTheRemedy() {
    try (TestGroup misplaced = new TestGroup(directory.resolve("one,two"))) {
      assertThatThrownBy(() -> misplaced.found("a"))
          .hasMessageContainingAll("one,two", "choose a data directory without one");
    }
    assertThat(directory.resolve("one")).doesNotExist();
  }

  @Test
  void aManagerLeadsAtOnceWhenItIsAlone() throws Exception {
    group.found("a");

    group.awaitLeader().writeAndAwait("web");

    assertThat(group.get("a").has("web")).isTrue();
    assertThat(group.get("a").log.members()).containsExactly(new RaftMember("a", true, true));
  }

  @Test
  void committedWritesSurviveARestartOfAllManagers() throws Exception {
    group.found("a", "b", "c");
    group.awaitLeader().writeAndAwait("web");
    group.stopAll();

    for (String id : new String[] {"a", "b", "c"}) {
      group.restart(id);
    }

    TestRaftMember leader = group.awaitLeader();
    assertThat(leader.has("web")).isTrue();
    leader.writeAndAwait("more");
    for (TestRaftMember manager : group.all()) {
      manager.await("both services", copy -> copy.has("web") && copy.has("more"));
    }
  }

  @Test
  void lostLeaderIsReplacedAndCatchesUpAfterARestart() throws Exception {
    group.found("a", "b", "c");
    TestRaftMember first = group.awaitLeader();
    first.writeAndAwait("before");
    group.awaitOnAll("before");

    group.stop(first.id());
    TestRaftMember second = group.awaitLeader();
    second.writeAndAwait("meanwhile");
    group.awaitOnAll("meanwhile");

    assertThat(second.term()).isGreaterThan(first.term());
    for (TestRaftMember manager : group.all()) {
      assertThat(manager.newestTerm()).as(manager.id()).isEqualTo(second.term());
    }
    assertThat(second.has("before")).isTrue();
    group
        .restart(first.id())
        .await("what it missed", copy -> copy.has("before") && copy.has("meanwhile"));
  }

  @Test
  void aLeaderThatIsCutOffLosesLeadershipAndItsUnconfirmedWrite() throws Exception {
    group.found("a", "b", "c");
    TestRaftMember cutOff = group.awaitLeader();
    cutOff.writeAndAwait("before");
    group.awaitOnAll("before");

    group.network.cut(cutOff.id());
    var unconfirmed = cutOff.write("lost").toCompletableFuture();
    TestRaftMember next = group.awaitLeader();
    next.writeAndAwait("kept");
    cutOff.await("the loss of leadership", copy -> !copy.leads());
    assertThatThrownBy(unconfirmed::get).hasMessageContaining("not known");

    group.network.heal();
    cutOff.await("what the others agreed on", copy -> copy.has("kept"));
    assertThat(cutOff.has("lost")).isFalse();
    assertThat(cutOff.state().services()).isEqualTo(next.state().services());
  }

  @Test
  void anEntryOfAnEarlierLeadershipIsRefused() throws Exception {
    group.found("a");
    TestRaftMember manager = group.awaitLeader();
    manager.writeAndAwait("before");
    var stale = manager.entry("stale");
    group.stop("a");
    TestRaftMember again = group.restart("a");
    again.await("leadership", TestRaftMember::leads);

    assertThatThrownBy(() -> again.log.propose(stale).toCompletableFuture().get())
        .hasMessageContaining("does not lead in term " + stale.term());
    assertThat(again.has("stale")).isFalse();
  }

  @Test
  void aBarrierOnAFollowerMeansThatItHasSeenAllThatWasConfirmed() throws Exception {
    group.found("a", "b", "c");
    TestRaftMember follower = group.follower();
    for (int i = 1; i <= 10; i++) {
      group.awaitLeader().writeAndAwait("s" + i);
      follower.log.barrier().toCompletableFuture().get();
      assertThat(follower.has("s" + i)).isTrue();
    }
  }

  @Test
  void aLeaderThatIsCutOffAnswersNoBarrierThoughItHasAnsweredOneAtThatIndex() throws Exception {
    TestRaftMember leader = leaderOfPatientGroup("b", "c");
    leader.log.barrier().toCompletableFuture().get();

    group.network.cut("a");

    assertNoMajority(leader);
    assertThat(leader.leads()).isTrue();
  }

  @Test
  void aFollowerInAMinorityWithItsLeaderAnswersNoBarrier() throws Exception {
    leaderOfPatientGroup("b", "c", "d", "e");
    group.get("b").log.barrier().toCompletableFuture().get();

    List.of("c", "d", "e").forEach(group.network::cut);

    assertNoMajority(group.get("b"));
    group.network.heal();
    group.network.cut("e");
    group.get("b").log.barrier().toCompletableFuture().get();
  }

  @Test
  void aLeaderAnswersBarriersWhicheverFollowerIsCutOffOrHangs() throws Exception {
    TestRaftMember leader = leaderOfPatientGroup("b", "c");
    for (Consumer<String> fault :
        List.<Consumer<String>>of(group.network::cut, group.network::stall)) {
      // The second fault strikes the follower that has confirmed the previous barrier.
      for (String follower : List.of("b", "c")) {
        fault.accept(follower);
        try {
          assertThat(leader.log.barrier()).succeedsWithin(Duration.ofSeconds(60));
        } finally {
          group.network.heal();
        }
      }
    }
  }

  @Test
  void aFollowerOfThreeAnswersABarrierWithItsLeaderButNotWithTheOtherFollower() throws Exception {
    leaderOfPatientGroup("b", "c");
    group.network.cut("c");
    group.get("b").log.barrier().toCompletableFuture().get();

    group.network.heal();
    group.network.cut("a");

    assertThatThrownBy(() -> group.get("b").log.barrier().toCompletableFuture().get())
        .hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  void aFollowerOfFourDoesNotCountItsLeaderTwice() throws Exception {
    leaderOfPatientGroup("b", "c", "d");
    group.get("b").log.barrier().toCompletableFuture().get();

    List.of("c", "d").forEach(group.network::cut);

    assertNoMajority(group.get("b"));
  }

  @Test
  void barriersWriteNothing() throws Exception {
    leaderOfPatientGroup("b", "c");
    for (int i = 0; i < 50; i++) {
      for (TestRaftMember manager : group.all()) {
        manager.log.barrier().toCompletableFuture().get();
      }
    }
    group.stopAll();

    RecoveryPlan plan = RaftRecovery.plan(directory.resolve("a"), group.options("a").keys());
    assertThat(plan.lastIndex()).as("the term, two for each member, one write").isEqualTo(5);
  }

  /** Starts a group that manager a leads, with timeouts so long that it stays the leader. */
  private TestRaftMember leaderOfPatientGroup(String... followers) throws Exception {
    group.timing(new RaftTiming(Duration.ofHours(1), Duration.ofMillis(50))).found("a");
    TestRaftMember leader = group.awaitLeader();
    for (String id : followers) {
      group.start(group.options(id));
      leader.log.add(id).toCompletableFuture().get();
    }
    leader.writeAndAwait("before");
    group.awaitOnAll("before");
    return leader;
  }

  private static void assertNoMajority(TestRaftMember manager) {
    assertThatThrownBy(() -> manager.log.barrier().toCompletableFuture().get())
        .hasCauseInstanceOf(UnavailableException.class)
        .hasMessageContaining("a leader that a majority confirms");
  }

  @Test
  void snapshotsReplaceTheEntriesThatTheyCover() throws Exception {
    group.snapshotAfter(6_000).found("a");
    TestRaftMember manager = group.awaitLeader();
    for (int i = 1; i <= 120; i++) {
      manager.writeAndAwait("s" + i);
    }
    group.stop("a");

    TestRaftMember again = group.restart("a");
    again.await("all", copy -> copy.state().revision() == 120);
    assertThat(again.restored()).isEqualTo(1);
    assertThat(again.state().services()).isEqualTo(manager.state().services());
  }

  @Test
  void aManagerThatWasAwayForLongGetsASnapshot() throws Exception {
    group.snapshotAfter(6_000).found("a", "b", "c");
    String away = group.follower().id();
    group.stop(away);
    TestRaftMember leader = group.awaitLeader();
    for (int i = 1; i <= 150; i++) {
      leader.writeAndAwait("s" + i);
    }

    TestRaftMember back = group.restart(away);
    back.await("all", copy -> copy.state().revision() == 150);
    assertThat(back.state().services()).isEqualTo(leader.state().services());
    assertThat(back.restored()).isPositive();
  }

  @Test
  void nothingIsConfirmedOnceTheDirectoryIsDeleted() throws Exception {
    group.found("a");
    TestRaftMember manager = group.awaitLeader();
    manager.writeAndAwait("before");

    LocalFiles.deleteTree(directory.resolve("a"));

    manager.await("the loss of leadership", copy -> !copy.leads());
    assertThatThrownBy(() -> manager.log.barrier().toCompletableFuture().get())
        .hasMessageContaining("takes no part in the swarm")
        .hasMessageContaining("the directory was deleted");
    assertThat(manager.has("before")).isTrue();
  }

  @Test
  void oversizedEntryIsRefusedWithTheLimitAndTheGroupKeepsWorking() throws Exception {
    group.found("a", "b", "c");
    TestRaftMember leader = group.awaitLeader();
    leader.writeAndAwait("before");
    ServiceSpec large =
        ServiceSpec.of("large", "image").withLabels(Map.of("text", "x".repeat(9 << 20)));
    LogEntry entry =
        new LogEntry(
            leader.term(),
            leader.state().revision() + 1,
            Instant.EPOCH,
            List.of(Service.create(new ServiceId(1, 2), large)),
            List.of());

    assertThatThrownBy(() -> leader.log.propose(entry).toCompletableFuture().get())
        .hasMessageContaining("the limit is 8323072 bytes");

    TestRaftMember next = group.awaitLeaderAfter(leader.term());
    next.writeAndAwait("after");
    group.awaitOnAll("after");
  }
}
