package io.swarm4j.raft;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.store.CorruptDataException;
import io.swarm4j.store.NewerDataException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.store.seal.KeyRing;
import io.swarm4j.store.seal.KeyVault;
import io.swarm4j.store.seal.SafeFile;
import io.swarm4j.store.seal.Seal;
import io.swarm4j.store.seal.SealedState;
import io.swarm4j.store.seal.UnlockKey;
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
 * What helps when a majority of the managers is lost, or all of them. Managers must not run.
 *
 * <p>A state that continues from here skips to a revision above all that were lost with it.
 */
public final class RaftRecovery {

  private RaftRecovery() {}

  /**
   * Looks at what a surviving manager has, and at what would be given up. Changes nothing.
   *
   * @throws ConflictException if the manager runs
   * @throws io.swarm4j.store.CorruptDataException if a file is damaged, naming it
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
   * Makes a new group out of the survivor alone, with the state of the plan. The new group has
   * another identity, so that no message of the old one reaches it. The old log is kept under a
   * name that ends in {@code .superseded}.
   *
   * @return the new group, for the options of the next start
   * @throws ConflictException if the directory has changed since the plan was made
   */
  public static UUID forceNewGroup(RecoveryPlan plan, KeyVault keys, Time time) {
    RecoveryPlan now = plan(plan.directory(), keys);
    if (!now.group().equals(plan.group())
        || now.lastIndex() != plan.lastIndex()
        || now.lastTerm() != plan.lastTerm()) {
      throw new ConflictException(
          plan.directory() + " has changed since the plan was made; look at it again");
    }
    UUID group = randomGroup();
    Path workshop = plan.directory().resolve("recovery.tmp");
    try {
      FileTrees.delete(workshop);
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
      SafeFile.syncDirectory(plan.directory());
      // From here on the new group is in force: the next start puts the folders in their places.
      new MemberFile(plan.survivor(), group, List.of(plan.survivor())).write(plan.directory());
      GroupFolders.tidy(plan.directory(), group);
      FileTrees.delete(workshop);
    } catch (IOException failed) {
      throw new UnavailableException(
          "the new group could not be made in "
              + plan.directory()
              + ": "
              + FileErrors.reason(failed, plan.directory()),
          failed);
    }
    return group;
  }

  /**
   * Writes a state to a file, encrypted under a key of its own.
   *
   * @param key what {@link #readBackup} will ask for
   * @throws ConflictException if there is something else than an earlier backup
   */
  public static void backup(View state, Path file, UnlockKey key) {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      if (Files.exists(file) && !mayBeReplaced(file)) {
        throw new ConflictException(file + " exists and is no backup; name another file");
      }
      var unused = new SnapshotFile(sealOf(key)).write(temporary, state);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      SafeFile.syncDirectory(file.resolveSibling("."));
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
   * Reads a backup, all of it, and so verifies it.
   *
   * @throws CorruptDataException if it is damaged or no backup, or the key is another one
   * @throws NotFoundException if there is no such file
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
      throw new NotFoundException("there is no backup " + file + "; name a file that exists");
    } catch (NewerDataException newer) {
      throw newer.in(file);
    } catch (CorruptDataException damage) {
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "backup %s cannot be restored (%s): give the key that was printed with it, or take"
                  + " another backup",
              file,
              damage.getMessage()),
          damage);
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be read: " + FileErrors.reason(failed, file), failed);
    }
    throw new CorruptDataException(
        file + " is no backup of a swarm; name the file that was written as one");
  }

  /**
   * Makes the directory of a new manager that begins, alone in a new group, with a given state.
   *
   * @return the group, for the options of its start
   * @throws ConflictException if the directory holds a manager's log already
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
          Epochs.begin(state, time.now()),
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
