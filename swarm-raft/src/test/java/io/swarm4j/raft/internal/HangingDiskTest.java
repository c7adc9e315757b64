package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a manager whose disk hangs reports the problem, and does not block a majority that
 * can still write.
 */
@Timeout(120)
@Tag("slow")
class HangingDiskTest {

  private final HangingDisk disk = new HangingDisk();

  @TempDir private Path directory;
  private TestGroup group;

  @AfterEach
  void close() {
    disk.release();
    group.close();
  }

  private TestRaftMember found(String... ids) throws Exception {
    group = new TestGroup(directory).timing(RaftTiming.IN_PROCESS).found(ids);
    group.awaitLeader().writeAndAwait("before");
    group.awaitOnAll("before");
    return group.awaitLeader();
  }

  @Test
  void theLeaderGivesWayAndCatchesUpWhenItsDiskAnswers() throws Exception {
    TestRaftMember stalled = found("a", "b", "c");
    disk.hang(stalled.id());
    var _ = stalled.write("held-up");

    group.awaitLeaderAfter(stalled.term()).writeAndAwait("during");
    assertThat(stalled.leads()).isFalse();
    stalled.await("the trouble", one -> one.log.trouble().isPresent());
    assertThat(stalled.log.trouble().orElseThrow())
        .contains("cannot write", directory.resolve(stalled.id()).toString());

    disk.release();
    stalled.await("the recovery", one -> one.has("during") && one.log.trouble().isEmpty());
  }

  @Test
  void theOnlyManagerKeepsTheLeadAndCompletesItsWrite() throws Exception {
    TestRaftMember stalled = found("a");
    disk.hang(stalled.id());
    CompletableFuture<Void> write = stalled.write("held-up").toCompletableFuture();
    stalled.await("the trouble", one -> one.log.trouble().isPresent());

    disk.release();
    write.get();
    assertThat(stalled.lost()).isZero();
  }
}
