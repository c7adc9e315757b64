package io.swarm4j.raft.internal.ratis;

import io.swarm4j.os.internal.DirectorySync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Renames the storage directories of Raft groups within a manager's directory, so that only the
 * current group is active.
 *
 * <p>Ratis starts a member for every directory whose name is a UUID, regardless of the group that
 * it is configured with.
 */
public final class GroupFolders {
  private static final String READY = ".ready";
  private static final String SUPERSEDED = ".superseded";

  private GroupFolders() {}

  /**
   * Returns the staging directory in which a new group is kept until the manager switches to it.
   */
  public static Path ready(Path directory, UUID group) {
    return directory.resolve(group + READY);
  }

  /**
   * Returns the storage directory of a Raft group within a manager's directory. A new group is kept
   * in a staging directory until the manager switches to it. If that staging directory still
   * exists, it is returned.
   */
  public static Path of(Path directory, UUID group) {
    Path ready = ready(directory, group);
    return Files.exists(ready) ? ready : directory.resolve(group.toString());
  }

  /**
   * Returns whether the manager has switched from the given Raft group to a new one. In that case,
   * the old group's directory has been renamed to mark it as superseded.
   */
  public static boolean hasLeft(Path directory, UUID group) {
    return Files.exists(directory.resolve(group + SUPERSEDED));
  }

  /** Checks whether a manager's directory contains a log segment or a snapshot of any group. */
  public static boolean holdsEntries(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(directory, 3, FileVisitOption.FOLLOW_LINKS)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .anyMatch(name -> name.startsWith("log_") || name.startsWith("snapshot."));
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /** Returns whether Ratis would treat the path as the directory of a Raft group. */
  public static boolean isGroupFolder(Path folder) {
    return isGroup(String.valueOf(folder.getFileName())) && Files.isDirectory(folder);
  }

  /**
   * Makes {@code own} the only Raft group that Ratis finds in {@code directory}. The staging
   * directory of {@code own}, if there is one, is renamed to the group's id. The directories of all
   * other groups get a suffix, so that Ratis ignores them.
   */
  public static void tidy(Path directory, UUID own) throws IOException {
    List<Path> folders;
    try (Stream<Path> files = Files.list(directory)) {
      folders = files.filter(Files::isDirectory).toList();
    }
    for (Path folder : folders) {
      String name = folder.getFileName().toString();
      if (isGroup(name) && !name.equals(own.toString())) {
        Files.move(folder, folder.resolveSibling(name + SUPERSEDED));
      }
    }
    if (Files.exists(ready(directory, own))) {
      Files.move(ready(directory, own), directory.resolve(own.toString()));
    }
    DirectorySync.sync(directory);
  }

  private static boolean isGroup(String name) {
    try {
      return UUID.fromString(name).toString().equals(name);
    } catch (IllegalArgumentException another) {
      return false;
    }
  }
}
