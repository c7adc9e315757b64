package io.swarm4j.agent.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.FenceLabels;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares the volumes that an image declares with the mounts of a task. The engine gives each task
 * a new, anonymous volume at such a path, unless a mount has exactly that target. Below a mount,
 * that volume takes the files that users expect in the mount.
 */
public final class ImageVolumes {

  private static final int MAX_PATHS = 8;
  private static final int MAX_LENGTH = 256;

  private ImageVolumes() {}

  /**
   * Returns those of an image's volumes that lie below the target of a mount. The result has a
   * limited size, because it is stored with the task.
   */
  public static List<String> below(Collection<String> declared, List<String> targets) {
    return declared.stream()
        .filter(path -> path.length() <= MAX_LENGTH)
        .map(ImageVolumes::normalized)
        .filter(
            path -> targets.stream().anyMatch(target -> path.startsWith(normalized(target) + "/")))
        .distinct()
        .sorted()
        .limit(MAX_PATHS)
        .toList();
  }

  /** Returns the named volume or bind mount of which an image's volume at the path hides a part. */
  public static Optional<Mount> hiddenMount(String path, List<Mount> mounts) {
    return mounts.stream()
        .filter(mount -> (path + "/").startsWith(target(mount) + "/"))
        .max(Comparator.comparingInt(mount -> target(mount).length()))
        .filter(mount -> !target(mount).equals(path))
        .filter(
            mount -> mount.type() == Mount.MountType.VOLUME || mount.type() == Mount.MountType.BIND)
        .filter(mount -> mount.source() != null && !mount.source().isEmpty());
  }

  private static String target(Mount mount) {
    return normalized(mount.target());
  }

  private static String normalized(String path) {
    String folder = FenceLabels.normalized(path);
    return folder.substring(0, folder.length() - 1);
  }
}
