package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.VolumeUser.Obstacle;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.server.SlotRecords.Entry;
import io.swarm4j.docker.internal.server.SlotRecords.Kind;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the unnamed volumes of a slot from each container to the next, for services with Compose's
 * meaning on a swarm with {@code docker()}. These are the volumes that an image declares, and the
 * mounts without a source.
 *
 * <p>A new volume gets a random name and an entry in the {@link SlotRecords} before it exists. It
 * is mounted by that name, so the engine never deletes it with a container. The volumes of a
 * container that has no entries, such as one of version 0.11.0, are entered as they are.
 *
 * <p>A container that must run beside its predecessor gets spare volumes. They become the slot's
 * volumes if that container outlives the predecessor. This class is thread-safe, and its methods
 * block.
 */
public final class UnnamedVolumes {

  private static final Logger LOG = LoggerFactory.getLogger(UnnamedVolumes.class);
  private static final String LABEL = "io.swarm4j.unnamed";
  private static final Pattern RANDOM_NAME = Pattern.compile("[0-9a-f]{64}");
  private static final int NAME_BYTES = 32;
  private static final Duration REMOVAL_POLL = Duration.ofSeconds(2);

  private final ContainerTools tools;
  private final SlotRecords records;
  private final Supplier<View> views;
  private final boolean enabled;

  /**
   * The unnamed volumes of a container that is about to be created.
   *
   * @param volumes the names of the volumes by their paths
   * @param formerUser the name of a container that must end first, or an empty string
   */
  record Plan(Map<String, String> volumes, String formerUser) {
    static final Plan NONE = new Plan(Map.of(), "");

    Optional<Obstacle> obstacle() {
      String why =
          "the container "
              + formerUser
              + " still has the unnamed volumes of this slot; stop it with docker stop if this lasts";
      return formerUser.isEmpty() ? Optional.empty() : Optional.of(new Obstacle(null, why));
    }
  }

  /** A container of a task that the state has. */
  private record Found(ListedContainer container, Task task) {}

  public UnnamedVolumes(ContainerTools tools, @Nullable SwarmOnEngine swarm) {
    this.tools = tools;
    this.enabled = swarm != null && swarm.isEmbedded();
    this.records = swarm != null && enabled ? swarm.slots() : new SlotRecords(null);
    this.views = swarm == null ? () -> View.EMPTY : swarm.views();
  }

  /**
   * Reads the records, and begins to watch for removed services that have no container left.
   *
   * @throws UnavailableException if the records cannot be read
   */
  public void start() {
    if (enabled) {
      records.entries();
      records.engines().add(tools.engine());
      tools.loop().schedule(REMOVAL_POLL, this::poll);
    }
  }

  private void poll() {
    if (needsSweep()) {
      Callbacks.whenComplete(
          CompletableFuture.runAsync(this::sweep, tools.work()),
          (done, failure) -> tools.loop().schedule(REMOVAL_POLL, this::poll));
    } else {
      tools.loop().schedule(REMOVAL_POLL, this::poll);
    }
  }

  boolean keepsVolumesOf(ServiceSpec spec) {
    return enabled && ComposeProject.includes(spec) && !spec.mode().isJob();
  }

  /** Returns the paths at which a task keeps unnamed volumes. */
  Set<String> paths(TaskContext task, InspectImageResponse image) {
    if (!keepsVolumesOf(task.service())) {
      return Set.of();
    }
    Set<String> paths = new TreeSet<>();
    if (image.getConfig() != null) {
      paths.addAll(DeclaredVolumes.of(image.getConfig()));
    }
    task.files().forEach(file -> paths.remove(FenceLabels.normalized(file.path())));
    for (Mount mount : task.service().task().container().mounts()) {
      if (isUnnamed(mount)) {
        paths.add(FenceLabels.normalized(mount.target()));
      } else {
        paths.remove(FenceLabels.normalized(mount.target()));
      }
    }
    return paths;
  }

  private static boolean isUnnamed(Mount mount) {
    return mount.type() == Mount.MountType.VOLUME
        && Objects.requireNonNullElse(mount.source(), "").isEmpty();
  }

  /** Chooses the volumes of a task that the leader has told to start. */
  Plan plan(Task task, Set<String> paths) {
    synchronized (records) {
      Map<String, String> users = runningUsers(review());
      records.isRemoved(task.serviceId(), views.get());
      Map<String, String> volumes = new TreeMap<>();
      List<Entry> added = new ArrayList<>();
      for (String path : paths) {
        String kept = volumeOf(records.entries(), task, path).map(Entry::value).orElse(null);
        String user = users.get(kept);
        if (kept != null && user == null) {
          volumes.put(path, kept);
        } else if (user != null && (task.takeover() == null || !task.takeover().startsFirst())) {
          return new Plan(Map.of(), user);
        } else {
          String name = randomName();
          volumes.put(path, name);
          added.add(
              kept == null
                  ? Entry.of(task, Kind.VOLUME, path, name)
                  : Entry.of(task, Kind.SPARE, task.id().toString(), name));
        }
      }
      records.change(entries -> entries.addAll(added));
      return new Plan(volumes, "");
    }
  }

