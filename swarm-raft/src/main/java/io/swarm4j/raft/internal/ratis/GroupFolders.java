package io.swarm4j.raft.internal.ratis;

import io.swarm4j.store.seal.SafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Renames the storage folders of Raft groups in a manager's directory, so that only the present
 * group's is active.
 *
 * <p>Ratis starts a member for every folder that is named by a UUID, whichever group it is given.
 */
public final class GroupFolders {
  private static final String READY = ".ready";
  private static final String SUPERSEDED = ".superseded";

  private GroupFolders() {}

  /** Where a group waits until the manager belongs to it. */
  public static Path ready(Path directory, UUID group) {
    return directory.resolve(group + READY);
  }

  /** The folder of the manager's group, whether or not it has been put in its place. */
  public static Path of(Path directory, UUID group) {
    Path ready = ready(directory, group);
    return Files.exists(ready) ? ready : directory.resolve(group.toString());
  }

  /** Whether the manager has left a group for a new one. */
  public static boolean hasLeft(Path directory, UUID group) {
    return Files.exists(directory.resolve(group + SUPERSEDED));
  }

  /** Whether Ratis takes a folder for that of a group. */
  public static boolean isOne(Path folder) {
    return isGroup(String.valueOf(folder.getFileName())) && Files.isDirectory(folder);
  }

  /** Puts the manager's group in its place, and all others aside. */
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
    SafeFile.syncDirectory(directory);
  }

  private static boolean isGroup(String name) {
    try {
      return UUID.fromString(name).toString().equals(name);
    } catch (IllegalArgumentException another) {
      return false;
    }
  }
}
