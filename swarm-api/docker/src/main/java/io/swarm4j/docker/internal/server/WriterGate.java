package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.agent.internal.VolumeUser.Obstacle;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.SessionLock;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a task from starting beside another copy of itself on a named volume, and warns of any
 * other second writer. {@code docs/volumes.md} has the rules. The gate judges by the engine's list
 * of running containers, and never stops a container.
 *
 * <p>This class owns the set of the warnings that it has logged, so that each condition is logged
 * once. It is thread-safe, and its methods block unless they say otherwise.
 */
public final class WriterGate {
  private static final Logger LOG = LoggerFactory.getLogger(WriterGate.class);

  private final ManagedContainers managed;
  private final ServerTools server;
  private final ContainerTools tools;
  private final Supplier<View> views;
  private final Set<Warning> logged = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean reviewDue = new AtomicBoolean();

  /** What another writer of a volume is to a task. */
  enum Kind {
    /** A container of this swarm that should no longer run. */
    FORMER,
    /** A container that would corrupt the task's data. */
    COPY,
    /** A container that may share the volume by mistake. */
    STRANGER
  }

  /** Another container that writes to a volume of a task. */
  record Conflict(Kind kind, String volume, ListedContainer other) {}

  private record Warning(String volume, ServiceId service, String container, boolean waits) {}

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
        : running().stream()
            .filter(other -> other.writtenVolumes().anyMatch(volumes::contains))
            .filter(other -> isFormer(other, task))
            .findFirst()
            .flatMap(other -> ContainerLabels.task(other.labels()));
  }

  /** Returns why a task must not start yet. Logs the writers beside which it may start. */
  Optional<Obstacle> obstacle(VolumeWriter writer) {
    Optional<Obstacle> predecessor = removedWriter(writer);
    if (predecessor.isPresent()) {
      return predecessor;
    }
    List<Conflict> conflicts;
    try {
      conflicts = conflicts(writer, running());
    } catch (RuntimeException failure) {
      return Optional.of(
          new Obstacle(
              null,
              "its volumes may have another writer, because the engine does not list its containers ("
                  + EngineFailures.text(failure)
                  + "); the task starts when the engine answers"));
    }
    Conflict first = conflicts.isEmpty() ? null : conflicts.get(0);
    if (first == null || first.kind() == Kind.STRANGER) {
      conflicts.forEach(conflict -> warn(writer, conflict));
      return Optional.empty();
    }
    boolean former = first.kind() == Kind.FORMER;
    String text =
        describe(first)
            + "; the task starts when that container has ended, so run docker stop "
            + first.other().name()
            + (former ? " if this lasts" : alternatives(writer, first));
    if (!former && isNew(writer, first, true)) {
      LOG.warn("task={} waits, because {}", writer.task().name(), text);
    }
    return Optional.of(
        new Obstacle(
            ContainerLabels.task(first.other().labels())
                .filter(task -> former)
                .map(Reason.AwaitingPredecessor::new)
                .orElse(null),
            text));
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

  /**
   * Looks in the background for second writers beside the running tasks. Call this when a container
   * has been started or adopted, or may have been started by somebody else. This method does not
   * block.
   */
  void review() {
    if (runningWriters().findAny().isPresent() && reviewDue.compareAndSet(false, true)) {
      var _ =
          server
              .inspections()
              .getRetryingServerErrors(
                  "the search for other writers of volumes", this::reviewNow, () -> true)
              .whenComplete((done, failure) -> reviewDue.compareAndSet(failure != null, false));
    }
  }

  private boolean reviewNow() {
    reviewDue.set(false);
    List<ListedContainer> running = running();
    runningWriters()
        .filter(writer -> running.stream().anyMatch(each -> isContainerOf(writer, each)))
        .forEach(writer ->
            conflicts(writer, running).stream()
                .filter(conflict -> conflict.kind() != Kind.FORMER)
                .forEach(conflict -> warn(writer, conflict)));
    return true;
  }

  /**
   * Handles the start of a container that this node does not manage. This method does not block.
   */
  void started(Map<String, String> labels) {
    if (ContainerLabels.task(labels).map(views.get()::task).isEmpty()) {
      review();
    }
  }

  Stream<VolumeWriter> runningWriters() {
    return managed.byId().values().stream()
        .filter(DockerContainer::isWanted)
        .flatMap(container -> container.asWriter().stream());
  }

  private List<ListedContainer> running() {
    List<ListedContainer> running = ListedContainer.running(tools);
    Set<String> ids = running.stream().map(ListedContainer::id).collect(Collectors.toSet());
    logged.removeIf(warning -> !ids.contains(warning.container()));
    return running;
  }

  /** Returns the other writers of a task's volumes, beginning with those for which it must wait. */
  List<Conflict> conflicts(VolumeWriter writer, List<ListedContainer> running) {
    List<Conflict> conflicts = new ArrayList<>();
    for (ListedContainer other : running) {
      for (Mount mount :
          isContainerOf(writer, other) ? List.<Mount>of() : writer.mountsSharedWith(other)) {
        Kind kind = judge(writer, mount, other);
        if (kind != null) {
          conflicts.add(new Conflict(kind, Objects.requireNonNull(mount.source()), other));
        }
      }
    }
    conflicts.sort(Comparator.comparing(Conflict::kind));
    return conflicts;
  }

  private static boolean isContainerOf(VolumeWriter writer, ListedContainer listed) {
    return listed.name().equals(ContainerNames.of(writer.task()));
  }

  /** Returns what another writer is to a task, or null if they share the volume on purpose. */
  private @Nullable Kind judge(VolumeWriter writer, Mount mount, ListedContainer other) {
    if (isFormer(other, writer.task())) {
      return Kind.FORMER;
    } else if (writer.sharing().declared()) {
      return null;
    } else if (awaitsRemovedServices(writer)
        && ContainerLabels.service(other.labels()).filter(this::isRemoved).isPresent()
        && other.runsTask(tools)) {
      return Kind.FORMER;
    }
    boolean isTask = managed.knows(other.id()) || other.runsTask(tools);
    boolean sameCommand = writer.hasCommandOf(other, tools);
    if (isTask && isManagedBySwarm(writer, other)) {
      return sameCommand
              && !isOfSameService(writer, other)
              && !isShared(other)
              && writer.hasImageOf(other, tools)
          ? Kind.STRANGER
          : null;
    }
    boolean abandonedCopy =
        isTask
            && (hasSameServiceName(writer, other)
                || (sameCommand && writer.hasImageOf(other, tools)))
            && !hasRunningNode(other);
    return abandonedCopy
            || (sameCommand && writer.keepsDataIn(mount) && writer.hasRepositoryOf(other, tools))
        ? Kind.COPY
        : Kind.STRANGER;
  }

  private boolean isFormer(ListedContainer other, TaskContext task) {
    DockerContainer own = managed.find(other.id());
    return own != null
        ? own.isOver()
        : server.isOfThisHost(other, task.task().serviceId()::equals) && other.runsTask(tools);
  }

  private boolean isShared(ListedContainer other) {
    return ContainerLabels.service(other.labels())
        .map(views.get()::service)
        .map(service -> VolumeSharing.isDeclared(service.spec()))
        .orElseGet(() ->
            Optional.ofNullable(managed.find(other.id()))
                .flatMap(DockerContainer::asWriter)
                .filter(own -> own.sharing().declared())
                .isPresent());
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
    return ContainerLabels.name(other.labels()).startsWith(task.name() + ".")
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

  private boolean isNew(VolumeWriter writer, Conflict conflict, boolean waits) {
    return logged.add(
        new Warning(
            conflict.volume(), writer.task().task().serviceId(), conflict.other().id(), waits));
  }

  private synchronized void warn(VolumeWriter writer, Conflict conflict) {
    // Two services of this node would otherwise each warn of the other.
    boolean mirrored =
        ContainerLabels.service(conflict.other().labels()).stream()
            .anyMatch(service ->
                logged.stream()
                    .filter(warning -> warning.service().equals(service))
                    .filter(warning -> warning.volume().equals(conflict.volume()))
                    .map(warning -> managed.find(warning.container()))
                    .anyMatch(own -> own != null && own.task().equals(writer.task().task().id())));
    if (!mirrored && isNew(writer, conflict, false)) {
      LOG.warn(
          "task={} is not the only writer of its data, because {}; stop one of them, mount the volume"
              + " read-only there, or give service {} the label {}=true",
          writer.task().name(),
          describe(conflict),
          writer.task().service().name(),
          VolumeSharing.LABEL);
    }
  }

  private static String describe(Conflict conflict) {
    return "container " + conflict.other().name() + " writes to volume " + conflict.volume();
  }

  private String alternatives(VolumeWriter writer, Conflict conflict) {
    String directory =
        ContainerLabels.node(conflict.other().labels())
            .filter(node -> writer.task().scope() == null)
            .map(server.owned().claim()::directoryOf)
            .orElse("");
    return (directory.isEmpty()
            ? ""
            : ", or use the data directory of its swarm, which is " + directory)
        + "; if the volume is meant to have several writers, give the service the label "
        + VolumeSharing.LABEL
        + "=true";
  }
}