  private static String randomName() {
    return LongStream.generate(Chance.secure()::nextLong)
        .limit(NAME_BYTES / Long.BYTES)
        .mapToObj(HexFormat.of()::toHexDigits)
        .collect(Collectors.joining());
  }

  /** Returns the mounts of a task, in which the planned volumes replace the unnamed ones. */
  static List<Mount> mounts(TaskContext task, List<Mount> ofSpec, Map<String, String> volumes) {
    List<Mount> mounts = new ArrayList<>(ofSpec);
    volumes.forEach((path, name) -> {
      String target = path.replaceFirst("(?<=.)/$", "");
      Mount mount =
          ofSpec.stream()
              .filter(each -> FenceLabels.normalized(each.target()).equals(path))
              .findFirst()
              .orElse(Mount.volume(name, target));
      Map<String, String> labels = new TreeMap<>(mount.labels());
      labels.putAll(ContainerLabels.ofScope(task));
      labels.put(LABEL, task.service().name() + "." + task.task().slot() + ":" + target);
      mounts.remove(mount);
      mounts.add(mount.withSource(name).withLabels(labels));
    });
    return mounts;
  }

  private static Optional<Entry> volumeOf(List<Entry> entries, Task task, String path) {
    return entries.stream()
        .filter(entry -> entry.isOfSlot(task, Kind.VOLUME) && entry.key().equals(path))
        .findFirst();
  }

  /** Returns the name of a running container for each volume that has one. */
  private static Map<@Nullable String, String> runningUsers(List<ListedContainer> containers) {
    Map<@Nullable String, String> users = new HashMap<>();
    containers.stream()
        .filter(ListedContainer::mayRun)
        .forEach(each -> each.volumes().values().forEach(name -> users.put(name, each.name())));
    return users;
  }

  /** Checks whether the swarm has anything that a {@link #review} could change. */
  private boolean isInUse(View view) {
    return enabled
        && (!records.entries().isEmpty()
            || view.services().stream().anyMatch(service -> keepsVolumesOf(service.spec())));
  }

  /** Checks whether the end of a container can pass a slot to spare volumes. */
  boolean hasSpares() {
    return records.entries().stream()
        .anyMatch(entry -> entry.kind() == Kind.SPARE && !entry.key().isEmpty());
  }

  /**
   * Brings the records up to date with the engine, and returns the containers of all tasks. The
   * result is empty if the swarm has no use for the records.
   */
  List<ListedContainer> review() {
    if (!isInUse(views.get())) {
      return List.of();
    }
    synchronized (records) {
      List<ListedContainer> containers = ListedContainer.ofTasks(tools);
      View view = views.get();
      Set<@Nullable String> inUse = runningUsers(containers).keySet();
      List<Found> found = ofKeepingServices(containers, view);
      records.change(entries -> found.forEach(each -> enter(entries, each, view, inUse)));
      records.entries().forEach(entry -> records.isRemoved(entry.service(), view));
      return containers;
    }
  }

  /** Returns the containers that have started, beginning with those that have the newest data. */
  private List<Found> ofKeepingServices(List<ListedContainer> containers, View view) {
    List<Found> found = new ArrayList<>();
    for (ListedContainer container : containers) {
      Task task = container.ownTask().map(view::task).orElse(null);
      Service service = task == null ? null : view.service(task.serviceId());
      if (task != null
          && service != null
          && !service.isRemoved()
          && keepsVolumesOf(service.spec())
          && (container.mayRun() || container.hasExited())) {
        found.add(new Found(container, task));
      }
    }
    // Of two tasks that have not ended, the older still serves during a start-first update.
    found.sort(
        Comparator.comparing((Found each) -> each.task().state().isTerminal())
            .thenComparingLong(each ->
                each.task().state().isTerminal()
                    ? -each.task().status().at().toEpochMilli()
                    : each.task().generation()));
    return found;
  }

  private static void enter(
      List<Entry> entries, Found found, View view, Set<@Nullable String> inUse) {
    Task task = found.task();
    ListedContainer container = found.container();
    String id = task.id().toString();
    unnamedVolumes(container, view.specOf(task))
        .forEach((path, name) -> {
          Entry kept = volumeOf(entries, task, path).orElse(null);
          Entry own = Entry.of(task, Kind.VOLUME, path, name);
          if (kept == null) {
            entries.add(own);
          } else if (container.mayRun()
              && !task.state().isTerminal()
              && !inUse.contains(kept.value())
              && entries.remove(Entry.of(task, Kind.SPARE, id, name))) {
            entries.set(entries.indexOf(kept), kept.retired());
            entries.add(own);
          }
        });
    Entry image = Entry.of(task, Kind.IMAGE, id, container.imageId());
    if (task.state().isTerminal()
        && view.tasksIn(task.serviceId(), task.slot()).stream()
            .noneMatch(other -> other.generation() > task.generation())
        && !entries.contains(image)) {
      entries.removeIf(entry -> entry.isOfSlot(task, Kind.IMAGE));
      entries.add(image);
    }
  }

