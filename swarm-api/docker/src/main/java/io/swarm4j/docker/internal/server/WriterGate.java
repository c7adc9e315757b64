package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ContainerMount;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.ContainerAbilities.Obstacle;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.container.SessionLock;
import io.swarm4j.docker.internal.server.UnnamedVolumes.Kept;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task from starting beside another container that would corrupt its data. {@code
 * docs/volumes.md} has the rules. The gate judges by the engine's list of running containers, and
 * never stops a container.
 *
 * <p>This class is thread-safe, and its methods block.
 */
final class WriterGate {
  private final ManagedContainers managed;
  private final ServerTools server;
  private final ContainerTools tools;
  private final Supplier<View> views;

  /** What another writer of a task's data is to that task. */
  enum Kind {
    /** A container of this swarm that should no longer run. */
    FORMER,
    /** A copy of the task that no node manages. */
    ABANDONED,
    /** A container that runs the task's program on a server's data, or has its kept volume. */
    RIVAL
  }

  /** Towards which containers a mount is a server's data. */
  private enum Guard {
    NONE,
    UNMANAGED,
    ALL,
    /** The mount is a kept volume, which is also closed to the other tasks of its slot. */
    SLOT
  }

  /**
   * A writable volume or bind folder of a task.
   *
   * @param source the name within the task's scope, or the path
   * @param volume the name at the engine, or null for a bind folder
   * @param place the normalized path of the files on the host, or the volume's name with a subpath
   */
  private record Written(String source, @Nullable String volume, String place, Guard guard) {}

  /** Another container that writes to the data of a task. */
  record Conflict(Kind kind, String source, ListedContainer other) {}

  /**
   * Creates the gate of one node.
   *
   * @param views supplies the swarm's state, or an empty view if the runtime does not know it
   */
  WriterGate(ManagedContainers managed, Supplier<View> views) {
    this.managed = managed;
    this.server = managed.server();
    this.tools = server.common();
    this.views = views;
  }

  /** Returns a former task of this node whose container still writes to a volume of a task. */
  Optional<TaskId> formerWriter(TaskContext task) {
    List<String> volumes = VolumeWriter.namedVolumes(task).map(Mount::source).toList();
    return volumes.isEmpty()
        ? Optional.empty()
        : ListedContainer.running(tools).stream()
            .filter(other -> other.writtenVolumes().anyMatch(volumes::contains))
            .filter(other -> isFormer(other, task))
            .findFirst()
            .flatMap(other -> ContainerLabels.task(other.labels()));
  }

  /**
   * Returns why a task must not start yet. If it may start, {@code lock} has reserved its data, and
   * the caller must release the lock after the start.
   */
  Optional<Obstacle> obstacle(VolumeWriter writer, List<Kept> kept, StartLock lock) {
    Optional<Obstacle> obstacle = removedWriter(writer);
    List<Written> data = written(writer, kept);
    if (obstacle.isPresent() || data.isEmpty()) {
      return obstacle;
    }
    String prefix = tools.description().identity().root() + " " + writer.program() + " ";
    boolean reserved =
        lock.tryAcquire(
            data.stream()
                .filter(each -> each.guard() != Guard.NONE)
                .map(each -> prefix + each.place())
                .collect(Collectors.toSet()));
    obstacle =
        conflicts(writer, data, ListedContainer.running(tools)).stream()
            .findFirst()
            .map(conflict -> describe(writer, conflict));
    return obstacle.isPresent() || reserved
        ? obstacle
        : Optional.of(new Obstacle(null, "another container is about to start on the task's data"));
  }

  /**
   * Returns the wait for a removed service's container on this node. The engine's list lacks that
   * container while its start is under way.
   */
  private Optional<Obstacle> removedWriter(VolumeWriter writer) {
    if (!awaitsRemovedServices(writer)) {
      return Optional.empty();
    }
    return managed.byId().values().stream()
        .filter(other -> !other.isOver())
        .flatMap(other -> other.asWriter().stream())
        .map(VolumeWriter::task)
        .filter(other -> !other.task().serviceId().equals(writer.task().task().serviceId()))
        .filter(other -> isRemoved(other.task().serviceId()) && writer.sharesVolumeWith(other))
        .findFirst()
        .map(other ->
            new Obstacle(
                new Reason.AwaitingPredecessor(other.task().id()),
                "task "
                    + other.name()
                    + " of a removed service may still write to its volume; the task starts"
                    + " when that task has ended"));
  }

