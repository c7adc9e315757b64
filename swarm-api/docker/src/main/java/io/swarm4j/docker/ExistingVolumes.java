package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.model.Mount;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * An engine uses the driver and options of a mount only if it has no volume of that name yet. A
 * task whose spec points the volume elsewhere would run on the former place without a word.
 */
final class ExistingVolumes {
  private static final String STACK = "com.docker.stack.namespace";

  /** What Podman reads out of the option {@code o}, and lists beside it. */
  private static final Set<String> DERIVED_BY_PODMAN =
      Set.of("SIZE", "INODES", "UID", "GID", "NOQUOTA");

  private ExistingVolumes() {}

  /** Fails a task that defines a volume otherwise than the engine has it. Blocks. */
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
        continue; // the creation of the container makes it, or says why not
      }
      if (!difference.isEmpty()) {
        throw EngineFailures.startFailed(
            "volume "
                + name
                + " exists on this node with "
                + difference
                + ", and a volume cannot be changed: give it a new name in the service, or remove"
                + " it on this node (docker volume rm "
                + name
                + ") once no container has it");
      }
    }
  }

  private static boolean definesVolume(Mount mount) {
    return mount.driver() != null
        || !mount.driverOptions().isEmpty()
        || mount.labels().containsKey(STACK);
  }

  /** Names options without their values, which may be passwords. */
  private static String difference(Mount mount, InspectVolumeResponse found) {
    String driver = untagged(found.getDriver());
    Map<String, String> has = Objects.requireNonNullElse(found.getOptions(), Map.of());
    Map<String, String> labels = Objects.requireNonNullElse(found.getLabels(), Map.of());
    Map<String, String> wanted = mount.driverOptions();
    // Without options, a mount takes what an operator has made, but not what its stack has.
    boolean complete =
        !wanted.isEmpty()
            || (labels.containsKey(STACK) && labels.get(STACK).equals(mount.labels().get(STACK)));
    String wantedDriver = untagged(Objects.requireNonNullElse(mount.driver(), "local"));
    if (!wantedDriver.equals(driver) && (complete || !wantedDriver.equals("local"))) {
      return "the driver " + driver + " instead of " + wantedDriver;
    }
    // Only the engine that had a plugin make a volume knows its options.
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
