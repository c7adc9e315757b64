package io.swarm4j.docker.internal.volume;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.Transports;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.volume.VolumeHelpers.Helper;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads, creates and deletes the volumes of a Docker Engine with their {@link VolumeParts}. All
 * files pass through the engine's API, so the engine may be remote, and the JVM needs no root.
 *
 * <p>A volume is created before its parts and deleted after them, so that its labels describe
 * whatever a crash leaves. Podman is refused, because its API neither reports nor sets the owner of
 * a volume's root folder. This class is thread-safe.
 */
public final class EngineVolumeStorage implements VolumeStorage {
  private static final Logger LOG = LoggerFactory.getLogger(EngineVolumeStorage.class);

  /** The label of a volume that was created from files. Its value is unique to that creation. */
  static final String UNPACKED = "io.swarm4j.unpacked";

  private static final String PODMAN =
      "it is stored by Podman, whose API loses the owners of files; use podman volume export and import";
  private static final Duration SYNC_LIMIT = Duration.ofMinutes(30);

  private final ContainerTools tools;
  private final EngineConnection engine;
  private final VolumeHelpers helpers;
  private final Owner owner;

  /** The runtime that owns the volumes. The defaults are those of a server. */
  public interface Owner {
    /** Checks whether the runtime has created a container with these labels. */
    boolean owns(Map<String, String> labels);

    /** Is called before an ended container of the runtime is removed. */
    default void release(String container) {}

    /** Returns the engine's name for a volume whose name includes its scope. */
    default String nameAtEngine(String name) {
      return name;
    }

    /** Returns further labels for each new volume. */
    default Map<String, String> labels() {
      return Map.of();
    }

    /** Checks whether the runtime's tasks mount the parts of a volume. */
    default boolean mountsParts() {
      return true;
    }
  }

  private interface Operation<T> {
    T run(String nameAtEngine) throws IOException;
  }

  public EngineVolumeStorage(ContainerTools tools, VolumeHelpers helpers, Owner owner) {
    this.tools = tools;
    this.engine = tools.engine();
    this.helpers = helpers;
    this.owner = owner;
  }

  @Override
  public String kind() {
    return engine.isPodman() ? "Podman" : "Docker";
  }

  @Override
  public Executor threads() {
    return tools.work();
  }

  /** Runs an operation on a volume, and converts the unchecked exceptions of docker-java. */
  private <T> T on(Name volume, Operation<T> operation) throws IOException {
    String name =
        owner.nameAtEngine(
            ContainerMounts.nameAtEngine(volume.scope(), volume.scopeId(), volume.name()));
    try {
      return operation.run(name);
    } catch (RuntimeException failure) {
      if (!(failure instanceof DockerException) && !EngineFailures.isOutage(failure)) {
        throw failure;
      }
      throw new IOException(
          "the container engine has failed for the volume "
              + name
              + ": "
              + EngineFailures.text(failure),
          failure);
    }
  }

  @Override
  public Optional<Layout> describe(Name volume) throws IOException {
    return on(volume, name -> EngineVolumes.inspect(engine, name).map(this::layout));
  }

  private Layout layout(InspectVolumeResponse volume) {
    String foreign = "";
    if (!"local".equals(volume.getDriver())) {
      foreign = "it belongs to the volume driver " + volume.getDriver();
    } else if (!EngineVolumes.options(volume).isEmpty()) {
      foreign =
          "it has the driver options " + new TreeSet<>(EngineVolumes.options(volume).keySet());
    } else if (engine.isPodman()) {
      foreign = PODMAN;
    }
    return new Layout(
        withoutDerived(EngineVolumes.labels(volume)),
        parts(volume).values().stream().filter(path -> !path.isEmpty()).sorted().toList(),
        foreign);
  }

  private Map<String, String> withoutDerived(Map<String, String> labels) {
    Map<String, String> rest = new TreeMap<>(labels);
    rest.keySet()
        .removeIf(key ->
            key.startsWith(EngineVolumes.HAS_PART)
                || key.startsWith(ContainerLabels.SCOPE)
                || Set.of(
                        EngineVolumes.ALIAS,
                        VolumeParts.PATH,
                        VolumeHelpers.LABEL,
                        UNPACKED,
                        ContainerLabels.TEST_SESSION)
                    .contains(key));
    return rest;
  }

