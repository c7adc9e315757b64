package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.server.SlotRecords.Entry;
import io.swarm4j.docker.internal.server.SlotRecords.Kind;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.docker.internal.volume.UnsplitFolders;
import io.swarm4j.docker.internal.volume.VolumeHelpers;
import io.swarm4j.docker.internal.volume.VolumeParts;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the volumes for the paths that an image declares as a {@code VOLUME}, where the engine
 * would give each container a new one. {@code docs/volumes.md} has the rules.
 *
 * <p>A <em>part</em> holds a path below a named volume, and its name is derived from that volume's.
 * A <em>kept</em> volume passes from each task of a slot to the next, and its name is derived from
 * the slot. A part is no subfolder of its volume, because Engine 20.10 could mount that only by its
 * path on the host, which a container can redirect with a symbolic link.
 *
 * <p>Earlier versions left such files in anonymous volumes, which the engine cannot rename. The
 * slot's kept volume is then an empty {@linkplain EngineVolumes#ALIAS alias} of the anonymous one.
 *
 * <p>This class is thread-safe, and its methods block.
 */
public final class UnnamedVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(UnnamedVolumes.class);

  private final ContainerTools tools;
  private final UnsplitFolders unsplit;
  private final SlotRecords records;
  private final Supplier<View> views;
  private final boolean embedded;
  private final boolean lasting;

  /** The containers of this process that mount no anonymous volume of an earlier version. */
  private final Set<String> withoutAlias = ConcurrentHashMap.newKeySet();

  /**
   * A volume that passes on in a slot.
   *
   * @param name the name within the task's scope, under which the leader records the volume
   * @param mounted the engine's name of the volume that has the files
   */
  record Kept(String name, String target, String mounted) {}

  /**
   * The storage of a container.
   *
   * @param mounts all mounts, with the names that the volumes have at the engine
   */
  record Plan(List<Mount> mounts, List<Kept> kept) {}

  public UnnamedVolumes(
      ContainerTools tools, @Nullable SwarmOnEngine swarm, VolumeHelpers helpers) {
    this.unsplit = new UnsplitFolders(tools.engine(), helpers);
    this.tools = tools;
    this.embedded = swarm != null && swarm.isEmbedded();
    this.lasting = swarm == null || swarm.lasting();
    this.records = swarm != null && embedded ? swarm.slots() : new SlotRecords(null);
    this.views = swarm == null ? () -> View.EMPTY : swarm.views();
  }

  /**
   * Reads the records.
   *
   * @throws UnavailableException if the records cannot be read
   */
  public void start() {
    records.entries();
  }

  private boolean hasComposeMeaning(ServiceSpec spec) {
    return embedded && ComposeProject.includes(spec) && !spec.mode().isJob();
  }

  /**
   * Returns the storage of a task. This method creates no volume, except for an alias.
   *
   * @param declared the normalized paths that the task's image declares as a {@code VOLUME}
   */
  Plan plan(TaskContext task, Set<String> declared) {
    Map<String, Mount> ofSpec = new HashMap<>();
    List<Mount> mounts = new ArrayList<>();
    Set<String> paths = new TreeSet<>(declared);
    task.files().forEach(file -> paths.remove(FenceLabels.normalized(file.path())));
    for (Mount mount : ContainerMounts.of(task)) {
      String path = FenceLabels.normalized(mount.target());
      ofSpec.put(path, withLabel(mount, EngineVolumes.ALIAS, null));
      if (mount.type() == Mount.MountType.VOLUME
          && !hasSource(mount)
          && hasComposeMeaning(task.service())) {
        paths.add(path);
      } else {
        paths.remove(path);
        mounts.add(ofSpec.get(path));
      }
    }
    List<Kept> kept = new ArrayList<>();
    boolean isJob = task.service().mode().isJob();
    for (String path : paths) {
      Mount outer = ofSpec.containsKey(path) ? null : around(path, ofSpec);
      if (outer == null && !(embedded && lasting) && !hasComposeMeaning(task.service())) {
        continue;
      }
      Mount volume = outer != null && outer.type() == Mount.MountType.VOLUME ? outer : null;
      String target = path.replaceFirst("(?<=.)/$", "");
      String name = keptName(task, path, volume);
      String atEngine = ContainerMounts.nameAtEngine(task, name);
      Map<String, String> labels = new TreeMap<>(ContainerLabels.ofScope(task));
      labels.put(
          EngineVolumes.UNNAMED, task.service().name() + "." + task.task().slot() + ":" + target);
      String existing = isJob ? null : existing(task, path, volume, atEngine, labels);
      if (existing == null && volume != null && canHaveParts(volume)) {
        addPart(task, mounts, volume, target);
      } else if (!isJob) {
        String mounted = Objects.requireNonNullElse(existing, atEngine);
        Mount mount = ofSpec.getOrDefault(path, Mount.volume(mounted, target));
        mount.labels().forEach(labels::putIfAbsent);
        mounts.add(mount.withSource(mounted).withLabels(labels));
        kept.add(new Kept(name, target, mounted));
        if (!lasting) {
          records.transientVolumes().add(atEngine);
        }
      }
    }
    return new Plan(mounts, kept);
  }

  static boolean hasSource(Mount mount) {
    return !Objects.requireNonNullElse(mount.source(), "").isEmpty();
  }

  /** Returns the innermost mount above a path, if it is a named volume or a bind folder. */
  private static @Nullable Mount around(String path, Map<String, Mount> mounts) {
    return mounts.keySet().stream()
        .filter(path::startsWith)
        .max(Comparator.comparingInt(String::length))
        .map(mounts::get)
        .filter(UnnamedVolumes::hasSource)
        .orElse(null);
  }

  /** Returns a name such as {@code shop_db.1.kept-0123456789ab}. */
  private String keptName(TaskContext task, String path, @Nullable Mount volume) {
    // The swarms of applications often share an engine, and have services of the same names.
    String swarm = embedded ? views.get().cluster().id().toString() : "";
    return task.service().name()
        + "."
        + task.task().slot()
        + ".kept-"
        + EngineVolumes.digest(swarm + " " + (volume == null ? "" : volume.source()) + " " + path);
  }

  /** Checks whether the engine stores a volume itself, and would store a part in the same way. */
  private boolean canHaveParts(Mount volume) {
    return volume.isLocalData()
        && EngineVolumes.inspect(tools.engine(), Objects.requireNonNull(volume.source()))
            .map(found ->
                "local".equals(found.getDriver())
                    && !EngineVolumes.options(found).containsKey("device"))
            .orElse(!volume.driverOptions().containsKey("device"));
  }

  private void addPart(TaskContext task, List<Mount> mounts, Mount volume, String target) {
    String below = target.substring(FenceLabels.normalized(volume.target()).length());
    String path = VolumeParts.relative(Objects.toString(volume.subpath(), "") + "/" + below);
    String suffix = VolumeParts.suffix(path);
    String whole = Objects.requireNonNull(volume.source());
    // The engine creates a volume before its parts, so this order cannot misjudge another start.
    boolean exists = EngineVolumes.inspect(tools.engine(), whole + suffix).isPresent();
    InspectVolumeResponse outer = EngineVolumes.inspect(tools.engine(), whole).orElse(null);
    if (!exists && outer != null && unsplit.contains(outer, path)) {
      mounts.add(
          Mount.volume(whole, target)
              .withSubpath(path)
              .withNoCopy(true)
              .withReadOnly(volume.readOnly()));
      return;
    } else if (exists && outer == null) {
      throw new ConflictException(
          "volume "
              + whole
              + " is gone, but its former files at "
              + target
              + " remain; delete them with docker volume rm "
              + whole
              + suffix
              + ", or keep them with docker volume create "
              + whole);
    }
    mounts.replaceAll(mount ->
        mount.target().equals(volume.target())
            ? withLabel(mount, EngineVolumes.HAS_PART + suffix, path)
            : mount);
    mounts.add(
        withLabel(
            Mount.volume(whole + suffix, target)
                .withReadOnly(volume.readOnly())
                .withLabels(ContainerLabels.ofScope(task)),
            VolumeParts.PATH,
            path));
  }

  private static Mount withLabel(Mount mount, String key, @Nullable String value) {
    Map<String, String> labels = new TreeMap<>(mount.labels());
    labels.compute(key, (_, _) -> value);
    return mount.withLabels(labels);
  }

  /**
   * Returns the volume that has the files of a kept volume, or null if the slot has none yet. If an
   * earlier version has left those files in an anonymous volume, this method creates the alias.
   */
  private @Nullable String existing(
      TaskContext task,
      String path,
      @Nullable Mount volume,
      String name,
      Map<String, String> labels) {
    InspectVolumeResponse found = EngineVolumes.inspect(tools.engine(), name).orElse(null);
    if (found != null) {
      return EngineVolumes.aliased(found).orElse(name);
    }
    String former = formerVolume(task, path, volume).orElse(null);
    if (former != null) {
      Map<String, String> ofAlias = new TreeMap<>(labels);
      ofAlias.put(EngineVolumes.ALIAS, former);
      tools.engine().calls().createVolumeCmd().withName(name).withLabels(ofAlias).exec();
      records.change(entries -> entries.removeIf(entry -> entry.value().equals(former)));
    }
    return former;
  }

  /** Returns the anonymous volume that a slot has last had at a path. */
  private Optional<String> formerVolume(TaskContext task, String path, @Nullable Mount volume) {
    Optional<String> recorded =
        records.entries().stream()
            .filter(entry -> entry.isOfSlot(task.task(), Kind.VOLUME) && entry.key().equals(path))
            .map(Entry::value)
            .filter(name -> EngineVolumes.inspect(tools.engine(), name).isPresent())
            .findFirst();
    if (recorded.isPresent()) {
      return recorded;
    }
    List<ListedContainer> newestFirst =
        ListedContainer.ofService(tools, task.task().serviceId()).stream()
            .filter(each -> each.isInSlotOf(task) && each.runsTask(tools))
            .toList();
    // Of two running containers, the older still serves during a start-first update.
    return Stream.concat(
            newestFirst.reversed().stream().filter(ListedContainer::mayRun),
            newestFirst.stream().filter(ListedContainer::hasExited))
        .findFirst()
        .map(ListedContainer::volumes)
        .filter(had -> volume == null || had.containsValue(volume.source()))
        .map(had -> had.get(path))
        .filter(EngineVolumes::isAnonymous);
  }

  /** Notes a new container, whose removal then needs no search for aliases if it has none. */
  void created(String id, Plan plan) {
    if (plan.kept().stream().map(Kept::mounted).noneMatch(EngineVolumes::isAnonymous)) {
      withoutAlias.add(id);
    }
  }

  /** Removes a container with its anonymous volumes, unless its slot keeps one of them. */
  public boolean removeContainer(String id) {
    recordImages();
    Map<String, String> mounted =
        withoutAlias.remove(id)
            ? Map.of()
            : ListedContainer.withId(tools, id).map(ListedContainer::volumes).orElse(Map.of());
    if (mounted.values().stream().filter(EngineVolumes::isAnonymous).noneMatch(this::isKept)) {
      return tools.onEngine().remove(id);
    }
    boolean existed = tools.onEngine().remove(id, false);
    String copies = mounted.get(FenceLabels.normalized(CopiedFiles.VOLUME));
    if (copies != null) {
      deleteIfUnused(copies);
    }
    return existed;
  }

  private boolean isKept(String anonymous) {
    return records.entries().stream()
            .anyMatch(entry -> entry.kind() == Kind.VOLUME && entry.value().equals(anonymous))
        || !EngineVolumes.list(tools.engine(), "label", EngineVolumes.ALIAS + "=" + anonymous)
            .isEmpty();
  }

  /** Records the image of each slot with Compose's meaning whose last task has ended. */
  void recordImages() {
    View view = views.get();
    if (view.services().stream().noneMatch(service -> hasComposeMeaning(service.spec()))) {
      return;
    }
    List<ListedContainer> containers = ListedContainer.ofTasks(tools);
    records.change(entries -> {
      entries.removeIf(
          entry -> entry.kind() == Kind.IMAGE && view.service(entry.service()) == null);
      containers.stream()
          .filter(container -> container.mayRun() || container.hasExited())
          .forEach(container -> recordImage(entries, container, view));
    });
  }

  private void recordImage(List<Entry> entries, ListedContainer container, View view) {
    Task task = container.ownTask().map(view::task).orElse(null);
    Service service = task == null ? null : view.service(task.serviceId());
    if (task == null || service == null || !hasComposeMeaning(service.spec())) {
      return;
    }
    Entry image = Entry.of(task, Kind.IMAGE, task.id().toString(), container.imageId());
    if (task.state().isTerminal()
        && view.tasksIn(task.serviceId(), task.slot()).stream()
            .noneMatch(other -> other.generation() > task.generation())
        && !entries.contains(image)) {
      entries.removeIf(entry -> entry.isOfSlot(task, Kind.IMAGE));
      entries.add(image);
    }
  }

  /** Returns the id of the image of each slot's last task. */
  Map<TaskId, String> imagesOfEndedTasks() {
    Map<TaskId, String> images = new HashMap<>();
    records.entries().stream()
        .filter(entry -> entry.kind() == Kind.IMAGE)
        .forEach(entry -> images.put(TaskId.parse(entry.key()), entry.value()));
    return images;
  }

  private void deleteIfUnused(String volume) {
    try {
      tools.engine().calls().removeVolumeCmd(volume).exec();
    } catch (RuntimeException refused) {
      LOG.debug("the volume {} was not deleted", volume, refused);
    }
  }

  /** Deletes the volumes to which no process can return, after the node's containers are gone. */
  public void close() {
    if (records.isDiscarded()) {
      records.transientVolumes().forEach(this::deleteIfUnused);
    }
  }
}
