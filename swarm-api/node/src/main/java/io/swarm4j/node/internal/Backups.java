package io.swarm4j.node.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.internal.RaftRecovery;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.seal.SealedState;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and describes the backups of a node. A new backup destroys the earlier file only if it is
 * known to supersede that file. All methods block.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  private Backups() {}

  /**
   * Backs up a running manager, and returns the key. Uses the manager's log if there is no leader.
   */
  public static String write(ManagerPart part, Path file, Time time) {
    Instant began = time.now();
    boolean complete =
        part.caughtUp().handle((_, failure) -> failure == null).toCompletableFuture().join();
    return write(complete ? part.view() : ownState(part, file), complete, began, file);
  }

  private static View ownState(ManagerPart part, Path file) {
    View delivered = part.view();
    try {
      View stored = part.group().storedState();
      return stored.revision() > delivered.revision() ? stored : delivered;
    } catch (SwarmException unreadable) {
      if (part.manager().store().failure().isPresent()) {
        return delivered; // The disk has failed, so the memory holds this manager's last copy.
      }
      throw new UnavailableException(
          "the backup "
              + file
              + " was not written, because this manager has no leader and could not read its own"
              + " log; try again, or back up another manager",
          unreadable);
    }
  }

  /** Writes a state to a backup file that is encrypted with a new key, and returns that key. */
  static String write(View state, boolean complete, Instant time, Path file) {
    if (state.cluster().authority() == null) {
      throw new UnavailableException(
          "the backup "
              + file
              + " was not written, because this manager has not received the state of its swarm"
              + " yet; back up another manager");
    }
    BackupSummary summary = BackupSummary.of(state, time, complete);
    UnlockKey key = UnlockKey.create(Chance.secure());
    // The name is unique, because several managers may write to the same file on a shared disk.
    Path staged =
        file.resolveSibling(
            file.getFileName() + "." + Long.toHexString(Chance.secure().nextLong()) + ".tmp");
    try {
      boolean keepEarlier = mustKeep(file, summary);
      Files.createFile(staged);
      try {
        if (keepEarlier) {
          keepCopy(file, staged);
        }
        RaftRecovery.backup(state, staged, key);
        summary.appendTo(staged);
        if (!summary.equals(BackupSummary.read(staged))) {
          throw new IOException("the disk has not returned the summary that was written");
        }
        replace(file, LocalFiles.makePrivate(staged));
      } finally {
        Files.deleteIfExists(staged);
      }
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be written: " + FileErrors.reason(failed, staged), failed);
    }
    if (!complete) {
      LOG.warn("The backup {} may be incomplete. {}", file, summary.warning());
    }
    return key.text();
  }

  /**
   * Checks whether the file is an earlier backup that may hold something that the next one lacks.
   *
   * @throws ConflictException if the file is not a backup, or is newer than an incomplete backup
   */
  private static boolean mustKeep(Path file, BackupSummary next) throws IOException {
    if (!holdsBackup(file)) {
      return false;
    }
    BackupSummary earlier = BackupSummary.read(file);
    if (earlier == null) {
      return !next.complete();
    }
    boolean sameSwarm = earlier.swarm().equals(next.swarm());
    boolean newer = earlier.revision() > next.revision();
    if (sameSwarm && newer && !next.complete()) {
      throw new ConflictException(
          file
              + " holds revision "
              + earlier.revision()
              + ", but this manager has no leader and only revision "
              + next.revision()
              + "; the file is unchanged. Back up another manager, or choose another file");
    }
    // Without a leader, even a higher revision can come from entries that were never committed.
    return !sameSwarm || newer || (earlier.complete() && !next.complete());
  }

  /**
   * Returns true for a backup, and false for a file that is missing or empty.
   *
   * @throws ConflictException if the path is anything else
   */
  private static boolean holdsBackup(Path file) throws IOException {
    if (!Files.exists(file)) {
      return false;
    }
    if (Files.isRegularFile(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] begin = in.readNBytes(Long.BYTES);
        if (begin.length == 0 || SealedState.isBegin(begin)) {
          return begin.length > 0;
        }
      }
    }
    throw new ConflictException(file + " exists and is not a backup; choose another file");
  }

  private static void keepCopy(Path file, Path staged) throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + ".previous");
    var _ = holdsBackup(copy); // Refuses to overwrite a file of the user.
    try (FileOutputStream out = new FileOutputStream(staged.toFile())) {
      Files.copy(file, out);
      out.getFD().sync();
    }
    replace(copy, staged);
    LOG.warn(
        "The earlier backup is kept as {}, because it may hold data that the new backup lacks."
            + " Keep its key too.",
        copy);
  }

  private static void replace(Path file, Path staged) throws IOException {
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
    DirectorySync.sync(file.resolveSibling("."));
  }

  /** Describes a backup for an operator. With a key, also decrypts and checks the whole file. */
  public static String describe(Path file, @Nullable String key) {
    if (Files.notExists(file)) {
      throw new NotFoundException(
          "the backup " + file + " does not exist; specify an existing file");
    }
    BackupSummary summary;
    try {
      summary = BackupSummary.read(file);
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be read: " + FileErrors.reason(failed, file), failed);
    }
    List<String> lines = new ArrayList<>();
    lines.add("Time:     " + (summary == null ? "not recorded" : summary.time()));
    if (key != null) {
      View state = RaftRecovery.readBackup(file, UnlockKey.parse(key));
      lines.add(
          content(state.cluster().id().toString(), state.revision(), BackupSummary.count(state)));
      lines.add("The key fits, and the file is intact.");
    } else if (summary != null) {
      lines.add(content(summary.swarm(), summary.revision(), summary.counts()));
    } else {
      throw new CorruptDataException(
          file
              + " has no summary, so it is cut short, is not a backup, or was written before version"
              + " 0.7.0; specify its key to check it");
    }
    if (summary != null && !summary.complete()) {
      lines.add("Warning: " + summary.warning());
    }
    return String.join("\n", lines);
  }

  private static String content(String swarm, long revision, String counts) {
    return "Swarm:    " + swarm + "\nRevision: " + revision + "\nContent:  " + counts;
  }
}
