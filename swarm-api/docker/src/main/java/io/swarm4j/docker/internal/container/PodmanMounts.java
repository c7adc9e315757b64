package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Works around Podman's Docker-compatible API, which silently ignores most mount options. Each
 * option is either applied in another way, or the task is rejected.
 */
final class PodmanMounts {
  /**
   * Matches the characters that a mount path must not contain. Podman joins a mount's fields into a
   * CSV line without quoting them, and then parses that line.
   */
  private static final Pattern SEPARATOR = Pattern.compile("[,\"\\r\\n]");

  private static final Set<String> SUPPORTED_OPTIONS =
      Set.of("NonRecursive", "ReadOnlyNonRecursive", ContainerMounts.CREATE_SOURCE, "z", "Z");

  private PodmanMounts() {}

  /** Fails the task if Podman would not create its mounts exactly as the spec describes them. */
  static void requireSupported(List<Mount> mounts, List<TaskFile> files, EngineSettings engine) {
    files.forEach(file -> requirePlain(file.path(), file.path()));
    for (Mount mount : mounts) {
      String source = Objects.requireNonNullElse(mount.source(), "");
      requirePlain(mount.target(), source + mount.target());
      for (String option : mount.options()) {
        if (mount.type() != MountType.TMPFS && !SUPPORTED_OPTIONS.contains(option)) {
          throw unsupported(mount.target(), "the option " + option);
        }
      }
      if (mount.subpath() != null) {
        throw unsupported(mount.target(), "a subpath");
      }
      if (source.isEmpty() && (mount.noCopy() || hasOwnDriver(mount))) {
        throw unsupported(mount.target(), "options on an anonymous volume");
      }
      if (mount.noCopy() && mount.target().contains(":")) {
        throw unsupported(mount.target(), "nocopy for a path with a colon");
      }
      ContainerMounts.requireSource(mount, engine);
    }
  }

  private static boolean hasOwnDriver(Mount mount) {
    return !mount.driverOptions().isEmpty() || !driver(mount).equals("local");
  }

  private static String driver(Mount mount) {
    return Objects.requireNonNullElse(mount.driver(), "local");
  }

  private static void requirePlain(String target, String paths) {
    if (SEPARATOR.matcher(paths).find()) {
      throw unsupported(target, "a comma, quote or line break in a path");
    }
  }

  private static TaskFailure unsupported(String target, String what) {
    return EngineFailures.startFailed(
        "mount "
            + target
            + ": Podman does not support "
            + what
            + "; change the mount, or place the service on a node with Docker Engine");
  }

  /**
   * Creates the missing named volumes with the driver, options and labels of their mounts. This
   * method blocks.
   */
  static void provideVolumes(List<Mount> mounts, EngineConnection engine) {
    for (Mount mount : mounts) {
      String name = mount.source();
      if (mount.type() == MountType.VOLUME && name != null && !name.isEmpty()) {
        try {
          engine
              .calls()
              .createVolumeCmd()
              .withName(name)
              .withDriver(driver(mount))
              .withDriverOpts(mount.driverOptions())
              .withLabels(mount.labels())
              .exec();
        } catch (DockerException refused) {
          // Checks whether the volume exists after all, because another task may have created it in
          // the meantime.
          requireVolume(name, engine, refused);
        }
      }
    }
  }

  private static void requireVolume(String name, EngineConnection engine, DockerException refused) {
    try {
      engine.calls().inspectVolumeCmd(name).exec();
    } catch (DockerException absent) {
      throw EngineFailures.startFailed("volume " + name + ": " + EngineFailures.text(refused));
    }
  }
}