  /**
   * Returns the path of each part that exists or that a volume was created with, by the part's
   * name. The path is empty if no label has a path that matches the name.
   */
  private Map<String, String> parts(InspectVolumeResponse volume) {
    String name = volume.getName();
    Map<String, String> parts = new TreeMap<>();
    BiConsumer<String, String> add =
        (part, path) -> {
          if (part.equals(name + VolumeParts.suffix(path))) {
            parts.put(part, VolumeParts.relative(path));
          } else if (isPartOf(name, part)) {
            parts.putIfAbsent(part, "");
          }
        };
    EngineVolumes.labels(volume)
        .forEach((key, path) -> {
          if (key.startsWith(EngineVolumes.HAS_PART)) {
            add.accept(name + key.substring(EngineVolumes.HAS_PART.length()), path);
          }
        });
    existingParts(name)
        .forEach(part ->
            add.accept(
                part.getName(), EngineVolumes.labels(part).getOrDefault(VolumeParts.PATH, "")));
    return parts;
  }

  private static boolean isPartOf(String volume, String other) {
    return !other.equals(volume) && EngineVolumeNames.withoutPart(other).equals(volume);
  }

  private Stream<InspectVolumeResponse> existingParts(String name) {
    return EngineVolumes.list(engine, "name", name + EngineVolumes.PART).stream()
        .filter(part -> isPartOf(name, part.getName()));
  }

  /** Returns the names of all volumes that can have files of a volume, ending with its own. */
  private List<String> namesOf(String name) {
    List<String> names = new ArrayList<>();
    existingParts(name).forEach(part -> names.add(part.getName()));
    EngineVolumes.inspect(engine, name).flatMap(EngineVolumes::aliased).ifPresent(names::add);
    names.add(name);
    return names;
  }

  @Override
  public List<User> users(Name volume) throws IOException {
    return on(
        volume,
        name -> {
          List<String> names = namesOf(name);
          return ListedContainer.withVolumes(tools, names).stream()
              .filter(ListedContainer::mayRun)
              .map(each ->
                  new User(
                      each.name(),
                      ContainerLabels.task(each.labels())
                          .filter(_ -> each.runsTask(tools))
                          .map(TaskId::toString)
                          .orElse(""),
                      !each.isPaused() && each.writtenVolumes().anyMatch(names::contains)))
              .toList();
        });
  }

  @Override
  public Archive read(Name volume) {
    return sink -> on(volume, name -> read(name, sink));
  }

  private boolean read(String name, Archive.Sink sink) throws IOException {
    requireDocker(name);
    InspectVolumeResponse volume =
        EngineVolumes.inspect(engine, name).orElseThrow(() -> VolumeHelpers.missing(name));
    Map<String, String> known = parts(volume);
    for (Map.Entry<String, String> part : known.entrySet()) {
      if (part.getValue().isEmpty()) {
        throw new IOException(
            "the volume "
                + name
                + " has the part "
                + part.getKey()
                + ", whose folder is unknown; create that part again with the label "
                + VolumeParts.PATH
                + "=FOLDER, or remove it if its files are not needed");
      }
    }
    VolumeParts parts = new VolumeParts(known.values());
    List<String> pieces = new ArrayList<>(List.of(EngineVolumes.aliased(volume).orElse(name)));
    parts.paths().forEach(path -> pieces.add(name + VolumeParts.suffix(path)));
    VolumeWatch watch = new VolumeWatch(tools, pieces);
    try (Helper helper = helpers.open(pieces, true)) {
      parts.read(helper, sink);
    }
    watch.requireNoWriter();
    return true;
  }

  private void requireDocker(String name) throws IOException {
    if (engine.isPodman()) {
      throw new IOException("the volume " + name + " cannot be copied, because " + PODMAN);
    }
  }

