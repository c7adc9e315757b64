package io.swarm4j.raft;

import io.swarm4j.store.Log.Replica;
import io.swarm4j.store.View;
import io.swarm4j.store.file.HistoryRoom;
import io.swarm4j.store.seal.SafeFile;
import io.swarm4j.store.seal.Seal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of the state, written on a thread of their own while entries continue to be applied.
 *
 * <p>The state is a value that never changes, so that writing it blocks no other thread. The
 * store's loop may lag behind what the log has applied; a snapshot is therefore labelled with the
 * last entry whose revision its state has reached. Entries behind that label that are part of it
 * already are refused on replay by their revision.
 */
final class RaftSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftSnapshots.class);

  /** Entries that a store's loop may lag behind; a state that is older is not labelled. */
  private static final int REMEMBERED = 4096;

  /**
   * Shortest time between two snapshots that are not due yet: a manager that starts again has fewer
   * entries to repeat, each of which takes its time, however short it is.
   */
  private static final Duration REST = Duration.ofSeconds(10);

  /** Part of the bytes that make a snapshot due from which one is taken after that time. */
  private static final int SOONER = 512;

  /** The same for a state that is large, in relation to its size. */
  private static final int SOONER_THAN_SIZE = 16;

  /** That time, in relation to how long the last snapshot took. */
  private static final int SHARE = 50;

  /** Part of those bytes from which one is taken at the end: to repeat them would take longer. */
  private static final int AT_THE_END = 8;

  /** Largest snapshot after which one is taken at the end, so that this does not take seconds. */
  private static final long LARGEST_AT_THE_END = 32 << 20;

  /** Each term has a file of its own, which delays a start as much as these bytes of entries. */
  private static final int TERM_BYTES = 4096;

  private final SnapshotStorage storage = new SnapshotStorage();
  private final SnapshotFile format;
  private final ThreadFactory threads;
  private final long after;
  private final Supplier<Instant> clock;
  private final Runnable onTaken;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private volatile @Nullable Path folder;
  private volatile @Nullable Path received;
  private long bytesSince;
  private long lastSize;
  private long due;
  private long dueAfterRest;
  private Instant nextAfterRest;
  private boolean writing;
  private boolean closed;

  /**
   * Ratis drops no entries while a snapshot has them all: the next entry from this time on makes up
   * for that. Null if nothing is owed.
   */
  private @Nullable Instant compactFrom;

  /** What was read at the start. */
  record Loaded(TermIndex at, View state) {}

  private record Mark(TermIndex at, long revision) {}

  /**
   * Makes them.
   *
   * @param after bytes of entries from which a snapshot is due
   * @param clock the current time
   * @param onTaken told on a thread of this class when a snapshot makes entries needless
   */
  RaftSnapshots(
      Seal seal, ThreadFactory threads, long after, Supplier<Instant> clock, Runnable onTaken) {
    this.format = new SnapshotFile(seal);
    this.threads = threads;
    this.after = after;
    this.clock = clock;
    this.nextAfterRest = clock.get().plus(REST);
    this.due = after;
    this.dueAfterRest = after / SOONER;
    this.onTaken = onTaken;
  }

  void open(RaftStorage raft) throws IOException {
    storage.init(raft);
    folder = raft.getStorageDir().getStateMachineDir().toPath();
    received = raft.getStorageDir().getTmpDir().toPath();
    FileTrees.delete(received);
  }

  /**
   * Forces a snapshot that has arrived to the disk. Ratis does not, and deletes the former snapshot
   * and the log right after it has paused the state machine and renamed the new one's folder.
   */
  void syncReceived() {
    try {
      FileTrees.sync(Objects.requireNonNull(received));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed); // it is not installed, and the leader sends it again
    }
  }

  /** Looks again for the newest snapshot: the leader has sent one. */
  void reopen() {
    SafeFile.syncDirectory(folder().resolveSibling("."));
    storage.loadLatestSnapshot();
  }

  StateMachineStorage storage() {
    return storage;
  }

  long newestIndex() {
    SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
    return newest == null ? -1 : newest.getIndex();
  }

  /** Reads the newest snapshot; null if there is none. */
  @Nullable Loaded load() throws IOException {
    SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
    if (newest == null) {
      return null;
    }
    synchronized (this) {
      marks.clear();
      bytesSince = 0;
      compactFrom = clock.get().plus(REST); // when the server has started
      schedule(newest.getFile().getFileSize());
    }
    return new Loaded(newest.getTermIndex(), format.read(newest.getFile().getPath()));
  }

  /** Notes that an entry was applied, and begins a snapshot if one is due. */
  synchronized void applied(TermIndex at, long revision, int bytes, Replica replica) {
    if (!marks.isEmpty() && marks.getLast().at.getTerm() != at.getTerm()) {
      bytesSince += TERM_BYTES;
    }
    marks.add(new Mark(at, revision));
    if (marks.size() > REMEMBERED) {
      marks.remove();
    }
    bytesSince += bytes;
    if (writing || closed) {
      return;
    }
    if (isDue()) {
      writing = true;
      bytesSince = 0;
      threads.newThread(() -> write(replica, onTaken)).start();
    } else if (compactFrom != null && hasCome(compactFrom)) {
      compactFrom = null;
      threads.newThread(onTaken).start();
    }
  }

  private boolean isDue() {
    return bytesSince >= due || (bytesSince >= dueAfterRest && hasCome(nextAfterRest));
  }

  private boolean hasCome(Instant time) {
    return !clock.get().isBefore(time);
  }

  /** What follows on a snapshot of that size. */
  private void schedule(long size) {
    lastSize = size;
    due = Math.max(after, size);
    dueAfterRest = Math.max(after / SOONER, size / SOONER_THAN_SIZE);
  }

  private void rest(Duration taken) {
    Duration share = taken.multipliedBy(SHARE);
    nextAfterRest = clock.get().plus(share.compareTo(REST) > 0 ? share : REST);
  }

  /** The next entry makes a snapshot due. */
  synchronized void hurry() {
    due = 0;
  }

  /** Spares the next start many entries. To be called once closed; blocks. */
  void writeLast(Replica replica) {
    synchronized (this) {
      if (bytesSince <= dueAfterRest / AT_THE_END || lastSize > LARGEST_AT_THE_END) {
        return;
      }
      bytesSince = 0;
    }
    write(replica, this::deleteOlder);
  }

  /** While Ratis runs, it does so when it compacts the log. */
  private void deleteOlder() {
    try {
      storage.cleanupOldSnapshots(
          new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
              return 1;
            }
          });
    } catch (IOException failed) {
      LOG.info("an older snapshot was not deleted: {}", failed.toString());
    }
  }

  private void write(Replica replica, Runnable then) {
    Instant begun = clock.get();
    try {
      View state = replica.state();
      Mark label = label(state.revision());
      if (label != null && label.at.getIndex() > newestIndex()) {
        long size = HistoryRoom.write(state, folder(), each -> write(label.at, each));
        synchronized (this) {
          schedule(size);
          compactFrom = begun;
        }
        then.run();
      }
    } catch (IOException | RuntimeException failed) {
      LOG.warn("no snapshot was taken; the log grows until one succeeds", failed);
    } finally {
      synchronized (this) {
        rest(Duration.between(begun, clock.get()));
        writing = false;
        notifyAll();
      }
    }
  }

  /**
   * Begins no further one, and waits for the one that is being written: the directory is the next
   * owner's afterwards.
   */
  @Override
  public synchronized void close() {
    closed = true;
    try {
      while (writing) {
        wait();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  Path folder() {
    return Objects.requireNonNull(folder);
  }

  /** The last entry that is part of a state of that revision. */
  private synchronized @Nullable Mark label(long revision) {
    Mark last = null;
    for (Mark mark : marks) {
      if (mark.revision > revision) {
        break;
      }
      last = mark;
    }
    return last;
  }

  private long write(TermIndex at, View state) throws IOException {
    Path target = storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
    Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
    MD5Hash digest = format.write(temporary, state);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    MD5FileUtil.saveMD5File(target.toFile(), digest);
    SafeFile.syncDirectory(folder()); // from the next line on, what it replaces may be deleted
    storage.updateLatestSnapshot(
        new SingleFileSnapshotInfo(new FileInfo(target, digest), at.getTerm(), at.getIndex()));
    return Files.size(target);
  }
}
