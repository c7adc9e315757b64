package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSnapshotsTest {
  private final Seal seal = new Seal(KeyRing.create(Chance.secure()), Chance.secure());
  private final VirtualTime time = new VirtualTime(1);
  private final Semaphore compactions = new Semaphore(0);
  private final RaftSnapshots snapshots = snapshots(1);

  private RaftSnapshots snapshots(long after) {
    return new RaftSnapshots(
        seal, new RealTime().newThreads("snapshot"), after, time::now, compactions::release);
  }

  /** A replica whose {@code state()} blocks until the test releases it. */
  private static final class HeldReplica implements Log.Replica {
    final CountDownLatch asked = new CountDownLatch(1);
    final CountDownLatch released = new CountDownLatch(1);
    volatile Thread reader;

    @Override
    public View state() {
      reader = Thread.currentThread();
      asked.countDown();
      try {
        released.await();
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
      return View.EMPTY;
    }

    @Override
    public void restore(View view) {}

    @Override
    public void committed(LogEntry entry) {}

    @Override
    public void termBegan(long term) {}

    @Override
    public void leadershipGained(long term) {}

    @Override
    public void leadershipLost() {}
  }

  @Test
  void closingWaitsForTheSnapshotThatIsBeingWritten() throws Exception {
    HeldReplica replica = new HeldReplica();
    snapshots.applied(TermIndex.valueOf(1, 1), 1, 10, replica);
    replica.asked.await();

    Thread closing = new Thread(snapshots::close);
    closing.start();
    while (closing.getState() != Thread.State.WAITING) {
      assertThat(closing.getState()).isNotEqualTo(Thread.State.TERMINATED);
      Thread.onSpinWait();
    }
    replica.released.countDown();
    closing.join();
  }

  @Test
  void noSnapshotBeginsOnceClosed() {
    HeldReplica replica = new HeldReplica();
    replica.released.countDown();
    snapshots.close();

    snapshots.applied(TermIndex.valueOf(1, 1), 1, 10, replica);

    snapshots.close(); // This would wait for a snapshot that had started.
    assertThat(replica.asked.getCount()).isEqualTo(1);
  }

  @Test
  void replayAfterALongWaitForALeaderDoesNotBeginWithASnapshot() {
    HeldReplica replica = new HeldReplica();
    replica.released.countDown();
    try (RaftSnapshots rare = snapshots(8_000)) {
      time.advance(Duration.ofMinutes(1));
      rare.applied(TermIndex.valueOf(1, 1), 1, 2_000, replica);
      rare.applied(TermIndex.valueOf(1, 2), 2, 2_000, replica);
    }

    assertThat(replica.asked.getCount()).isEqualTo(1);
  }

  @Test
  void fewerEntriesMakeASnapshotDueOnceTheLastIsSomeTimeAgo() throws Exception {
    HeldReplica replica = new HeldReplica();
    replica.released.countDown();
    try (RaftSnapshots rare = snapshots(8_000)) {
      rare.applied(TermIndex.valueOf(1, 1), 1, 2_000, replica);
      assertThat(replica.asked.getCount()).isEqualTo(1);

      time.advance(Duration.ofMinutes(1));
      rare.applied(TermIndex.valueOf(1, 2), 2, 10, replica);

      replica.asked.await();
    }
  }

  @Test
  void manyTermsMakeASnapshotDueThoughTheirEntriesAreShort() throws Exception {
    HeldReplica replica = new HeldReplica();
    replica.released.countDown();
    try (RaftSnapshots rare = snapshots(RaftOptions.SNAPSHOT_AFTER)) {
      for (int term = 1; term <= 20; term++) {
        time.advance(Duration.ofSeconds(3));
        rare.applied(TermIndex.valueOf(term, term), term, 10, replica);
      }
    }
    assertThat(replica.asked.getCount()).isZero();
  }

  @Test
  void theLogIsCompactedAgainWithTheEntryAfterASnapshot(@TempDir Path folder) throws Exception {
    HeldReplica replica = new HeldReplica();
    replica.released.countDown();
    try (RaftStorage raft = storage(folder)) {
      try (RaftSnapshots before = snapshots(1)) {
        before.open(raft);
        before.applied(TermIndex.valueOf(1, 1), 0, 10, replica);
        compactions.acquire();
      }
      try (RaftSnapshots after = snapshots(RaftOptions.SNAPSHOT_AFTER)) {
        after.open(raft);
        after.load();
        time.advance(Duration.ofMinutes(1));

        after.applied(TermIndex.valueOf(1, 2), 1, 10, replica);

        assertThat(compactions.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(after.newestIndex()).isEqualTo(1);
      }
    }
  }

  @Test
  void aSnapshotThatIsRequestedDuringAnotherFollowsIt(@TempDir Path folder) throws Exception {
    HeldReplica first = new HeldReplica();
    HeldReplica second = new HeldReplica();
    second.released.countDown();
    try (RaftStorage raft = storage(folder);
        RaftSnapshots rare = snapshots(8_000)) {
      rare.open(raft);
      rare.applied(TermIndex.valueOf(1, 1), 0, 8_000, first);
      first.asked.await();
      rare.requestSnapshot();
      first.released.countDown();
      first.reader.join();

      rare.applied(TermIndex.valueOf(1, 2), 0, 10, second);
    }

    assertThat(second.asked.getCount()).isZero();
  }

  @Test
  void aFileInTheFolderIsNoSnapshotBeforeItIsReportedAsComplete(@TempDir Path folder)
      throws Exception {
    try (RaftStorage raft = storage(folder)) {
      snapshots.open(raft);
      Files.createFile(snapshots.folder().resolve("snapshot.1_7"));
      assertThat(snapshots.storage().getLatestSnapshot()).isNull();

      snapshots.rescan();

      assertThat(snapshots.newestIndex()).isEqualTo(7);
    }
  }

  private static RaftStorage storage(Path folder) throws IOException {
    RaftStorage raft =
        RaftStorage.newBuilder()
            .setDirectory(folder.toFile())
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build();
    raft.initialize();
    return raft;
  }
}
