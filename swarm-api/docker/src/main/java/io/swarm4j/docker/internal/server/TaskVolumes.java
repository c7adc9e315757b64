package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.OtherContainers;
import io.swarm4j.docker.internal.server.UnnamedVolumes.Kept;
import io.swarm4j.docker.internal.server.UnnamedVolumes.Plan;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.model.Mount;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the agent's questions about the volumes and bind folders of one task on an engine. This
 * class is thread-safe, and its methods block.
 */
final class TaskVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(TaskVolumes.class);

  private final ContainerTools tools;
  private final UnnamedVolumes unnamed;
  private final OtherContainers others;

  /** The folders that the agent has looked for, and which must therefore exist. */
  private final Set<String> recordedFolders = ConcurrentHashMap.newKeySet();

  TaskVolumes(ServerTools server) {
    this.tools = server.common();
    this.unnamed = server.unnamed();
    this.others = server.owned().others();
  }

  /** Looks for a bind folder, or for a volume by its name within the task's scope. */
  Location locate(TaskContext task, String source) {
    if (task.service().task().container().mounts().stream()
        .anyMatch(mount -> mount.type() == Mount.MountType.BIND && source.equals(mount.source()))) {
      recordedFolders.add(source);
      return EngineVolumes.locateFolder(tools, source);
    }
    return source.startsWith("/")
        ? EngineVolumes.locateFolder(tools, source)
        : EngineVolumes.locate(tools, ContainerMounts.nameAtEngine(task, source));
  }

  /** Fails a task if a service of its {@code volumes_from} has no container. */
  void requireInherited(TaskContext task) {
    var _ = others.volumes(task);
  }

  /** Returns the volumes of {@code volumes_from}, which replace those of the task's image. */
  private List<Mount> inherited(TaskContext task) {
    try {
      return others.volumes(task).stream()
          .filter(mount -> !mount.target().equals(CopiedFiles.VOLUME))
          .toList();
    } catch (TaskFailure noContainer) {
      return List.of();
    }
  }

  /** Returns the storage of a new container. The engine then creates no recorded folder. */
  Plan plan(VolumeWriter writer) {
    List<Mount> inherited = inherited(writer.task());
    Set<String> declared = new HashSet<>(writer.declared());
    inherited.forEach(mount -> declared.remove(FenceLabels.normalized(mount.target())));
    Plan plan = unnamed.plan(writer.task(), declared);
    List<Mount> mounts = new ArrayList<>(plan.mounts());
    mounts.addAll(inherited);
    mounts.replaceAll(mount ->
        recordedFolders.contains(String.valueOf(mount.source()))
            ? mount.withOptions(
                mount.options().stream()
                    .filter(option -> !option.equals(ContainerMounts.CREATE_SOURCE))
                    .toList())
            : mount);
    return new Plan(mounts, plan.kept());
  }

  /**
   * Checks whether a container may be created before its start. The engine creates missing volumes
   * with the container, and the agent checks the kept volumes only before the start.
   */
  boolean allowsEarlyCreation(VolumeWriter writer) {
    Plan plan = plan(writer);
    return plan.kept().isEmpty()
        && writer.task().service().task().container().effectiveEngine().sharedServices().isEmpty()
        && (writer.task().task().desiredState() == TaskState.RUNNING
            || plan.mounts().stream()
                .filter(mount -> mount.type() == Mount.MountType.VOLUME)
                .filter(UnnamedVolumes::hasSource)
                .map(mount -> Objects.requireNonNull(mount.source()))
                .allMatch(name -> EngineVolumes.inspect(tools.engine(), name).isPresent()));
  }

  /**
   * Describes the data of a task.
   *
   * @param adopted the task's container if an earlier process has created it, and otherwise null
   */
  DataUse dataUse(VolumeWriter writer, @Nullable InspectContainerResponse adopted) {
    TaskContext task = writer.task();
    List<DataUse.Data> data =
        new ArrayList<>(
            DataUse.of(
                    task.service(),
                    writer.program(),
                    writer.declared(),
                    mount -> isShared(task, mount))
                .data());
    for (Kept kept : plan(writer).kept()) {
      if (adopted == null
          || adopted.getMounts().stream()
              .anyMatch(mount -> kept.mounted().equals(mount.getName()))) {
        data.add(new DataUse.Data(DataUse.Kind.KEPT, kept.name(), kept.target(), false));
      }
    }
    return data.isEmpty() ? DataUse.NONE : new DataUse(writer.program(), List.copyOf(data));
  }

  private boolean isShared(TaskContext task, Mount mount) {
    String source = Objects.requireNonNull(mount.source());
    if (mount.type() == Mount.MountType.BIND) {
      return EngineVolumes.locateFolder(tools, source) == Location.SHARED;
    } else if (!mount.isLocalData() || SharedStorage.isNetworkVolume(mount)) {
      return true;
    }
    InspectVolumeResponse volume =
        EngineVolumes.inspect(tools.engine(), ContainerMounts.nameAtEngine(task, source))
            .orElse(null);
    if (volume == null) {
      String folder = EngineVolumes.boundFolder(mount.driverOptions());
      return folder != null && EngineVolumes.locateFolder(tools, folder) == Location.SHARED;
    }
    return EngineVolumes.locate(tools, volume) == Location.SHARED
        || (FenceLabels.isSingleWriter(task.service()) && hasDevice(volume));
  }

  private static boolean hasDevice(InspectVolumeResponse volume) {
    return EngineVolumes.options(volume).containsKey("device");
  }

  /**
   * Returns the targets of the volumes that exist only on this node, or null if they are unknown. A
   * single writer declares that other nodes can mount its volumes that have a device.
   */
  @Nullable List<String> localVolumes(InspectContainerResponse found, ContainerFence fence) {
    List<String> targets = new ArrayList<>();
    boolean hasVolume = false;
    try {
      for (InspectContainerResponse.Mount mount : found.getMounts()) {
        String name = Objects.requireNonNullElse(mount.getName(), "");
        hasVolume |= !name.isEmpty();
        if (name.isEmpty() || !"local".equals(mount.getDriver())) {
          continue;
        } else if (!EngineVolumes.isAnonymous(name)) {
          InspectVolumeResponse volume = tools.engine().calls().inspectVolumeCmd(name).exec();
          if (EngineVolumes.locate(tools, volume) == Location.SHARED
              || (hasDevice(volume) && fence.required())) {
            continue;
          } else if (hasDevice(volume) && fence.adopted()) {
            return null; // An adopted container does not show whether it is a single writer.
          }
        }
        targets.add(Objects.requireNonNull(mount.getDestination()).getPath());
      }
    } catch (RuntimeException unknown) {
      LOG.warn("the volumes of container={} could not be checked", found.getId(), unknown);
      return null;
    }
    return hasVolume || fence.required() ? targets.stream().sorted().toList() : null;
  }
}
