package io.swarm4j.programs.internal;

import io.swarm4j.internal.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A folder of a task in which all that is mounted has the path that it would have in a container.
 * Blocks.
 */
record TaskRoot(Path folder) {
  /**
   * Links each target to its source. A source with further targets below it is not written to: a
   * folder takes its place, with a link to each of its entries.
   */
  void link(Map<String, Path> sources) throws IOException {
    for (Map.Entry<String, Path> mount : new TreeMap<>(sources).entrySet()) { // outer ones first
      Path place = place(mount.getKey());
      if (place.equals(folder)) {
        continue;
      }
      Path above = folder;
      for (Path name : folder.relativize(place)) {
        ownFolder(above);
        above = above.resolve(name);
      }
      if (Files.isSymbolicLink(place)) {
        Files.delete(place);
      }
      if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(place, mount.getValue());
      }
    }
  }

  private static void ownFolder(Path place) throws IOException {
    List<Path> entries = List.of();
    if (Files.isSymbolicLink(place)) {
      try (Stream<Path> each = Files.list(Files.readSymbolicLink(place))) {
        entries = each.toList();
      }
      Files.delete(place);
    }
    Files.createDirectories(place);
    for (Path entry : entries) {
      Files.createSymbolicLink(place.resolve(entry.getFileName()), entry);
    }
  }

  /** Where a path of the container is. */
  Path place(String path) throws IOException {
    return Folders.below(folder, path);
  }
}
