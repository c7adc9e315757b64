package io.swarm4j.programs.internal;

import io.swarm4j.internal.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder in which each mount of a task is a link at the path that it would have in a container.
 *
 * <p>A mount inside a writable volume is a link in that volume. Any other source with mounts below
 * it is the user's folder and is not written to: a folder with a link to each of its entries takes
 * its place. The root can be left over from the task's predecessor. Not thread-safe; blocks.
 */
final class TaskRoot {
  private final Path folder;
  private final MountPoints mountPoints;
  private final Map<Path, Path> linksInVolumes = new HashMap<>();

  TaskRoot(Path folder, MountPoints mountPoints) {
    this.folder = folder;
    this.mountPoints = mountPoints;
  }

  Path folder() {
    return folder;
  }

  /**
   * Links each target to its source.
   *
   * @param volumes the targets whose sources are writable volumes
   */
  void link(Map<String, Path> sources, Set<String> volumes) throws IOException {
    Files.createDirectories(folder);
    Map<Path, Path> mounted = new HashMap<>();
    Set<Path> writable = new HashSet<>();
    for (Map.Entry<String, Path> mount : new TreeMap<>(sources).entrySet()) {
      Path place = Folders.below(folder, mount.getKey());
      if (place.equals(folder)) {
        continue;
      }
      Path outer =
          mounted.keySet().stream().filter(place::startsWith).max(Path::compareTo).orElse(folder);
      if (writable.contains(outer)) {
        Path volume = Objects.requireNonNull(mounted.get(outer)).toRealPath();
        Path link = volume.resolve(outer.relativize(place));
        mountPoints.add(link, mount.getValue());
        linksInVolumes.put(link, mount.getValue());
      } else if (writable.stream().noneMatch(place::startsWith)) {
        linkInRoot(place, mount.getValue(), mounted);
      }
      mounted.put(place, mount.getValue());
      if (volumes.contains(mount.getKey())) {
        writable.add(place);
      }
    }
  }

  private void linkInRoot(Path place, Path source, Map<Path, Path> mounted) throws IOException {
    Path above = folder;
    Path shown = null;
    for (Path name : folder.relativize(place)) {
      shown = mounted.getOrDefault(above, shown);
      mirror(above, shown);
      above = above.resolve(name);
      shown = shown == null ? null : shown.resolve(name);
    }
    if (Files.isSymbolicLink(place)) {
      Files.delete(place);
    }
    if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
      Files.createSymbolicLink(place, source);
    }
  }

  /**
   * Makes a place a real folder, with a link to each entry of the folder that a mount shows there.
   */
  private static void mirror(Path place, @Nullable Path shown) throws IOException {
    if (Files.isSymbolicLink(place)) {
      Files.delete(place);
    }
    Files.createDirectories(place);
    if (shown == null || !Files.isDirectory(shown)) {
      return;
    }
    for (Path link : entries(place)) {
      if (Files.isSymbolicLink(link) && !Files.exists(link)) {
        Files.delete(link); // its source was removed since the last task
      }
    }
    for (Path entry : entries(shown)) {
      Path link = place.resolve(entry.getFileName());
      if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(link, entry);
      }
    }
  }

  static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> each = Files.list(folder)) {
      return each.toList();
    }
  }

  /** Removes the symbolic links that {@link #link} has created inside the task's volumes. */
  void unlink() throws IOException {
    for (Map.Entry<Path, Path> link : linksInVolumes.entrySet()) {
      mountPoints.remove(link.getKey(), link.getValue());
    }
    linksInVolumes.clear();
  }
}
