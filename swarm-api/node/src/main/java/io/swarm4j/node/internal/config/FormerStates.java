package io.swarm4j.node.internal.config;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last states that a manager has given up, in numbered folders below {@code
 * former-states}. Each folder is a complete data directory, from which an operator can write a
 * backup or continue the swarm.
 *
 * <p>The files are renamed one by one into the folder {@code unfinished}. While that folder exists,
 * the next start completes the move, so that a crash never splits a state.
 *
 * @param directory the node's data directory
 * @param files the names of the files and folders that make up a state
 */
record FormerStates(Path directory, List<String> files) {
  private static final Logger LOG = LoggerFactory.getLogger(FormerStates.class);
  private static final int KEPT = 3;

  private Path folder() {
    return directory.resolve("former-states");
  }

  private Path unfinished() {
    return folder().resolve("unfinished");
  }

  /** Moves the node's current state aside. */
  void add() throws IOException {
    LocalFiles.createPrivateDirectories(unfinished());
    DirectorySync.sync(folder());
    DirectorySync.sync(directory);
    finish();
  }

  /** Completes a move that has begun, and then deletes the oldest states beyond the limit. */
  void finish() throws IOException {
    if (!Files.isDirectory(unfinished())) {
      return;
    }
    // Both names exist only if an earlier version has created a new state after a crash in a move.
    if (files.stream()
        .noneMatch(name ->
            Files.exists(directory.resolve(name)) && Files.exists(unfinished().resolve(name)))) {
      for (String name : files) {
        if (Files.exists(directory.resolve(name))) {
          Files.move(directory.resolve(name), unfinished().resolve(name));
        }
      }
    }
    DirectorySync.sync(unfinished());
    DirectorySync.sync(directory);
    List<Integer> older = numbers();
    Path copy = folder().resolve(Integer.toString(older.isEmpty() ? 1 : older.getLast() + 1));
    Files.move(unfinished(), copy);
    DirectorySync.sync(folder());
    LOG.warn(
        "This node has moved its log and keys to {}. Delete that folder if you do not need the"
            + " state, or see docs/recovery.md#continue-from-a-former-state",
        copy);
    for (int number : older.subList(0, Math.max(0, older.size() + 1 - KEPT))) {
      Path oldest = folder().resolve(Integer.toString(number));
      LOG.warn("This node deletes {}, because it keeps only {} former states.", oldest, KEPT);
      LocalFiles.deleteTree(oldest);
    }
  }

  private List<Integer> numbers() throws IOException {
    try (Stream<Path> copies = Files.list(folder())) {
      return copies
          .map(copy -> String.valueOf(copy.getFileName()))
          .filter(name -> name.matches("[1-9]\\d{0,8}"))
          .map(Integer::valueOf)
          .sorted()
          .toList();
    }
  }
}