  /** Checks whether this gate awaits removed writers, which the leader does outside Compose. */
  private static boolean awaitsRemovedServices(VolumeWriter writer) {
    return ComposeProject.includes(writer.task().service()) && !writer.sharing().declared();
  }

  private boolean isRemoved(ServiceId id) {
    Service service = views.get().service(id);
    return service != null && service.isRemoved();
  }

  private List<Written> written(VolumeWriter writer, List<Kept> kept) {
    ServiceSpec spec = writer.task().service();
    Map<String, DataUse.Kind> kinds = new HashMap<>();
    DataUse.of(spec, "", writer.declared(), _ -> false)
        .data()
        .forEach(data -> kinds.put(data.target(), data.kind()));
    List<Written> written = new ArrayList<>();
    for (Mount mount : spec.task().container().mounts()) {
      DataUse.Kind kind = kinds.get(mount.target());
      boolean isVolume = mount.type() == Mount.MountType.VOLUME;
      if (!SharedStorage.isWritable(mount) || (!isVolume && kind == null)) {
        continue;
      }
      Guard guard = Guard.NONE;
      if (!writer.sharing().declared() && kind == DataUse.Kind.SERVER) {
        guard = Guard.ALL;
      } else if (!writer.sharing().declared() && writer.sharing().required()) {
        guard = Guard.UNMANAGED;
      }
      String source = Objects.requireNonNull(mount.source());
      String volume = isVolume ? ContainerMounts.nameAtEngine(writer.task(), source) : null;
      String folder = volume == null ? source : null;
      if (volume != null && guard != Guard.NONE) {
        folder =
            EngineVolumes.boundFolder(
                EngineVolumes.inspect(tools.engine(), volume)
                    .map(EngineVolumes::options)
                    .orElse(mount.driverOptions()));
      }
      written.add(new Written(source, volume, place(folder, volume, mount.subpath()), guard));
    }
    for (Kept each : kept) {
      written.add(
          new Written(each.name(), each.mounted(), place(null, each.mounted(), null), Guard.SLOT));
    }
    return written;
  }

  private static String place(
      @Nullable String folder, @Nullable String volume, @Nullable String subpath) {
    String below = "/" + Objects.toString(subpath, "");
    return folder == null
        ? volume + FenceLabels.normalized(below)
        : FenceLabels.normalized(folder + below);
  }

  /** Returns the containers beside which a task with the given mounts must not run. */
  List<Conflict> conflicts(VolumeWriter writer, List<ListedContainer> running) {
    return conflicts(writer, written(writer, List.of()), running);
  }

  private List<Conflict> conflicts(
      VolumeWriter writer, List<Written> data, List<ListedContainer> running) {
    // The same folder can be mounted by its path, and through volumes of any name.
    Map<String, @Nullable String> folders = new HashMap<>();
    if (data.stream().anyMatch(each -> each.place().startsWith("/"))) {
      for (InspectVolumeResponse volume : EngineVolumes.list(tools.engine(), "driver", "local")) {
        folders.put(volume.getName(), EngineVolumes.boundFolder(EngineVolumes.options(volume)));
      }
    }
    List<Conflict> conflicts = new ArrayList<>();
    for (ListedContainer other : running) {
      if (other.name().equals(ContainerNames.of(writer.task()))) {
        continue;
      }
      for (Written own : data) {
        Kind kind = judgeWriter(writer, own, other);
        if (kind == null && isRival(writer, own, other, folders)) {
          kind = Kind.RIVAL;
        }
        if (kind != null) {
          conflicts.add(new Conflict(kind, own.source(), other));
        }
      }
    }
    conflicts.sort(Comparator.comparing(Conflict::kind));
    return conflicts;
  }

