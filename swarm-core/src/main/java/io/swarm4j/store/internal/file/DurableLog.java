package io.swarm4j.store.internal.file;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.DiskSpace;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.codec.RecordCodec;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.ThreadStarts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistent log of a single manager. Entries are encrypted and stored in a checksummed {@link
 * LogFile}, which snapshots keep compact. The manager is the leader as soon as the log is open.
 *
 * <p>An entry is committed once it is on disk. Entries that queue up while the disk is busy are
 * written together. Nothing is replicated, so the log survives a restart but not the loss of its
 * disk.
 *
 * <p>After a full disk has failed a write, the log checks for room every second. It then reads its
 * files again, delivers the entries that they have gained, and begins a new term.
 *
 * <p>This class owns the log file and the data keys, and is thread-safe. Commits are delivered on
 * the {@code swarm-log} thread, and snapshots are written on a separate background thread.
 */
public final class DurableLog implements Log {
  private static final Logger LOG = LoggerFactory.getLogger(DurableLog.class);
  private static final int FULL_ENTRY = 4096;

  /**
   * The associated data for encrypting log entries, which prevents other encrypted data from being
   * accepted as an entry.
   */
  private static final byte[] ENTRY = {'E'};

  /** Number of bytes written since the last snapshot that triggers the next snapshot. */
  private static final long SNAPSHOT_AFTER = 32L << 20;

  private static final Duration ROOM_POLL = Duration.ofSeconds(1);

  private final Path directory;
  private final OpenOptions options;
  private final @Nullable UnlockKey unlockKey;
  private final Time time;
  private final long snapshotAfter;
  private final RecordCodec codec = RecordCodec.create();
  private final AtomicBoolean snapshotting = new AtomicBoolean();
  private final ThreadFactory snapshotThreads;
  private @Nullable Keys keys;
  private volatile @Nullable LogFile file;
  private @Nullable Replica replica;
  private long indexAhead;
  private volatile long term;
  private volatile long delivered;
  private long unsnapshotted;

  /** Guards the following fields, and keeps a reopening apart from the closing. */
  private final Object recovery = new Object();

  private @Nullable LogFile failedFile;
  private @Nullable Loop waitingForRoom;
  private boolean closed;

  /**
   * Creates a log for a directory. The directory is not accessed until {@link #open} is called.
   *
   * @param directory the directory of the log, which is created if it does not exist
   * @param unlockKey the key that decrypts the data keys in the directory, or null if they are not
   *     locked
   */
  public DurableLog(Path directory, OpenOptions options, @Nullable UnlockKey unlockKey, Time time) {
    this(directory, options, unlockKey, time, SNAPSHOT_AFTER);
  }

  DurableLog(
      Path directory,
      OpenOptions options,
      @Nullable UnlockKey unlockKey,
      Time time,
      long snapshotAfter) {
    this.snapshotAfter = snapshotAfter;
    this.unlockKey = unlockKey;
    this.directory = directory;
    this.options = options;
    this.time = time;
    this.snapshotThreads = time.newThreads("swarm-snapshot");
  }

