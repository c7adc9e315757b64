package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log.Replica;
import io.swarm4j.store.internal.file.HistoryRoom;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.internal.ThreadStarts;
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
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.StringUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to take Raft snapshots, and writes them on a background thread while entries
 * continue to be applied. The state is immutable, so writing it blocks no other thread. Frequent
 * snapshots make restarts faster but cost disk writes, so the interval grows with the size of the
 * state.
 *
 * <p>The store applies entries on its own thread, so its state may lag behind the position that
 * Ratis has reached. A snapshot therefore records the position of the last log entry that its state
 * is known to contain. The state may also contain some later changes. When those are replayed after
 * a restart, the store recognizes them by their revision and rejects them.
 *
 * <p>This class owns the snapshot directory and the recent mapping from log positions to revisions.
 * Its monitor guards the scheduling state.
 */
final class RaftSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftSnapshots.class);

  /**
   * The number of recent log entries for which the resulting store revision is remembered. A
   * snapshot needs this mapping to find the log position of the state that it contains. No snapshot
   * is taken while the store lags behind the log by more entries than this.
   */
  private static final int REMEMBERED = 4096;

  /**
   * The minimum time between a snapshot and a following early snapshot. An early snapshot is taken
   * before the log has grown to the regular size threshold. It speeds up a restart when the log has
   * many small entries, because each entry takes time to replay.
   */
  private static final Duration EARLY_MIN_INTERVAL = Duration.ofSeconds(10);

  /**
   * The divisor that gives the size threshold for an early snapshot. An early snapshot is taken
   * before the new log entries reach the regular threshold, but only if their size in bytes is at
   * least the regular threshold divided by this number.
   */
  private static final int EARLY_THRESHOLD_DIVISOR = 512;

  /**
   * Makes early snapshots rarer when the state is large. The size of the last snapshot is divided
   * by this number. At least that many bytes must be appended to the log before an early snapshot
   * is taken.
   */
  private static final int EARLY_SIZE_DIVISOR = 16;

  /**
   * The minimum pause between a snapshot and the next early snapshot, as a multiple of the time
   * that the last snapshot took. A snapshot is early if the log has not yet reached the regular
   * size threshold.
   */
  private static final int EARLY_INTERVAL_FACTOR = 50;

  /**
   * Determines whether a final snapshot is taken at shutdown. The size of the log entries since the
   * last snapshot must exceed a threshold. That threshold is the smallest size that triggers a
   * snapshot while the manager runs, divided by this number. Replaying that many entries at the
   * next start would take longer than writing the snapshot.
   */
  private static final int SHUTDOWN_THRESHOLD_DIVISOR = 8;

  /**
   * Maximum size of the last snapshot, in bytes, for which another snapshot is taken at shutdown.
   * The limit keeps a shutdown from taking seconds.
   */
  private static final long MAX_SHUTDOWN_SNAPSHOT_BYTES = 32 << 20;

  /**
   * The number of bytes that each new Raft term adds to the log growth that triggers a snapshot.
   * Every term has its own segment file, and one more file slows a restart as much as this many
   * bytes of entries.
   */
  private static final int TERM_BYTES = 4096;

  private final SnapshotStorage storage = new SnapshotStorage();
  private final SnapshotFile format;
  private final ThreadFactory threads;
  private final long after;
  private final Supplier<Instant> clock;
  private final Runnable onTaken;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private volatile @Nullable Path aside;
  private volatile @Nullable Path folder;
  private volatile @Nullable Path received;
  private long bytesSince;
  private long lastSize;
  private long due;
  private long earlyThreshold;
  private Instant nextEarlySnapshot;
  private boolean writing;

  /** Whether a snapshot was requested after the latest one had begun. */
  private boolean requestedSinceStart;

  private boolean closed;

  /**
   * The earliest time for the next attempt to compact the Raft log, or null if no attempt is
   * pending. The first entry that is applied after this time triggers the attempt. The attempt
   * directly after a snapshot may have had no effect, because Ratis deletes nothing until the log
   * has an entry beyond the snapshot.
   */
  private @Nullable Instant compactFrom;

  /** A state that was loaded from a snapshot, and the log position of that snapshot. */
  record Loaded(TermIndex at, View state) {}

  private record Mark(TermIndex at, long revision) {}

  /**
   * Creates the snapshot scheduler.
   *
   * @param after the bytes of new entries that trigger a regular snapshot
   * @param clock supplies the current time
   * @param onTaken called on a background thread when a snapshot allows the log to be compacted
   */
  RaftSnapshots(
      Seal seal, ThreadFactory threads, long after, Supplier<Instant> clock, Runnable onTaken) {
    this.format = new SnapshotFile(seal);
    this.threads = threads;
    this.after = after;
    this.clock = clock;
    this.nextEarlySnapshot = clock.get().plus(EARLY_MIN_INTERVAL);
    this.due = after;
    this.earlyThreshold = after / EARLY_THRESHOLD_DIVISOR;
    this.onTaken = onTaken;
  }

  void open(RaftStorage raft) throws IOException {
    storage.init(raft);
    folder = raft.getStorageDir().getStateMachineDir().toPath();
    received = raft.getStorageDir().getTmpDir().toPath();
    Files.deleteIfExists(CommitMark.file(raft.getStorageDir().getRoot().toPath()));
  }

  /** Deletes the incompletely received snapshots of a member, which may fill its disk. */
  static void deleteIncomplete(Path group) throws IOException {
    for (Path file : FileTrees.list(group.resolve("tmp"))) {
      if (Files.isDirectory(file)) {
        LocalFiles.deleteTree(file);
      }
    }
  }

  /**
   * Syncs a snapshot that was received from the leader, and moves the previous snapshots aside.
   *
   * <p>To install the snapshot, Ratis pauses the state machine and renames the snapshot's
   * directory. It then immediately deletes the log, so the new snapshot must be durable by then.
   * Ratis would move the previous snapshots aside itself, but it deletes them if that fails,
   * although the installation can still fail too.
   */
  void prepareInstallation() {
    try {
      FileTrees.sync(Objects.requireNonNull(received));
      aside =
          Files.move(
              folder(),
              folder().resolveSibling(LogFiles.REPLACED + StringUtils.currentDateTime()),
              StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failed) {
      // This aborts the installation, and the leader sends the snapshot again.
      throw new UncheckedIOException(failed);
    }
  }

  /** Rescans the snapshot directory after a snapshot from the leader has been installed. */
  void rescan() throws IOException {
    if (storage.loadLatestSnapshot() == null) {
      throw new IOException("the snapshot from the leader cannot be read from " + folder());
    }
  }

  /**
   * Moves the previous snapshots back if Ratis has failed to rename the received snapshot, and
   * returns whether that was the case.
   */
  boolean undoFailedInstallation() throws IOException {
    if (!Files.notExists(folder())) {
      return false;
    }
    Files.move(Objects.requireNonNull(aside), folder(), StandardCopyOption.ATOMIC_MOVE);
    return true;
  }

  /** Deletes the folders that installations have moved aside, unless one has a newer snapshot. */
  void deleteReplaced() {
    try {
      for (Path other : FileTrees.list(folder().resolveSibling("."))) {
        if (FileTrees.name(other).startsWith(LogFiles.REPLACED)
            && FileTrees.list(other).stream().noneMatch(this::isNewerSnapshot)) {
          syncInstalled();
          LocalFiles.deleteTree(other);
        }
      }
    } catch (IOException failed) {
      LOG.warn(
          "the replaced snapshots beside {} were not deleted: {}", folder(), failed.toString());
    }
  }

  private boolean isNewerSnapshot(Path file) {
    return SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(FileTrees.name(file)).matches()
        && LogFiles.lastEntryOf(file).getIndex() > newestIndex();
  }

  synchronized boolean isWriting() {
    return writing;
  }

  /** Checks the newest snapshot against its digest, which needs no key. */
  boolean isIntact() throws IOException {
    FileInfo file = Objects.requireNonNull(storage.getLatestSnapshot()).getFile();
    return MD5FileUtil.computeMd5ForFile(file.getPath().toFile()).equals(file.getFileDigest());
  }

  /** Syncs the renaming with which Ratis has installed a snapshot from the leader. */
  void syncInstalled() throws IOException {
    DirectorySync.sync(folder().resolveSibling("."));
  }

  StateMachineStorage storage() {
    return storage;
  }

  long newestIndex() {
    SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
    return newest == null ? -1 : newest.getIndex();
  }

  /** Reads the newest snapshot, or returns null if there is none. */
  @Nullable Loaded load() throws IOException {
    SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
    if (newest == null) {
      return null;
    }
    synchronized (this) {
      marks.clear();
      bytesSince = 0;
      // Delays the first log compaction, to give the server time to start.
      compactFrom = clock.get().plus(EARLY_MIN_INTERVAL);
      schedule(newest.getFile().getFileSize());
    }
    return new Loaded(newest.getTermIndex(), format.read(newest.getFile().getPath()));
  }

  /** Records that an entry was applied, and starts a snapshot if one is due. */
  synchronized void applied(TermIndex at, long revision, int bytes, Replica replica) {
    if (marks.isEmpty()) {
      // A member may wait long for a leader before it replays its log. A snapshot at the start
      // of the replay would save nothing, and would postpone the next one.
      postponeEarlySnapshot(Duration.ZERO);
    } else if (marks.getLast().at.getTerm() != at.getTerm()) {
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
      // The log would never be compacted if each entry started a snapshot instead.
      boolean compactFirst = compactFrom != null && hasCome(compactFrom);
      Runnable work =
          () -> {
            if (compactFirst) {
              onTaken.run();
            }
            write(replica, onTaken);
          };
      // If the JVM has no thread, the next entry tries again.
      if (ThreadStarts.tryStart(threads.newThread(work))) {
        writing = true;
        bytesSince = 0;
        requestedSinceStart = false;
      }
    } else if (compactFrom != null
        && hasCome(compactFrom)
        && ThreadStarts.tryStart(threads.newThread(onTaken))) {
      compactFrom = null;
    }
  }

  private boolean isDue() {
    return bytesSince >= due || (bytesSince >= earlyThreshold && hasCome(nextEarlySnapshot));
  }

  private boolean hasCome(Instant time) {
    return !clock.get().isBefore(time);
  }

  /** Sets the thresholds for the next snapshot, based on the size of the last snapshot. */
  private void schedule(long size) {
    lastSize = size;
    due = requestedSinceStart ? 0 : Math.max(after, size);
    earlyThreshold = Math.max(after / EARLY_THRESHOLD_DIVISOR, size / EARLY_SIZE_DIVISOR);
  }

  private void postponeEarlySnapshot(Duration taken) {
    Duration share = taken.multipliedBy(EARLY_INTERVAL_FACTOR);
    nextEarlySnapshot =
        clock.get().plus(share.compareTo(EARLY_MIN_INTERVAL) > 0 ? share : EARLY_MIN_INTERVAL);
  }

  /**
   * Makes the next applied entry trigger a snapshot. A snapshot that is being written does not
   * count, because it has an earlier state and may use an earlier key.
   */
  synchronized void requestSnapshot() {
    due = 0;
    requestedSinceStart = true;
  }

  /**
   * Writes a final snapshot if that saves the next start from replaying many entries. Blocks, and
   * must be called after {@link #close}.
   */
  void writeLast(Replica replica) {
    synchronized (this) {
      if (bytesSince <= earlyThreshold / SHUTDOWN_THRESHOLD_DIVISOR
          || lastSize > MAX_SHUTDOWN_SNAPSHOT_BYTES) {
        return;
      }
      bytesSince = 0;
    }
    write(replica, this::deleteOlder);
  }

  /**
   * Deletes all snapshots but the newest. This is only needed after shutdown, because a running
   * Ratis server deletes them when it compacts the log.
   */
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
      LOG.warn(
          "a snapshot could not be written; the log keeps growing until a snapshot succeeds",
          failed);
    } finally {
      synchronized (this) {
        postponeEarlySnapshot(Duration.between(begun, clock.get()));
        writing = false;
        notifyAll();
      }
    }
  }

  /**
   * Stops starting snapshots, and waits for a snapshot that is being written, so that the directory
   * can be reused afterwards.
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

  /**
   * Returns the Raft log position at which a snapshot of the given revision belongs. This is the
   * last applied entry that did not advance the state beyond that revision. Returns null if that
   * entry is no longer remembered.
   */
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
    MD5Hash digest;
    try {
      digest = format.write(temporary, state);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    // This also syncs the folder, which must happen before Ratis deletes the files that the
    // snapshot replaces.
    SnapshotFile.writeDigest(target, digest);
    storage.updateLatestSnapshot(
        new SingleFileSnapshotInfo(new FileInfo(target, digest), at.getTerm(), at.getIndex()));
    return Files.size(target);
  }
}
