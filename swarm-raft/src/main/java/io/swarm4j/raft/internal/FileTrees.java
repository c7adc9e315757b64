package io.swarm4j.raft.internal;

import io.swarm4j.os.internal.DirectorySync;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Lists and syncs directory trees. */
final class FileTrees {

  private FileTrees() {}

  /**
   * Returns the sorted contents of a directory, except hidden files and {@code lost+found}. Returns
   * an empty list if the directory does not exist.
   */
  static List<Path> list(Path folder) throws IOException {
    if (Files.notExists(folder) || Files.isRegularFile(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> !name(file).startsWith(".") && !name(file).equals("lost+found"))
          .sorted()
          .toList();
    }
  }

  static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  /** Syncs a directory and all its contents to disk, recursively. */
  static void sync(Path folder) throws IOException {
    for (Path file : list(folder)) {
      if (Files.isDirectory(file)) {
        sync(file);
      } else {
        try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE)) {
          open.force(true);
        }
      }
    }
    DirectorySync.sync(folder);
  }
}