  /**
   * Returns whether a directory contains the log of a single manager.
   *
   * @throws StorageException if the directory exists but cannot be read
   */
  public static boolean isIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      List<String> names = files.map(file -> file.getFileName().toString()).toList();
      return !FileNames.segments(names).isEmpty()
          || !FileNames.snapshots(names).isEmpty()
          || LocalizedNames.areIn(directory);
    } catch (NoSuchFileException none) {
      return false;
    } catch (IOException failed) {
      throw new StorageException(
          directory + " cannot be read: " + FileErrors.reason(failed, directory), failed);
    }
  }

  /**
   * Reads the state from the log in a directory. The log must not be in use, and its data keys must
   * not be locked.
   */
  public static View read(Path directory, Time time) {
    LastState last = new LastState();
    try (DurableLog log = new DurableLog(directory, OpenOptions.defaults(), null, time)) {
      log.open(last);
    }
    return last.state();
  }

  /**
   * Moves the files of a single manager's log, including its data keys, to another directory.
   *
   * @throws CorruptDataException if the files have names with non-ASCII digits, which versions up
   *     to 0.2.0 could write
   * @throws StorageException if the files cannot be moved
   */
  public static void move(Path directory, Path target) {
    try (Stream<Path> files = Files.list(directory)) {
      // Refuses to move log files whose names have non-ASCII digits. Earlier versions did not find
      // such files again, so the files hold a swarm whose state was never copied into another log.
      if (LocalizedNames.areIn(directory)) {
        throw new CorruptDataException(
            directory
                + " contains two swarms, because versions up to 0.2.0 did not find the log of a"
                + " single manager under a locale with non-ASCII digits. Move the files of that log"
                + " (segment-*, snapshot-*, data-keys*) into another directory, where they can be"
                + " opened as a separate swarm");
      }
      Disk moved = NioDisk.at(target);
      for (Path file : files.filter(DurableLog::isLogFile).toList()) {
        Files.move(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
      moved.sync();
      NioDisk.at(directory).sync();
    } catch (IOException failed) {
      throw new StorageException(
          "The log in "
              + directory
              + " cannot be moved to "
              + target
              + ": "
              + FileErrors.reason(failed, target),
          failed);
    }
  }

  private static boolean isLogFile(Path file) {
    List<String> name = List.of(file.getFileName().toString());
    return !FileNames.segments(name).isEmpty()
        || !FileNames.snapshots(name).isEmpty()
        || name.contains(CleanStop.NAME)
        || KeyVault.isPartOfOne(file);
  }

  @Override
  public void open(Replica newReplica) {
    Loader loader = new Loader();
    LogFile opened;
    try {
      opened = LogFile.open(directory, options, time.newThreads("swarm-log"), loader);
    } catch (NewerDataException newer) {
      throw newer.in(directory);
    }
    newReplica.restore(loader.state);
    loader.entries.forEach(newReplica::committed);
    Opened found = opened.opened();
    indexAhead = found.lastIndex() - loader.lastRevision();
    term = Math.max(found.lastTerm(), loader.lastTerm) + 1;
    delivered = loader.lastRevision();
    file = opened;
    replica = newReplica;
    keys().dropUnusedKeys();
    newReplica.leadershipGained(term);
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    LogFile open = file;
    Replica target = replica;
    if (open == null || target == null) {
      return CompletableFuture.failedFuture(
          new UnavailableException("the log in " + directory + " is not open"));
    } else if (entry.term() < term) {
      // The entry may build on entries that a failed write has lost.
      return CompletableFuture.failedFuture(
          new UnavailableException("the log in " + directory + " has begun a new term"));
    }
    byte[] bytes = keys().seal.seal(codec.encode(LogEntry.class, entry), ENTRY);
    CompletableFuture<Long> written = new CompletableFuture<>();
    // Attach the callback before the record is queued. Otherwise it could run on the caller's
    // thread and be reordered with the callbacks on the writer thread.
    CompletionStage<Void> committed =
        written
            .whenComplete((_, failure) -> {
              if (failure instanceof StorageException why) {
                stopped(open, target, why);
              }
            })
            .thenAccept(_ -> {
              delivered = entry.revision();
              target.committed(entry);
              unsnapshotted += bytes.length;
              if (unsnapshotted > snapshotAfter) {
                snapshotLater(open, target);
              }
            });
    open.append(entry.term(), bytes, written);
    return committed;
  }

  @SuppressWarnings("ReferenceEquality") // Each opening of the log has its own object.
  private void stopped(LogFile open, Replica target, StorageException why) {
    synchronized (recovery) {
      if (closed || open != file || open == failedFile) {
        return;
      }
      failedFile = open;
      boolean full = DiskSpace.isFull(directory, why);
      target.failed(full ? DiskSpace.lost("the manager", directory, why) : why);
      if (full) {
        waitingForRoom =
            waitingForRoom == null ? time.newLoop("swarm-log-recovery") : waitingForRoom;
        resumeLater(waitingForRoom, open, target);
      }
    }
  }

  private void resumeLater(Loop loop, LogFile failed, Replica target) {
    loop.schedule(
        ROOM_POLL,
        () -> {
          try {
            if (DiskSpace.hasRoom(directory)) {
              resume(failed, target);
              return;
            }
          } catch (StorageException stillFull) {
            LOG.debug("the log in {} cannot be opened yet", directory, stillFull);
          } catch (SwarmException damaged) {
            LOG.error("the log in {} cannot be opened again", directory, damaged);
            target.failed(new UnavailableException(Failures.message(damaged), damaged));
            return;
          }
          resumeLater(loop, failed, target);
        });
  }

  private void resume(LogFile failed, Replica target) {
    synchronized (recovery) {
      if (closed) {
        return;
      }
      List<LogEntry> unconfirmed = new ArrayList<>();
      long lastIndex = delivered + indexAhead;
      LogFile opened =
          failed.reopen(
              options,
              time.newThreads("swarm-log"),
              new Replay() {
                @Override
                public void snapshot(long index, long snapshotTerm, InputStream image) {
                  // The replica has this state already.
                }

                @Override
                public void record(long index, long entryTerm, ByteBuffer payload) {
                  if (index > lastIndex) {
                    unconfirmed.add(decode(payload));
                  }
                }
              });
      term = term + 1;
      file = opened;
      if (opened.lastIndex() < lastIndex) {
        opened.close();
        throw new CorruptDataException(
            "The log in "
                + directory
                + " has lost confirmed entries while its disk was full; back up the running swarm, and restore it");
      }
      delivered = opened.lastIndex() - indexAhead;
      LOG.info("the disk of {} has room again, so the manager resumes", directory);
      target.leadershipLost();
      unconfirmed.forEach(target::committed);
      target.termBegan(term);
      target.leadershipGained(term);
    }
  }

  private LogEntry decode(ByteBuffer payload) {
    return codec.decode(LogEntry.class, ByteBuffer.wrap(existingKeys().seal.open(payload, ENTRY)));
  }

  private void snapshotLater(LogFile open, Replica source) {
    if (snapshotting.compareAndSet(false, true)) {
      if (ThreadStarts.tryStart(snapshotThreads.newThread(() -> snapshot(open, source)))) {
        unsnapshotted = 0;
      } else {
        snapshotting.set(false); // The next entry tries again.
      }
    }
  }

  private void snapshot(LogFile open, Replica source) {
    try {
      View view = source.state();
      HistoryRoom.write(
          view,
          directory,
          state -> {
            open.snapshot(
                view.revision() + indexAhead, term, out -> keys().format.write(state, out));
            return state;
          });
    } catch (IOException | RuntimeException failed) {
      LOG.warn(
          "a snapshot could not be written; the log in {} keeps growing until a snapshot succeeds",
          directory,
          failed);
    } finally {
      snapshotting.set(false);
    }
  }

  /**
   * Generates a new data key for all further entries, and starts a background snapshot that
   * re-encrypts the whole state with it. Older keys are deleted when the log is next opened and no
   * stored data needs them.
   *
   * @throws UnavailableException if the log is not open
   */
  public void rotateKeys() {
    LogFile open = file;
    Replica source = replica;
    if (open == null || source == null) {
      throw new UnavailableException("the log in " + directory + " is not open");
    }
    keys().rotate();
    snapshotLater(open, source);
  }

  @Override
  public int fullEntrySize(State head) {
    return FULL_ENTRY;
  }

  @Override
  public void close() {
    Loop loop;
    synchronized (recovery) {
      closed = true;
      loop = waitingForRoom;
    }
    if (loop != null) {
      loop.close();
    }
    LogFile open = file;
    if (open != null) {
      open.close();
    }
  }

  /**
   * Returns the data keys, loading or creating them on first use. They are loaded lazily so that
   * this happens while the directory is locked.
   */
  private synchronized Keys keys() {
    Keys present = keys;
    if (present == null) {
      present = new Keys(KeyVault.openOrCreate(directory, unlockKey));
      keys = present;
    }
    return present;
  }

  /**
   * Returns the keys for decrypting the stored log entries and snapshots. Unlike {@link #keys()},
   * this method fails instead of creating new keys if a key file is missing. Creating keys would
   * overwrite the key files that still exist.
   */
  private synchronized Keys existingKeys() {
    if (keys == null) {
      keys = new Keys(KeyVault.open(directory, unlockKey));
    }
    return keys;
  }

  /** A replica that only accumulates the state produced by the log's entries. */
  private static final class LastState implements Replica {
    private View state = View.EMPTY;

    @Override
    public void restore(View restored) {
      state = restored;
    }

    @Override
    public void committed(LogEntry entry) {
      state = entry.appliedTo(state);
    }

    @Override
    public void termBegan(long term) {}

    @Override
    public void leadershipGained(long term) {}

    @Override
    public void leadershipLost() {}

    @Override
    public View state() {
      return state;
    }
  }

  /** The data keys and the cipher with which the log is encrypted. */
  private static final class Keys {
    private final KeyVault vault;
    private final Seal seal;
    private final SealedState format;

    Keys(KeyVault vault) {
      this.vault = vault;
      this.seal = new Seal(vault.ring(), Chance.secure());
      this.format = new SealedState(seal);
    }

    void rotate() {
      vault.store(vault.ring().withNewKey(Chance.secure()));
      seal.use(vault.ring());
    }

    /**
     * Deletes the old encryption keys that the log no longer needs. These are the keys that precede
     * the oldest key used for decryption so far. Call this method only after the whole log has been
     * read, so that every needed key has been used.
     */
    void dropUnusedKeys() {
      vault.store(vault.ring().from(seal.oldestOpened()));
      seal.use(vault.ring());
    }
  }

  /** Decrypts and collects the snapshot and the entries while the log file is replayed. */
  private final class Loader implements Replay {
    private View state = View.EMPTY;
    private final List<LogEntry> entries = new ArrayList<>();
    private long lastTerm;

    @Override
    public void snapshot(long index, long snapshotTerm, InputStream image) throws IOException {
      state = existingKeys().format.read(image);
      lastTerm = snapshotTerm;
    }

    @Override
    public void record(long index, long entryTerm, ByteBuffer payload) {
      LogEntry entry = decode(payload);
      if (entry.revision() != lastRevision() + 1) {
        throw new CorruptDataException(
            "The log in "
                + directory
                + " is damaged: it jumps from revision "
                + lastRevision()
                + " to "
                + entry.revision()
                + " at record "
                + index
                + "; restore the directory from a backup");
      }
      entries.add(entry);
      lastTerm = entryTerm;
    }

    private long lastRevision() {
      return entries.isEmpty() ? state.revision() : entries.getLast().revision();
    }
  }
}
