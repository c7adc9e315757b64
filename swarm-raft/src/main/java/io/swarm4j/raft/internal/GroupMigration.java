package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Migrates the state of a stopped embedded swarm to a new Raft group with a different set of
 * managers.
 *
 * <p>The new managers' directories are prepared in a temporary directory, and the atomic rename of
 * that directory commits the migration. If the remaining steps are interrupted, the next start
 * completes them. The directories of the previous managers are kept under names that end in {@code
 * .superseded}.
 */
final class GroupMigration {
  private static final String UNFINISHED = "managers.tmp";
  private static final String NEXT = "managers.next";
  private static final String SUPERSEDED = ".superseded";

  private final Path directory;

  GroupMigration(Path directory) {
    this.directory = directory;
  }

  /** Returns the managers that have a log in the swarm's directory, by id. */
  Map<String, MemberFile> members() {
    Map<String, MemberFile> found = new TreeMap<>();
    if (!Files.isDirectory(directory)) {
      return found;
    }
    try (Stream<Path> folders = Files.list(directory)) {
      for (Path folder : folders.filter(Files::isDirectory).toList()) {
        if (FileTrees.name(folder).endsWith(SUPERSEDED) || !isOfAManager(folder)) {
          continue;
        }
        MemberFile.read(folder)
            .filter(member -> member.id().equals(folder.getFileName().toString()))
            .ifPresent(member -> found.put(member.id(), member));
      }
    } catch (IOException failed) {
      throw new UnavailableException(
          directory + " cannot be read: " + FileErrors.reason(failed, directory), failed);
    }
    return found;
  }

  /**
   * Checks whether a subdirectory belongs to a manager. The swarm's directory may also contain
   * subdirectories of the application, even with a file named {@code member}.
   */
  private static boolean isOfAManager(Path folder) throws IOException {
    return KeyVault.isIn(folder)
        || (Files.isReadable(folder)
            && FileTrees.list(folder).stream().anyMatch(LogFiles::isGroupWithVotes));
  }

  /**
   * Returns whether a manager has data keys but no log, which means that it was stopped before its
   * first start completed.
   */
  boolean neverStarted(String manager) {
    Path own = directory.resolve(manager);
    return KeyVault.isIn(own) && MemberFile.read(own).isEmpty();
  }

  /**
   * Returns the state of the manager with the most up-to-date log, which includes every change that
   * the managers may have committed.
   *
   * @throws ConflictException if the directories of fewer than a majority of the managers exist
   */
  View newestState(Map<String, MemberFile> found) {
    Map<String, MemberFile> members = ofCurrentGroup(found);
    DiskState newest =
        members.keySet().stream()
            .map(this::read)
            .max(Comparator.comparing(DiskState::last))
            .orElseThrow();
    List<String> missing =
        newest.members().stream()
            .filter(member -> !members.containsKey(member) && !neverStarted(member))
            .toList();
    int all = newest.members().size();
    int quorum = all / 2 + 1;
    if (all - missing.size() < quorum) {
      throw new ConflictException(
          String.format(
              Locale.ROOT,
              "%s has the data of %d of the swarm's %d managers, and %d are needed to determine the"
                  + " last committed state: %s missing. Restore the missing folders. If they are"
                  + " permanently lost, RaftRecovery.forceNewGroup lets %s continue alone with its"
                  + " own data",
              directory,
              all - missing.size(),
              all,
              quorum,
              String.join(" and ", missing) + (missing.size() == 1 ? " is" : " are"),
              newest.member().id()));
    }
    return newest.state();
  }

  /**
   * Returns only the managers of the current Raft group, omitting those of groups that have been
   * replaced. The terms and indexes of different groups are not comparable.
   *
   * @throws ConflictException if the current group cannot be determined
   */
  private Map<String, MemberFile> ofCurrentGroup(Map<String, MemberFile> found) {
    Map<String, MemberFile> present = new TreeMap<>(found);
    present.values().removeIf(member -> isReplaced(member.group(), found));
    if (present.values().stream().map(MemberFile::group).distinct().count() != 1) {
      throw new ConflictException(
          directory
              + " has managers of different groups: "
              + found.values().stream().map(one -> one.id() + " of " + one.group()).toList()
              + ". Move the folders of all groups but one out of it");
    }
    return present;
  }

  private boolean isReplaced(UUID group, Map<String, MemberFile> found) {
    return found.values().stream()
        .filter(other -> !other.group().equals(group))
        .anyMatch(other ->
            GroupFolders.hasLeft(directory.resolve(other.id()), group)
                || Files.exists(
                    directory.resolve(other.id() + SUPERSEDED).resolve(group.toString())));
  }

  private DiskState read(String member) {
    Path own = directory.resolve(member);
    return DiskState.read(own, KeyVault.open(own, null).ring());
  }

  /** Creates a new Raft group of the given managers, each of which starts with the given state. */
  void begin(List<String> managers, View state, Time time) {
    Chance chance = Chance.secure();
    Path workshop = directory.resolve(UNFINISHED);
    try {
      LocalFiles.deleteTree(workshop);
      Map<String, Path> folders = new LinkedHashMap<>();
      managers.forEach(manager -> folders.put(manager, workshop.resolve(manager)));
      UUID group = new UUID(chance.nextLong(), chance.nextLong());
      Seeding.seed(folders, group, KeyRing.create(chance), state, time);
      DirectorySync.sync(workshop);
      Files.move(workshop, directory.resolve(NEXT), StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.sync(directory);
    } catch (IOException failed) {
      throw new UnavailableException(
          "the swarm in "
              + directory
              + " could not be migrated to a new set of managers: "
              + FileErrors.reason(failed, directory),
          failed);
    }
    finish();
  }

  /**
   * Completes a committed migration by replacing the old managers' directories with the new ones.
   * Does nothing if no migration is pending.
   */
  void finish() {
    Path next = directory.resolve(NEXT);
    if (!Files.exists(next)) {
      return;
    }
    try {
      Map<String, MemberFile> ready = new GroupMigration(next).members();
      for (Map.Entry<String, MemberFile> present : members().entrySet()) {
        UUID group = present.getValue().group();
        if (ready.values().stream().anyMatch(one -> !one.group().equals(group))) {
          setAside(directory.resolve(present.getKey()));
        }
      }
      for (String manager : ready.keySet()) {
        Path place = directory.resolve(manager);
        if (Files.exists(place)) {
          // Renames the existing directory to make room for the new one. It was left by a manager
          // that never started.
          setAside(place);
        }
        Files.move(next.resolve(manager), place);
      }
      DirectorySync.sync(directory);
      LocalFiles.deleteTree(next);
    } catch (IOException failed) {
      throw new UnavailableException(
          "the swarm in "
              + directory
              + " has the folders of its new managers in "
              + next
              + ", but they could not be moved into place: "
              + FileErrors.reason(failed, next),
          failed);
    }
  }

  private static void setAside(Path folder) throws IOException {
    Path aside = folder.resolveSibling(folder.getFileName() + SUPERSEDED);
    LocalFiles.deleteTree(aside);
    Files.move(folder, aside);
  }
}
