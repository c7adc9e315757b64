package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.agent.internal.MarkedProcesses;
import io.swarm4j.agent.internal.MountedShares;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Connects a fenced container to its {@link LeaseGuard}, and checks the storage of a single writer.
 * The methods block, and do nothing for a task that is not fenced.
 *
 * @param required whether the task is a single writer, which must not start without a guard
 */
record ContainerFence(ContainerTools tools, LeaseGuard guard, boolean required) {
  /** Starts the guard of a container. */
  void arm(String container) {
    long engine = tools.description().process();
    if (guard.hasLease() && engine > 0) {
      guard.arm(MarkedProcesses.ofContainer(container), engine, required);
    } else if (guard.hasLease()) {
      guard.unavailable("the node does not run as root beside its engine", required);
    }
  }

  /** Checks that the guard recognizes the main process of a container that has started. */
  void started(String container, long pid) {
    if (!guard.hasLease() || tools.description().process() == 0) {
      return;
    }
    if (MarkedProcesses.ofContainer(container).includes(pid)) {
      guard.started(pid);
    } else if (!MarkedProcesses.read(pid, "cmdline").isEmpty()) { // Otherwise it has exited.
      guard.unavailable("the container's control group is not named after the container", required);
    }
  }

  /**
   * Checks whether the engine may have mounted a disk for the container. Such a disk stays mounted
   * after the container's processes have died, and a second mount on another node would corrupt it.
   * The volume of a plugin may be a disk, and so may any volume if the engine does not answer.
   */
  boolean mayMountDisk(String container) {
    try {
      return tools.onEngine().inspect(container).getMounts().stream()
          .map(InspectContainerResponse.Mount::getName)
          .filter(name -> name != null && !name.isEmpty())
          .map(name -> tools.engine().calls().inspectVolumeCmd(name).exec())
          .anyMatch(ContainerFence::mayBeDisk);
    } catch (RuntimeException unknown) {
      return true;
    }
  }

  private static boolean mayBeDisk(InspectVolumeResponse volume) {
    Map<String, String> options = Objects.requireNonNullElse(volume.getOptions(), Map.of());
    return !"local".equals(volume.getDriver())
        || (options.containsKey("device")
            && !isBind(options)
            && !SharedStorage.isNetworkType(options.getOrDefault("type", "")));
  }

  private static boolean isBind(Map<String, String> options) {
    return options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?");
  }

  /** Fails a single writer if storage that its service has used is not mounted on this node. */
  void requireStorage(TaskContext task) {
    for (Mount mount : ContainerMounts.of(task)) {
      String folder =
          required && FenceLabels.lists(task.service(), FenceLabels.USED, mount)
              ? folderOf(mount)
              : null;
      if (folder != null) {
        MountedShares.requireData(mount, tools.description().process(), folder);
      }
    }
  }

  /**
   * Returns the host's folder behind a mount, or null if the engine mounts the storage and fails
   * without it.
   */
  private @Nullable String folderOf(Mount mount) {
    if (!mount.isLocalData()) {
      return mount.type() == Mount.MountType.BIND ? mount.source() : null;
    }
    Map<String, String> options = mount.driverOptions();
    if (options.isEmpty()) {
      InspectVolumeResponse volume;
      try {
        volume = tools.engine().calls().inspectVolumeCmd(String.valueOf(mount.source())).exec();
      } catch (NotFoundException absent) {
        throw MountedShares.missing(mount, "does not exist");
      }
      options = Objects.requireNonNullElse(volume.getOptions(), Map.of());
      if (!"local".equals(volume.getDriver())) {
        return null;
      } else if (!options.containsKey("device")) {
        return volume.getMountpoint();
      }
    }
    return isBind(options) ? options.get("device") : null;
  }
}