  private static Map<String, String> unnamedVolumes(ListedContainer container, ServiceSpec spec) {
    Map<String, String> volumes = container.volumes();
    volumes.values().removeIf(RANDOM_NAME.asMatchPredicate().negate());
    volumes.remove(FenceLabels.normalized(CopiedFiles.VOLUME));
    for (Mount mount : spec.task().container().mounts()) {
      if (!isUnnamed(mount)) {
        volumes.values().remove(mount.source());
      }
    }
    return volumes;
  }

  /** Returns the id of the image of each slot's last task. */
  Map<TaskId, String> imagesOfEndedTasks() {
    Map<TaskId, String> images = new HashMap<>();
    records.entries().stream()
        .filter(entry -> entry.kind() == Kind.IMAGE)
        .forEach(entry -> images.put(TaskId.parse(entry.key()), entry.value()));
    return images;
  }

  /** Removes a container with all its anonymous volumes, except those that its slot keeps. */
  public boolean removeContainer(String id) {
    Map<String, String> mounted =
        review().stream()
            .filter(container -> container.id().equals(id))
            .findFirst()
            .map(ListedContainer::volumes)
            .orElse(Map.of());
    boolean existed;
    if (records.entries().stream()
        .anyMatch(entry -> entry.kind() == Kind.VOLUME && mounted.containsValue(entry.value()))) {
      existed = tools.onEngine().remove(id, false);
      String copies = mounted.get(FenceLabels.normalized(CopiedFiles.VOLUME));
      if (copies != null) {
        delete(tools.engine(), copies);
      }
    } else {
      existed = tools.onEngine().remove(id);
    }
    sweep();
    return existed;
  }

  /** Checks, without blocking, whether a service with entries has been removed. */
  private boolean needsSweep() {
    View view = views.get();
    return records.entries().stream()
        .anyMatch(
            entry -> !entry.equals(entry.retired()) && records.isRemoved(entry.service(), view));
  }

  /** Deletes the volumes of removed services and the spare volumes, unless a container has them. */
  private void sweep() {
    if (records.entries().isEmpty()) {
      return;
    }
    synchronized (records) {
      View view = views.get();
      records.change(entries -> {
        entries.removeIf(
            entry -> entry.kind() == Kind.IMAGE && records.isRemoved(entry.service(), view));
        entries.replaceAll(entry -> isNeedless(entry, view) ? entry.retired() : entry);
      });
      List<Entry> deleted =
          records.entries().stream()
              .filter(entry -> entry.equals(entry.retired()))
              .filter(entry -> records.engines().stream().allMatch(on -> delete(on, entry.value())))
              .toList();
      records.change(entries -> entries.removeAll(deleted));
    }
  }

  private boolean isNeedless(Entry entry, View view) {
    return records.isRemoved(entry.service(), view)
        || (entry.kind() == Kind.SPARE
            && !entry.key().isEmpty()
            && view.service(entry.service()) != null
            && view.task(TaskId.parse(entry.key())) == null);
  }

  /** Deletes a volume, and returns whether it is gone. The engine keeps one that is mounted. */
  private static boolean delete(EngineConnection engine, String volume) {
    try {
      engine.calls().removeVolumeCmd(volume).exec();
      return true;
    } catch (NotFoundException gone) {
      return true;
    } catch (RuntimeException refused) {
      LOG.debug("the unnamed volume {} is kept for now", volume, refused);
      return false;
    }
  }

  /** Enters the containers of an earlier process, and names the volumes that no service has. */
  void recover() {
    review();
    sweep();
    View view = views.get();
    for (Entry entry : records.entries()) {
      if (view.service(entry.service()) != null || entry.equals(entry.retired())) {
        continue;
      }
      if (entry.kind() != Kind.IMAGE && exists(entry.value())) {
        LOG.warn(
            "the unnamed volume {} is kept, although the swarm no longer has its service {}; remove"
                + " it with docker volume rm if you do not need its data",
            entry.value(),
            entry.service());
      } else {
        records.change(entries -> entries.remove(entry));
      }
    }
  }

  private boolean exists(String volume) {
    try {
      tools.engine().calls().inspectVolumeCmd(volume).exec();
      return true;
    } catch (NotFoundException gone) {
      return false;
    }
  }

  /** Deletes the volumes to which no process can return, after the node's containers are gone. */
  public void close() {
    try {
      if (records.isDiscarded()) {
        records.entries().stream()
            .filter(entry -> entry.kind() != Kind.IMAGE)
            .forEach(entry -> delete(tools.engine(), entry.value()));
      } else if (needsSweep()) {
        sweep();
      }
    } catch (UnavailableException failure) {
      LOG.warn(
          "the unnamed volumes of removed services are kept, because {}", failure.getMessage());
    } finally {
      records.engines().remove(tools.engine());
    }
  }
}
