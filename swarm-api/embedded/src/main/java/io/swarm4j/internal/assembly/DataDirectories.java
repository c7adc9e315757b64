package io.swarm4j.internal.assembly;

import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.store.internal.file.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks whether a new swarm may be created in a data directory in which no state was found. The
 * application's own files are ignored. Only files with the names and locations of a swarm's state
 * prevent the creation.
 */
public final class DataDirectories {

  /** Matches the file names of a single manager's log, of its keys, and of a node's identity. */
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
   * Checks that a data directory contains no files of a swarm. Call this method when the expected
   * state was not found in the directory. Any such files are then either incomplete state or the
   * state of a different kind of swarm.
   *
   * @param sought a description of the expected state for the error message, such as "log of a
   *     swarm"
   * @throws StorageException if such files exist; the message lists the files and the remedy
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
              + ", but it contains files that are named like a swarm's: "
              + String.join(", ", found.subList(0, Math.min(found.size(), MAX_NAMED)))
              + (found.size() > MAX_NAMED ? ", ..." : "")
              + ". If files were lost or renamed, restore them; to create a new swarm, move these"
              + " files away or choose another directory");
    }
  }

  /**
   * Returns the files in a data directory that look like the state of a swarm. The search includes
   * replicated logs, which are stored in {@code <manager>/<Raft group id>}.
   */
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

  /**
   * Returns the entries of a folder whose names match the pattern. Returns an empty list if the
   * path is not a directory or is unreadable, as {@code lost+found} usually is.
   */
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
