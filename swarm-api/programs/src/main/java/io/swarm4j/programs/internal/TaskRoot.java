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
 * A task's substitute for the root directory of a container. It contains a symbolic link for each
 * mount at the mount's target path. Methods block on file I/O.
 */
record TaskRoot(Path folder) {
  /**
   * Creates a symbolic link from each target path to its source. If a target is nested in another
   * target, the outer link is replaced by a real folder with a link to each entry of its source, so
   * that nothing is written into that source.
   */
  void link(Map<String, Path> sources) throws IOException {
    // The sorted order links outer targets before the targets nested in them.
    for (Map.Entry<String, Path> mount : new TreeMap<>(sources).entrySet()) {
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

  /** Returns the path below this root folder that corresponds to a container path. */
  Path place(String path) throws IOException {
    return Folders.below(folder, path);
  }
}