  @Override
  public void create(Name volume, Layout layout, Archive files) throws IOException {
    VolumeParts parts = new VolumeParts(owner.mountsParts() ? layout.parts() : List.of());
    Map<String, String> common = new TreeMap<>(owner.labels());
    common.putAll(ContainerLabels.ofScope(volume.scope(), volume.scopeId()));
    common.put(UNPACKED, HexFormat.of().toHexDigits(Chance.secure().nextLong()));
    on(
        volume,
        name -> {
          requireDocker(name);
          for (String existing : namesOf(name)) {
            if (EngineVolumes.inspect(engine, existing).isPresent()) {
              throw exists(existing);
            }
          }
          Map<String, String> labels = withoutDerived(layout.labels());
          parts
              .paths()
              .forEach(path -> labels.put(EngineVolumes.HAS_PART + VolumeParts.suffix(path), path));
          InspectVolumeResponse created = createEmpty(name, labels, common);
          List<String> pieces = new ArrayList<>(List.of(name));
          for (String path : parts.paths()) {
            pieces.add(
                createEmpty(name + VolumeParts.suffix(path), Map.of(VolumeParts.PATH, path), common)
                    .getName());
          }
          try (Helper helper = helpers.open(pieces, false)) {
            parts.write(helper, files);
          }
          sync(created.getMountpoint());
          return true;
        });
  }

  /** Creates a volume, and checks that the engine has not returned an existing one instead. */
  private InspectVolumeResponse createEmpty(
      String name, Map<String, String> labels, Map<String, String> common) throws IOException {
    Map<String, String> all = new TreeMap<>(labels);
    all.putAll(common);
    engine.calls().createVolumeCmd().withName(name).withDriver("local").withLabels(all).exec();
    return EngineVolumes.inspect(engine, name)
        .filter(
            found -> Objects.equals(EngineVolumes.labels(found).get(UNPACKED), all.get(UNPACKED)))
        .orElseThrow(() -> exists(name));
  }

  private static IOException exists(String name) {
    return new IOException(
        "the container engine already has a volume "
            + name
            + "; remove it with docker volume rm if its files are not needed");
  }

  /**
   * Writes the cached changes of a local engine to its disk. The engine's API has no such call, and
   * its unmount of the helper has that effect only with the classic image store.
   */
  private void sync(String folder) throws IOException {
    if (!Transports.isLocal(engine.address()) || !Files.exists(Path.of("/proc/self"))) {
      return;
    }
    long process = tools.description().process();
    Path visible = Path.of(process == 0 ? "/" : "/proc/" + process + "/root", folder);
    // Without access to the folder, only all file systems can be synced.
    ProcessBuilder command =
        Files.isReadable(visible)
            ? new ProcessBuilder("sync", "-f", visible.toString())
            : new ProcessBuilder("sync");
    Subprocess sync;
    try {
      sync = Subprocess.start(command.redirectErrorStream(true));
    } catch (IOException absent) {
      LOG.warn(
          "the changes in {} could be lost by a power failure in the next minute, because the program sync cannot be run ({}); install it",
          folder,
          absent.getMessage());
      return;
    }
    try (sync) {
      Subprocess.Result result = sync.finish("", SYNC_LIMIT);
      if (result.exitCode() != 0) {
        throw new IOException(
            "the changes in "
                + folder
                + " could not be written to the disk ("
                + result.output().strip()
                + "); check the disk and its free space");
      }
    }
  }

  @Override
  public void delete(Name volume) throws IOException {
    on(
        volume,
        name -> {
          List<String> names = namesOf(name);
          List<ListedContainer> holders = ListedContainer.withVolumes(tools, names);
          for (ListedContainer each : holders) {
            if (!VolumeHelpers.isHelper(each) && (each.mayRun() || !owner.owns(each.labels()))) {
              throw new IOException(
                  "the container "
                      + each.name()
                      + " has the volume "
                      + name
                      + "; stop that container, and remove it with docker rm at the engine");
            }
          }
          for (ListedContainer each : holders) {
            if (VolumeHelpers.isHelper(each)) {
              helpers.remove(each.id());
            } else {
              owner.release(each.id());
              removeEnded(each);
            }
          }
          boolean existed = names.size() > 1 || EngineVolumes.inspect(engine, name).isPresent();
          names.forEach(each -> EngineVolumes.delete(tools, owner::owns, each));
          if (existed) {
            // After a power cut, the files would otherwise return as a volume without its labels.
            sync(tools.description().identity().root());
          }
          return true;
        });
  }

  /** Removes a container without force, so that the engine refuses if it has started meanwhile. */
  private void removeEnded(ListedContainer container) {
    try {
      engine.calls().removeContainerCmd(container.id()).exec();
    } catch (NotFoundException _) {
      // The runtime has just removed the container itself.
    }
  }
}
