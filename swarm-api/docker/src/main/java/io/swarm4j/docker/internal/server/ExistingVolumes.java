package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.Mount;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects a volume that already exists on the engine with a different driver or different options
 * than a task's mount specifies.
 *
 * <p>The engine applies a mount's driver and options only when it creates the volume. Without this
 * check, a task whose spec points the volume to new storage would silently keep using the old
 * storage.
 */
final class ExistingVolumes {
  private static final String STACK = "com.docker.stack.namespace";

  /**
   * The options that Podman derives from the option {@code o} and lists in addition to it. They are
   * ignored in comparisons.
   */
  private static final Set<String> DERIVED_BY_PODMAN =
      Set.of("SIZE", "INODES", "UID", "GID", "NOQUOTA");

  private ExistingVolumes() {}

  /**
   * Fails the task if one of its mounts defines a volume differently from the existing volume of
   * that name. This method blocks.
   */
  static void requireAsDefined(List<Mount> mounts, EngineConnection engine) {
    for (Mount mount : mounts) {
      String name = mount.source();
      if (mount.type() != Mount.MountType.VOLUME || name == null || !definesVolume(mount)) {
        continue;
      }
      String difference;
      try {
        difference = difference(mount, engine.calls().inspectVolumeCmd(name).exec());
      } catch (DockerException absent) {
        // Skips this volume. Creating the container will create the volume, or report why that
        // failed.
        continue;
      }
      if (!difference.isEmpty()) {
        throw EngineFailures.startFailed(
            "volume "
                + name
                + " exists on this node with "
                + difference
                + ", and a volume cannot be changed; give the volume a new name in the service, or"
                + " remove it from this node (docker volume rm "
                + name
                + ") once no container uses it");
      }
    }
  }

  private static boolean definesVolume(Mount mount) {
    return mount.driver() != null
        || !mount.driverOptions().isEmpty()
        || mount.labels().containsKey(STACK);
  }

  /**
   * Describes how an existing volume differs from the mount's definition, or returns an empty
   * string if they match. The text names options without their values, which may be passwords.
   */
  private static String difference(Mount mount, InspectVolumeResponse found) {
    String driver = untagged(found.getDriver());
    Map<String, String> has = Objects.requireNonNullElse(found.getOptions(), Map.of());
    Map<String, String> labels = Objects.requireNonNullElse(found.getLabels(), Map.of());
    Map<String, String> wanted = mount.driverOptions();
    // Decides whether the existing volume must have the same driver options as the mount. It must
    // if the mount specifies options, or if the mount's own stack created the volume. Otherwise any
    // options are accepted, as for a volume that an operator created.
    boolean complete =
        !wanted.isEmpty()
            || (labels.containsKey(STACK) && labels.get(STACK).equals(mount.labels().get(STACK)));
    String wantedDriver = untagged(Objects.requireNonNullElse(mount.driver(), "local"));
    if (!wantedDriver.equals(driver) && (complete || !wantedDriver.equals("local"))) {
      return "the driver " + driver + " instead of " + wantedDriver;
    }
    // Reports no difference if the mount accepts any options, or if the volume's options are
    // unknown. They can be unknown for a volume of a plugin, because only the container engine that
    // created such a volume reports its options.
    if (!complete || (has.isEmpty() && !driver.equals("local"))) {
      return "";
    }
    Set<String> keys = new TreeSet<>(has.keySet());
    keys.removeAll(DERIVED_BY_PODMAN);
    keys.addAll(wanted.keySet());
    keys.removeIf(key -> Objects.equals(has.get(key), wanted.get(key)));
    return keys.isEmpty() ? "" : "other options (" + String.join(", ", keys) + ")";
  }

  private static String untagged(String driver) {
    return driver.isEmpty() ? "local" : driver.replaceFirst(":latest$", "");
  }
}
