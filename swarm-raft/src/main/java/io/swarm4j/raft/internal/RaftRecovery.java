package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * Disaster recovery for a swarm that has lost a majority of its managers, or all of them. It can
 * create a new Raft group from one surviving manager, and write and restore backups. A manager must
 * be stopped while its directory is recovered.
 *
 * <p>A recovery or restore can lose the newest commits. The swarm therefore continues with a
 * revision number that is higher than those of all lost commits. The methods are static, and block
 * on the calling thread.
 */
public final class RaftRecovery {

  private RaftRecovery() {}

  /**
   * Reads a surviving manager's directory, and describes what a recovery would keep and give up.
   * Does not modify the manager's data.
   *
   * @throws ConflictException if the manager is running
   * @throws io.swarm4j.store.internal.CorruptDataException if a file is damaged; the message names
   *     the file
   */
  public static RecoveryPlan plan(Path directory, KeyVault keys) {
    DiskState disk = DiskState.read(directory, keys.ring());
    String survivor = disk.member().id();
    return new RecoveryPlan(
        directory,
        survivor,
        disk.member().group(),
        disk.members().stream().filter(member -> !member.equals(survivor)).toList(),
        disk.state(),
        disk.last().getIndex(),
        disk.last().getTerm());
  }

  /**
   * Creates a new Raft group whose only member is the surviving manager that the plan names. The
   * group starts with the state in the plan. It has a new id, so messages from the old group cannot
   * reach it. The old log is kept under a name that ends in {@code .superseded}.
   *
   * @return the id of the new group, for the {@link RaftOptions} of the next start
   * @throws ConflictException if the manager is running, or its directory has changed since the
   *     plan was made
   */
  public static UUID forceNewGroup(RecoveryPlan plan, KeyVault keys, Time time) {
    RecoveryPlan now = plan(plan.directory(), keys);
    if (!now.group().equals(plan.group())
        || now.lastIndex() != plan.lastIndex()
        || now.lastTerm() != plan.lastTerm()) {
      throw new ConflictException(
          plan.directory() + " has changed since the plan was made; create a new recovery plan");
    }
    UUID group = randomGroup();
    Path workshop = plan.directory().resolve("recovery.tmp");
    try {
      LocalFiles.deleteTree(workshop);
      Seeding.seed(
          workshop,
          plan.survivor(),
          group,
          keys.ring(),
          Epochs.begin(plan.state(), time.now()),
          time);
      Files.move(
          workshop.resolve(group.toString()),
          GroupFolders.ready(plan.directory(), group),
          StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.sync(plan.directory());
      // Commits the recovery by writing the new Raft group's id to the member file. If the process
      // stops after this write, the next start finishes replacing the old group's directory with
      // the new group's directory.
      new MemberFile(plan.survivor(), group, List.of(plan.survivor())).write(plan.directory());
      GroupFolders.tidy(plan.directory(), group);
      LocalFiles.deleteTree(workshop);
    } catch (IOException failed) {
      throw new UnavailableException(
          "the new Raft group could not be created in "
              + plan.directory()
              + ": "
              + FileErrors.reason(failed, plan.directory()),
          failed);
    }
    return group;
  }

  /**
   * Writes a backup of a state to a file, encrypted with the given key. An existing backup at that
   * path is replaced atomically, after the new file has been read back.
   *
   * @param key the encryption key, which {@link #readBackup} will require
   * @throws ConflictException if the path exists and is neither a backup nor an empty file
   * @throws UnavailableException if the file cannot be written
   */
  public static void backup(View state, Path file, UnlockKey key) {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      if (Files.exists(file) && !mayBeReplaced(file)) {
        throw new ConflictException(file + " exists and is not a backup; choose another file");
      }
      new SnapshotFile(sealOf(key)).writeAndReadBack(temporary, state);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.sync(file.resolveSibling("."));
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be written: " + FileErrors.reason(failed, file), failed);
    }
  }

  private static boolean mayBeReplaced(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] begin = in.readNBytes(Long.BYTES);
      return begin.length == 0 || SealedState.isBegin(begin);
    }
  }

  /**
   * Reads and verifies a whole backup, and returns its state.
   *
   * @throws CorruptDataException if the file is damaged or is not a backup, or the key is wrong
   * @throws NotFoundException if the file does not exist
   * @throws UnavailableException if the file cannot be read
   */
  public static View readBackup(Path file, UnlockKey key) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      in.mark(Long.BYTES);
      boolean isBackup = SealedState.isBegin(in.readNBytes(Long.BYTES));
      in.reset();
      if (isBackup) {
        return new SealedState(sealOf(key)).read(in);
      }
    } catch (NoSuchFileException missing) {
      throw new NotFoundException(
          "the backup " + file + " does not exist; specify an existing file");
    } catch (NewerDataException newer) {
      throw newer.in(file);
    } catch (CorruptDataException damage) {
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "backup %s cannot be restored (%s): specify the key that was printed when the backup"
                  + " was written, or use another backup",
              file,
              damage.getMessage()),
          damage);
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be read: " + FileErrors.reason(failed, file), failed);
    }
    throw new CorruptDataException(
        file + " is not a backup of a swarm; specify a file that was written by a backup");
  }

  /**
   * Creates the directory of a new manager that starts with the given state, as the only member of
   * a new Raft group.
   *
   * @return the id of the new group, for the manager's {@link RaftOptions}
   * @throws ConflictException if the directory already contains a manager's log
   * @throws UnavailableException if the directory cannot be written
   */
  public static UUID restore(View state, Path directory, String id, Time time) {
    if (MemberFile.read(directory).isPresent()) {
      throw new ConflictException(
          directory + " holds a manager's log already; restore into an empty directory");
    }
    UUID group = randomGroup();
    try {
      Seeding.seed(
          directory,
          id,
          group,
          KeyRing.create(Chance.secure()),
          Epochs.restore(state, time.now()),
          time);
    } catch (IOException failed) {
      throw new UnavailableException(
          directory + " cannot be written: " + FileErrors.reason(failed, directory), failed);
    }
    return group;
  }

  private static UUID randomGroup() {
    Chance chance = Chance.secure();
    return new UUID(chance.nextLong(), chance.nextLong());
  }

  private static Seal sealOf(UnlockKey key) {
    return new Seal(KeyRing.of(key), Chance.secure());
  }
}