  /** Applies the rules that hold for each writer of a volume, whatever its image declares. */
  private @Nullable Kind judgeWriter(VolumeWriter writer, Written own, ListedContainer other) {
    if (other.writtenVolumes().noneMatch(name -> name.equals(own.volume()))) {
      return null;
    } else if (isFormer(other, writer.task())
        || (awaitsRemovedServices(writer)
            && ContainerLabels.service(other.labels()).filter(this::isRemoved).isPresent()
            && other.runsTask(tools))) {
      return Kind.FORMER;
    } else if (other.runsTask(tools)
        && !isManagedBySwarm(writer, other)
        && (hasSameServiceName(writer, other) || writer.isCopiedBy(other, tools))
        && !hasRunningNode(other)) {
      return Kind.ABANDONED;
    }
    return own.guard() == Guard.SLOT && other.isInSlotOf(writer.task()) ? Kind.RIVAL : null;
  }

  private boolean isRival(
      VolumeWriter writer,
      Written own,
      ListedContainer other,
      Map<String, @Nullable String> folders) {
    if (own.guard() == Guard.NONE) {
      return false;
    }
    // The list of containers lacks the subpaths, so it yields only the candidates.
    Map<String, String> candidates = new HashMap<>();
    for (ContainerMount mount : other.writtenMounts()) {
      String name = Objects.requireNonNullElse(mount.getName(), "");
      String whole = place(name.isEmpty() ? mount.getSource() : folders.get(name), name, null);
      if (own.place().startsWith(whole)) {
        candidates.put(FenceLabels.normalized(String.valueOf(mount.getDestination())), whole);
      }
    }
    if (candidates.isEmpty() || (own.guard() == Guard.UNMANAGED && isManaged(writer, other))) {
      return false;
    }
    InspectContainerResponse found;
    try {
      found = tools.onEngine().inspect(other.id());
    } catch (NotFoundException removed) {
      return false;
    }
    subpaths(found)
        .forEach((target, subpath) ->
            candidates.computeIfPresent(target, (_, whole) -> whole + subpath.substring(1)));
    ContainerConfig image =
        tools
            .images()
            .find(found.getImageId())
            .map(InspectImageResponse::getConfig)
            .orElse(writer.image());
    return candidates.containsValue(own.place())
        && DataUse.program(
                VolumeWriter.words(found.getConfig().getEntrypoint()),
                VolumeWriter.words(found.getConfig().getCmd()),
                VolumeWriter.words(image.getCmd()))
            .equals(writer.program());
  }

  /** Returns the normalized subpaths by their targets, for which docker-java has no field. */
  private static Map<String, String> subpaths(InspectContainerResponse found) {
    Map<String, String> subpaths = new HashMap<>();
    if (found.getRawValues().get("HostConfig") instanceof Map<?, ?> host
        && host.get("Mounts") instanceof List<?> mounts) {
      for (Object each : mounts) {
        if (each instanceof Map<?, ?> mount
            && mount.get("Target") instanceof String target
            && mount.get("VolumeOptions") instanceof Map<?, ?> options
            && options.get("Subpath") instanceof String subpath) {
          subpaths.put(FenceLabels.normalized(target), FenceLabels.normalized(subpath));
        }
      }
    }
    return subpaths;
  }

  /** Checks whether a container runs a task that a node of the writer's swarm manages. */
  boolean isManaged(VolumeWriter writer, ListedContainer other) {
    return managed.knows(other.id()) || (other.runsTask(tools) && isManagedBySwarm(writer, other));
  }

  Stream<VolumeWriter> runningWriters() {
    return managed.byId().values().stream()
        .filter(DockerContainer::isWanted)
        .flatMap(container -> container.asWriter().stream());
  }

  private boolean isFormer(ListedContainer other, TaskContext task) {
    DockerContainer own = managed.find(other.id());
    return own != null
        ? own.isOver()
        : server.isOfThisHost(other, task.task().serviceId()::equals) && other.runsTask(tools);
  }

