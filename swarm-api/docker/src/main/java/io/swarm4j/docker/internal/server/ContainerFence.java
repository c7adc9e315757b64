package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.agent.internal.MountedShares;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.time.internal.Times;
import io.swarm4j.volume.internal.SharedStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a fenced container to its {@link LeaseGuard}, and checks the storage of a single writer.
 * The methods block, and do nothing for a task that is not fenced.
 *
 * @param required whether the task is a single writer, which must not start without a guard
 * @param adopted whether the container is one of a fenced task that an earlier process of the node
 *     has started
 */
record ContainerFence(ContainerTools tools, LeaseGuard guard, boolean required, boolean adopted) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerFence.class);
  private static final long KILL_PAUSE_MILLIS = 100;

  /** Returns the fence of a container from a previous run of the node. */
  static ContainerFence ofAdopted(
      ContainerTools tools, LeaseGuard guard, InspectContainerResponse found) {
    boolean fenced =
        Stream.ofNullable(found.getConfig().getEnv())
            .flatMap(Stream::of)
            .anyMatch(ContainerFence::isToken);
    return new ContainerFence(tools, guard, false, fenced);
  }

  /** Checks whether an entry of the environment is the token, which only fenced tasks get. */
  static boolean isToken(String variable) {
    return variable.startsWith("SWARM_FENCING_TOKEN=");
  }

  /** Kills the processes of a container, and blocks until none is left. */
  static void killAll(MarkedProcesses container) throws InterruptedException {
    while (container.kill()) {
      Times.sleep(KILL_PAUSE_MILLIS);
    }
  }

  /** Checks whether the task is fenced, on a node that can guard containers. */
  boolean isGuarded() {
    return guard.isArmed() || (adopted && tools.description().process() > 0);
  }

  /**
   * Checks whether a guard of the container has outlived the process that started it, and so was
   * never rebooted.
   */
  boolean hasFormerGuard(String container) {
    return isGuarded() && LeaseGuard.isGuarded(processes(container));
  }

  /**
   * Runs {@code ended} as soon as the kernel agrees with the engine that a container has ended.
   * Processes that are left are killed on a worker thread. For a task without a guard, the engine's
   * word is enough.
   */
  void confirmEnd(String container, Runnable ended) {
    if (!isGuarded() || !(guard.hasMainProcess() || processes(container).exist())) {
      guard.retire();
      ended.run();
      return;
    }
    LOG.warn(
        "container={} has ended according to the engine, but still has processes, which are killed",
        container);
    var _ =
        tools
            .urgent()
            .call(() -> {
              guard.finish();
              killAll(processes(container));
              ended.run();
              return true;
            });
  }

  /** Ends the guards of a container that has been removed. */
  void removed(String container) throws InterruptedException {
    if (isGuarded()) {
      killAll(processes(container));
      guard.dismiss();
      LeaseGuard.dismissAll(processes(container));
    }
  }

  /**
   * Returns a container's processes. If this node cannot see the container's folder, the guard
   * stays while the engine's process lives.
   */
  private MarkedProcesses processes(String container) {
    String root = tools.description().identity().root();
    return MarkedProcesses.ofContainer(
        container,
        Stream.of("containers", "overlay-containers")
            .map(parent -> Path.of(root, parent, container))
            .filter(Files::isDirectory)
            .map(Path::toString)
            .findFirst()
            .orElse("/proc/" + tools.description().process()));
  }

  /** Starts the guard of a container. */
  void arm(String container) {
    long engine = tools.description().process();
    if (guard.hasLease() && engine > 0) {
      guard.arm(processes(container), engine, required);
    } else if (guard.hasLease()) {
      guard.unavailable("the node does not run as root beside its engine", required);
    }
  }

  /** Checks that the guard recognizes the main process of a container that has started. */
  void started(String container, long pid) {
    if (!guard.hasLease() || tools.description().process() == 0) {
      return;
    }
    if (processes(container).includes(pid)) {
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
            && EngineVolumes.boundFolder(options) == null
            && !SharedStorage.isNetworkType(options.getOrDefault("type", "")));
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
    return EngineVolumes.boundFolder(options);
  }
}
