package io.swarm4j.internal.assembly;

import io.swarm4j.store.file.StorageException;
import io.swarm4j.store.seal.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a new swarm may begin in a data directory in which no state was found. Files of
 * the application are no obstacle; only those count that have a name and a place of the swarm's.
 */
public final class DataDirectories {

  /** The log of a single manager, its keys, and the identity of a node. */
  private static final Pattern STATE =
      Pattern.compile(
          "(segment-.*\\.log|snapshot-.*\\.snap)(\\.damaged)?|data-keys(\\.key)?|clean-stop|node\\.properties");

  private static final Pattern RAFT_GROUP =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern RAFT_STATE =
      Pattern.compile("raft-meta.*|log_(inprogress_)?\\d.*|snapshot\\.\\d+_\\d+.*");

  private static final int MAX_NAMED = 5;

  private DataDirectories() {}

  /**
   * Refuses a directory with a part of a swarm's state, or with the state of another kind of swarm.
   *
   * @param sought the state that was not found, such as "log of a swarm"
   * @throws StorageException with the names of the files, and the remedy
   */
  public static void requireNoState(Path directory, String sought) {
    List<String> found;
    try {
      found =
          stateIn(directory).stream().map(file -> directory.relativize(file).toString()).toList();
    } catch (IOException failed) {
      throw new StorageException(
          directory + " cannot be read: " + FileErrors.reason(failed, directory), failed);
    }
    if (!found.isEmpty()) {
      throw new StorageException(
          "the data directory "
              + directory
              + " has no "
              + sought
              + ", but files that are named like a swarm's: "
              + String.join(", ", found.subList(0, Math.min(found.size(), MAX_NAMED)))
              + (found.size() > MAX_NAMED ? ", ..." : "")
              + ". If files were lost or renamed, restore them; to begin anew, move these away or"
              + " name another directory");
    }
  }

  /** Each manager with a replicated log has a folder, and that a folder for its Raft group. */
  private static List<Path> stateIn(Path directory) throws IOException {
    List<Path> found = new ArrayList<>(list(directory, STATE));
    found.addAll(list(directory.resolve(ManagerLogs.FORMER_SINGLE), STATE));
    for (Path manager : list(directory, Pattern.compile(".*"))) {
      for (Path group : list(manager, RAFT_GROUP)) {
        found.addAll(list(group.resolve("current"), RAFT_STATE));
        found.addAll(list(group.resolve("sm"), RAFT_STATE));
      }
    }
    return found;
  }

  /** Nothing for what is no folder, or is closed to this user, as {@code lost+found} is. */
  private static List<Path> list(Path folder, Pattern names) throws IOException {
    if (!Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> names.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }
}
