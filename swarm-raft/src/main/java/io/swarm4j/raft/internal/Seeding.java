package io.swarm4j.raft.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

/** Creates the directories of the managers of a new Raft group that starts with a given state. */
final class Seeding {
  private static final long TIMEOUT_SECONDS = 60;

  private Seeding() {}

  /**
   * Creates the directory of a manager that is the only member of a new group, and that starts with
   * the given state.
   */
  static void seed(Path directory, String id, UUID group, KeyRing keys, View state, Time time)
      throws IOException {
    seed(Map.of(id, directory), group, keys, state, time);
  }

  /**
   * Creates a new Raft group that starts with the given state. The group is run briefly, until
   * every manager has the first log entry. The state is then written to each manager's directory as
   * the snapshot at that entry.
   *
   * @param directories the directory of each manager, by id
   */
  static void seed(Map<String, Path> directories, UUID group, KeyRing keys, View state, Time time)
      throws IOException {
    bootstrapGroup(directories, group, keys, time);
    SnapshotFile format = new SnapshotFile(new Seal(keys, Chance.secure()));
    for (Path directory : directories.values()) {
      long term = DiskState.read(directory, keys).firstTerm();
      Path folder = directory.resolve(group.toString()).resolve(LogFiles.SNAPSHOTS);
      Files.createDirectories(folder);
      Path snapshot = folder.resolve(SimpleStateMachineStorage.getSnapshotFileName(term, 0));
      MD5Hash digest = format.write(snapshot, state);
      SnapshotFile.writeDigest(snapshot, digest);
      FileTrees.sync(directory);
    }
  }

  private static void bootstrapGroup(
      Map<String, Path> directories, UUID group, KeyRing keys, Time time) {
    CountDownLatch begun = new CountDownLatch(directories.size());
    JvmNetwork network = new JvmNetwork();
    List<RaftLog> logs = new ArrayList<>();
    try {
      for (Map.Entry<String, Path> member : directories.entrySet()) {
        RaftLog log =
            new RaftLog(
                RaftOptionsBuilder.builder()
                    .id(member.getKey())
                    .group(group)
                    .directory(member.getValue())
                    .founders(List.copyOf(directories.keySet()))
                    .transport(new RaftTransport.InJvm(network))
                    .timing(RaftTiming.IN_PROCESS)
                    .keys(KeyVault.create(member.getValue(), keys))
                    .time(time)
                    .build());
        logs.add(log);
        log.open(new Founder(begun));
      }
      if (!begun.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new UnavailableException(
            "the new Raft group in " + directories.values() + " did not start in time");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "the thread was interrupted while it created a Raft group", stop);
    } finally {
      closeTogether(logs, time);
    }
  }

  /** Closes the logs in parallel, because each takes up to a second to close. */
  private static void closeTogether(List<RaftLog> logs, Time time) {
    ThreadFactory threads = time.newThreads("swarm-raft-seeding");
    CompletableFuture.allOf(
            logs.stream()
                .map(log ->
                    CompletableFuture.runAsync(log::close, work -> threads.newThread(work).start()))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  /**
   * Counts down a latch when a member of the Raft group has applied its first log entry. All data
   * that the log delivers is ignored.
   */
  private static final class Founder implements Log.Replica {
    private final CountDownLatch begun;
    private boolean counted;

    Founder(CountDownLatch begun) {
      this.begun = begun;
    }

    @Override
    public void restore(View state) {}

    @Override
    public void committed(LogEntry entry) {}

    @Override
    public synchronized void termBegan(long term) {
      if (!counted) {
        counted = true;
        begun.countDown();
      }
    }

    @Override
    public void leadershipGained(long term) {}

    @Override
    public void leadershipLost() {}

    @Override
    public View state() {
      return View.EMPTY;
    }
  }
}
