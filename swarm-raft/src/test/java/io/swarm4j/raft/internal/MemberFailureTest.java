package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.internal.seal.KeyRing;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a member that cannot continue either recovers automatically or reports its failure.
 */
@Timeout(60)
@Tag("slow")
class MemberFailureTest {
  @TempDir private Path directory;
  private TestGroup group;
  private TestRaftMember leader;

  @BeforeEach
  void found() throws Exception {
    group = new TestGroup(directory).snapshotAfter(2048).found("a");
    leader = group.awaitLeader();
    leader.writeAndAwait("first");
  }

  @AfterEach
  void close() {
    group.close();
  }

  /** Adds a member that receives a snapshot encrypted with a key that it does not have. */
  private TestRaftMember joinAfterRotation(Supplier<KeyRing> keys) throws Exception {
    leader.log.rotateKeys().toCompletableFuture().get();
    for (int i = 1; group.hasEntriesOfTheBeginning("a"); i++) {
      leader.writeAndAwait("s" + i);
    }
    TestRaftMember newcomer = group.start(group.options("b").withMissingKeys(keys));
    var _ = leader.log.add("b");
    return newcomer;
  }

  @Test
  void missedKeysAreAskedForUntilTheyCome() throws Exception {
    AtomicInteger questions = new AtomicInteger();

    TestRaftMember newcomer =
        joinAfterRotation(() -> {
          if (questions.incrementAndGet() < 3) {
            throw new UnavailableException("no manager leads");
          }
          return leader.log.keys();
        });

    newcomer.await("the state", copy -> copy.has("first"));
    assertThat(newcomer.failure()).isNull();
  }

  @Test
  void aMemberThatWaitsForKeysCanBeClosed() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    TestRaftMember newcomer =
        joinAfterRotation(() -> {
          asked.countDown();
          throw new UnavailableException("no manager leads");
        });
    asked.await();

    group.stop("b");

    assertThat(newcomer.has("first")).isFalse();
    assertThat(newcomer.failure()).isNull();
  }

  @Test
  void entryThatCannotBeAppliedFailsTheMemberAndItsReads() throws Exception {
    TestRaftMember newcomer =
        joinAfterRotation(() -> {
          throw new IllegalStateException("the vault is gone");
        });

    newcomer.await("the failure", copy -> copy.failure() != null);

    assertThat(newcomer.failure()).hasMessageContainingAll("takes no part", "the vault is gone");
    assertThatThrownBy(() -> newcomer.log.barrier().toCompletableFuture().get())
        .hasMessageContaining("the vault is gone");
  }

  @Test
  void memberClosedByRatisReportsAFailureAndStopsLeading() throws Exception {
    division("a").close();

    leader.await("the failure", copy -> copy.failure() != null);

    assertThat(leader.failure()).hasMessageContainingAll("manager a", "Start the node again");
    assertThat(leader.leads()).isFalse();
  }

  @Test
  @SuppressWarnings("ReferenceEquality")
  void aNewcomerThatRatisClosesIsOpenedAgainAndCanBeAdded() throws Exception {
    TestRaftMember newcomer = group.start(group.options("b"));
    RaftServer first = server("b");

    division("b").close();

    newcomer.await("a new server", copy -> server("b") != null && server("b") != first);
    leader.log.add("b").toCompletableFuture().get();
    newcomer.await("the state", copy -> copy.has("first"));
    assertThat(newcomer.failure()).isNull();
  }

  @Test
  void logWriterThatHasDiedIsNotTakenForAHangingDisk() throws Exception {
    HangingDisk disk = new HangingDisk();
    CompletableFuture<Void> hanging = disk.hang("a");
    leader.write("lost");
    hanging.get();

    disk.end(new OutOfMemoryError("test"));

    leader.await("the failure", copy -> copy.failure() != null);
    assertThat(leader.failure()).hasMessageContaining("the thread that writes its log has ended");
  }

  private RaftServer server(String id) {
    return group.network.reach(id, id);
  }

  private RaftServer.Division division(String id) throws Exception {
    return server(id).getDivision(RaftGroupId.valueOf(leader.log.group()));
  }
}
