package io.swarm4j.programs.internal;

import io.swarm4j.os.internal.Folders;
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
 * A folder that imitates the file system of a task's container. Each mount of the task is a
 * symbolic link at the path that it would have in the container.
 *
 * <p>A mount's path can lie inside another mount. If the outer mount is a writable volume, the link
 * for the inner mount is created in that volume. Any other outer mount is a folder of the user,
 * which must not be modified. Such a mount is represented by a new folder that contains a link to
 * each entry of the user's folder.
 *
 * <p>The task's folder may already exist, because the previous task in the slot may have left it
 * behind. This class is not thread-safe, and its methods block.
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
   * Creates a symbolic link for each mount of the task, from the mount's target path in the task's
   * root folder to its source on this machine.
   *
   * @param volumes the mount targets whose sources are writable volumes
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
   * Makes {@code place} a real folder that looks like the folder {@code shown}, by creating a
   * symbolic link to each entry of {@code shown}. Links for nested mounts can then be added without
   * modifying the mounted folder. If {@code shown} is null or not a folder, no links are created.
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
        // Deletes a link whose target has been removed since an earlier task used this folder.
        Files.delete(link);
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