  /** Checks whether this node or another node of the task's swarm manages another task. */
  private boolean isManagedBySwarm(VolumeWriter writer, ListedContainer other) {
    if (managed.knows(other.id())) {
      return true;
    } else if (isOfSameService(writer, other)) {
      return !isLeftInSlot(writer.task(), other);
    }
    String swarm = writer.sharing().swarm();
    return (!swarm.isEmpty() && swarm.equals(other.labels().get(ContainerLabels.SWARM)))
        || ContainerLabels.task(other.labels()).map(views.get()::task).isPresent();
  }

  /**
   * Checks whether another node's container runs in a task's own slot, although the task is not
   * meant to start beside it. That node is lost, or a restore has replaced it.
   */
  private boolean isLeftInSlot(TaskContext task, ListedContainer other) {
    Takeover takeover = task.task().takeover();
    if (server.owned().owner().equals(other.labels().get(ContainerLabels.OWNER))) {
      return true;
    }
    return other.isInSlotOf(task)
        && !task.service().mode().isJob()
        && (takeover == null || !takeover.startsFirst());
  }

  private static boolean isOfSameService(VolumeWriter writer, ListedContainer other) {
    return ContainerLabels.service(other.labels())
        .equals(Optional.of(writer.task().task().serviceId()));
  }

  private static boolean hasSameServiceName(VolumeWriter writer, ListedContainer other) {
    return ContainerLabels.serviceName(other.labels())
        .equalsIgnoreCase(writer.task().service().name());
  }

  /** Checks whether a lock on this machine proves that the process of a container's node runs. */
  private boolean hasRunningNode(ListedContainer other) {
    return ContainerLabels.node(other.labels()).filter(server.owned().claim()::runs).isPresent()
        || SessionLock.isAnyAlive(other.labels());
  }

  // --- Messages ---

  private Obstacle describe(VolumeWriter writer, Conflict conflict) {
    ListedContainer other = conflict.other();
    String data = (conflict.source().startsWith("/") ? "folder " : "volume ") + conflict.source();
    String stop = "docker stop " + other.name();
    boolean isManaged = isManaged(writer, other);
    TaskId task = ContainerLabels.task(other.labels()).orElse(null);
    if (task != null
        && (conflict.kind() == Kind.FORMER
            || (isManaged && (other.isInSlotOf(writer.task()) || isStopping(other, task))))) {
      return new Obstacle(
          new Reason.AwaitingPredecessor(task),
          "container "
              + other.name()
              + " writes to "
              + data
              + "; the task starts when that container has ended, so run "
              + stop
              + " if this lasts");
    }
    String remedy;
    if (!isManaged) {
      remedy =
          "the task starts when that container has ended, so run "
              + stop
              + directory(writer, other);
    } else if (isOfSameService(writer, other)) {
      remedy =
          "give each replica its own data with max_replicas_per_node: 1, or with {{.Task.Slot}} in"
              + " the source of the mount";
    } else {
      String service = ContainerLabels.serviceName(other.labels());
      remedy =
          "give the services separate data, or run docker service rm "
              + service
              + ". If that service has left its stack's file, deploy with Stacks.Leftovers.PRUNE or"
              + " --prune";
    }
    return new Obstacle(
        new Reason.AwaitingVolume(conflict.source()),
        conflict.kind() == Kind.ABANDONED
            ? "container "
                + other.name()
                + " writes to "
                + data
                + ", and no node manages it; "
                + remedy
            : "container "
                + other.name()
                + " runs the same program on "
                + data
                + "; "
                + remedy
                + ". If the program can share its files, give the service the label "
                + VolumeSharing.LABEL
                + "=true, which destroys a database");
  }

  private boolean isStopping(ListedContainer other, TaskId id) {
    DockerContainer own = managed.find(other.id());
    Task task = views.get().task(id);
    return (own != null && !own.isWanted()) || (task != null && !task.isDesiredAlive());
  }

  /** Returns the advice to use the data directory of another container's swarm, if it is known. */
  private String directory(VolumeWriter writer, ListedContainer other) {
    return ContainerLabels.node(other.labels())
        .filter(_ -> writer.task().scope() == null)
        .map(server.owned().claim()::directoryOf)
        .filter(directory -> !directory.isEmpty())
        .map(directory -> ", or use the data directory of its swarm, which is " + directory)
        .orElse("");
  }
}
