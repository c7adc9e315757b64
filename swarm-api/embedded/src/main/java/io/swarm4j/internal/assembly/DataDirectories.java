package io.swarm4j.internal.assembly;

import io.swarm4j.store.file.StorageException;
import io.swarm4j.store.seal.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether a data directory in which no state was found may be taken for a new one. */
public final class DataDirectories {

  /** What file systems, desktops and version control put into empty directories, and locks. */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "\\..*|lost\\+found|Thumbs\\.db|desktop\\.ini|System Volume Information|\\$RECYCLE\\.BIN"
              + "|@eaDir|#recycle|aquota\\.(user|group)|lock|lock-\\d+-\\d+");

  private static final int MOST_NAMED = 5;

  private DataDirectories() {}

  /**
   * Refuses a directory with files that could be state. Folders without files, sockets and pipes
   * cannot.
   *
   * @param sought the state that was not found, such as "log of a swarm"
   * @param withoutState further files and folders that are known to hold no state, by their path
   *     within the directory
   * @throws StorageException with the names of the files, and the remedy
   */
  public static void requireEmpty(Path directory, String sought, Predicate<Path> withoutState) {
    List<String> found = new ArrayList<>();
    try {
      if (Files.isDirectory(directory)) {
        collect(directory, directory, withoutState, found);
      }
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
              + ", but is not empty: it holds "
              + String.join(", ", found)
              + (found.size() == MOST_NAMED ? ", ..." : "")
              + ". If files were lost or renamed, restore them; to begin anew, name a directory"
              + " that is empty or does not exist");
    }
  }

  private static void collect(
      Path root, Path folder, Predicate<Path> withoutState, List<String> found) throws IOException {
    List<Path> entries;
    try (Stream<Path> all = Files.list(folder)) {
      entries = all.sorted().toList();
    }
    for (Path entry : entries) {
      Path within = root.relativize(entry);
      if (found.size() == MOST_NAMED
          || HARMLESS.matcher(entry.getFileName().toString()).matches()
          || withoutState.test(within)) {
        continue;
      }
      if (Files.isSymbolicLink(entry) || Files.isRegularFile(entry)) {
        found.add(within.toString());
      } else if (Files.isDirectory(entry)) {
        collect(root, entry, withoutState, found);
      }
    }
  }
}
