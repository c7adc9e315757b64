package io.swarm4j.programs.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the symbolic links that represent mounts inside volumes, such as a configuration file at
 * {@code /data/redis.conf} in a volume at {@code /data}.
 *
 * <p>Such a link has to be in the volume itself, so that all other writes still reach the volume.
 * The link exists only while a task needs it, and never replaces a file or folder of the volume.
 * Tasks that share the volume share the link, which points to the mount source of the task that
 * started last. This class is thread-safe, and its methods block.
 */
final class MountPoints {
  private static final Logger LOG = LoggerFactory.getLogger(MountPoints.class);

  /**
   * Maps each symbolic link to the mount sources of the running tasks that use the link, oldest
   * first. A link simulates a mount whose target lies inside a volume, so tasks that share the
   * volume share the link.
   */
  private final Map<Path, List<Path>> sources = new HashMap<>();

  synchronized void add(Path link, Path source) throws IOException {
    if (Files.exists(link, LinkOption.NOFOLLOW_LINKS) && !Files.isSymbolicLink(link)) {
      LOG.warn(
          "{} exists in its volume, so only arguments and variables lead to the mount at that path",
          link);
      return;
    }
    Files.createDirectories(link.getParent());
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, source);
    sources.computeIfAbsent(link, _ -> new ArrayList<>()).add(source);
  }

  synchronized void remove(Path link, Path source) throws IOException {
    List<Path> remaining = sources.get(link);
    if (remaining == null || !remaining.remove(source)) {
      return;
    }
    if (remaining.isEmpty()) {
      sources.remove(link);
    }
    if (Files.isSymbolicLink(link)) {
      Files.delete(link);
      if (!remaining.isEmpty()) {
        Files.createSymbolicLink(link, remaining.getLast());
      }
    }
  }
}
