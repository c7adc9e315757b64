package io.swarm4j.docker.internal.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.ContainerAbilities.Location;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.MountedShares;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.model.ScopeId;
import io.swarm4j.volume.internal.SharedStorage;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, locates and deletes the volumes of a container engine, together with the parts and aliases
 * that {@code UnnamedVolumes} gives them. The methods block.
 */
public final class EngineVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(EngineVolumes.class);

  /** The label of an empty volume that stands for the anonymous volume which the value names. */
  public static final String ALIAS = "io.swarm4j.alias";

  /** The label with the slot and the path of a kept volume, such as {@code db.1:/data}. */
  public static final String UNNAMED = "io.swarm4j.unnamed";

  /** Begins a label for each part with which a volume was created. The part's suffix follows. */
  public static final String HAS_PART = "io.swarm4j.has";

  /** Begins the suffix of a part. {@link EngineVolumeNames#parse} ignores that suffix. */
  public static final String PART = ".part-";

  private EngineVolumes() {}

  public static boolean isAnonymous(String name) {
    return EngineVolumeNames.parse(name).isEmpty();
  }

  /**
   * Lists the engine's named local volumes. Each result contains the volume's scope and the name by
   * which the services of that scope mount it.
   */
  public static List<Volumes.Held> held(EngineConnection engine) {
    return list(engine, "driver", "local").stream()
        .filter(volume -> !hasNoNode(options(volume)))
        .map(InspectVolumeResponse::getName)
        .filter(name -> EngineVolumeNames.withoutPart(name).equals(name))
        .flatMap(name -> EngineVolumeNames.parse(name).stream())
        .toList();
  }

  public static List<InspectVolumeResponse> list(
      EngineConnection engine, String filter, String value) {
    return Objects.requireNonNullElse(
        engine.calls().listVolumesCmd().withFilter(filter, List.of(value)).exec().getVolumes(),
        List.of());
  }

  public static Optional<InspectVolumeResponse> inspect(EngineConnection engine, String name) {
    try {
      return Optional.of(engine.calls().inspectVolumeCmd(name).exec());
    } catch (NotFoundException absent) {
      return Optional.empty();
    }
  }

  public static Map<String, String> options(InspectVolumeResponse volume) {
    return Objects.requireNonNullElse(volume.getOptions(), Map.of());
  }

  public static Map<String, String> labels(InspectVolumeResponse volume) {
    return Objects.requireNonNullElse(volume.getLabels(), Map.of());
  }

  /** Returns the anonymous volume that has the files of a volume, if that volume is an alias. */
  public static Optional<String> aliased(InspectVolumeResponse volume) {
    return Optional.ofNullable(labels(volume).get(ALIAS)).filter(EngineVolumes::isAnonymous);
  }

  /** Returns the folder that a volume with these options binds, or null if it binds none. */
  public static @Nullable String boundFolder(Map<String, String> options) {
    return options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?")
        ? options.get("device")
        : null;
  }

  private static boolean hasNoNode(Map<String, String> options) {
    String type = options.getOrDefault("type", "");
    return type.equals("tmpfs") || SharedStorage.isNetworkType(type);
  }

  /** Returns twelve hexadecimal digits that stand for a text in a name. */
  public static String digest(String text) {
    String id = UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    return id.substring(id.lastIndexOf('-') + 1);
  }

  /** Looks for a volume by its name at the engine. It is absent if one of its parts is missing. */
  public static Location locate(ContainerTools tools, String name) {
    InspectVolumeResponse volume = inspect(tools.engine(), name).orElse(null);
    if (volume == null) {
      return Location.ABSENT;
    }
    Predicate<String> isMissing = other -> inspect(tools.engine(), other).isEmpty();
    boolean incomplete =
        aliased(volume).filter(isMissing).isPresent()
            || labels(volume).keySet().stream()
                .filter(key -> key.startsWith(HAS_PART + PART))
                .map(key -> name + key.substring(HAS_PART.length()))
                .filter(part -> EngineVolumeNames.withoutPart(part).equals(name))
                .anyMatch(isMissing);
    return incomplete ? Location.ABSENT : locate(tools, volume);
  }

  /** Returns whether an existing volume is local or shared. */
  public static Location locate(ContainerTools tools, InspectVolumeResponse volume) {
    Map<String, String> options = options(volume);
    if (!"local".equals(volume.getDriver()) || hasNoNode(options)) {
      return Location.SHARED;
    }
    String folder = options.containsKey("device") ? boundFolder(options) : volume.getMountpoint();
    return folder != null && locateFolder(tools, folder) == Location.SHARED
        ? Location.SHARED
        : Location.LOCAL;
  }

  /** Looks for a folder of the engine's machine, if this process can see the engine's files. */
  public static Location locateFolder(ContainerTools tools, String folder) {
    EngineDescription engine = tools.description();
    if (engine.process() == 0 && !engine.settings().sharesFiles()) {
      return Location.UNKNOWN;
    }
    long viewer = engine.process() == 0 ? ProcessHandle.current().pid() : engine.process();
    String root = engine.process() == 0 ? "/" : "/proc/" + viewer + "/root";
    try {
      if (!MountedShares.isLocal(viewer, folder)) {
        return Location.SHARED;
      } else if (Files.exists(Path.of(root, folder))) {
        return Location.LOCAL;
      }
      return Files.exists(Path.of(root)) && Files.notExists(Path.of(root, folder))
          ? Location.ABSENT
          : Location.UNKNOWN;
    } catch (InvalidPathException unrepresentable) {
      return Location.UNKNOWN;
    }
  }

  /**
   * Deletes a volume with its parts. If {@code scope} is not null and {@code name} is empty,
   * deletes all volumes of that scope. The call fails if a running container uses one of them.
   */
  public static void delete(
      ContainerTools tools,
      Predicate<Map<String, String>> isOwn,
      @Nullable ScopeId scope,
      String name) {
    EngineConnection engine = tools.engine();
    // A volume sorts before its parts, which therefore stay if the volume is in use.
    list(engine, "name", scope == null ? name : scope.toString()).stream()
        .map(InspectVolumeResponse::getName)
        .filter(volume ->
            EngineVolumeNames.parse(volume)
                .filter(held -> Objects.equals(scope, held.scope()))
                .filter(held -> held.name().equals(name) || (scope != null && name.isEmpty()))
                .isPresent())
        .sorted()
        .forEach(volume -> delete(tools, isOwn, volume));
    if (scope != null && name.isEmpty()) {
      // Only the label identifies the scope's anonymous volumes.
      list(engine, "label", ContainerLabels.SCOPE_ID + "=" + scope)
          .forEach(volume -> delete(tools, isOwn, volume.getName()));
    }
  }

  /**
   * Deletes a volume after removing this node's stopped containers that use it. Those containers
   * are normally kept for their logs, and would prevent the deletion. The volume of a plugin is
   * kept. The driver {@code local} never deletes the data of a share or a device.
   */
  static void delete(ContainerTools tools, Predicate<Map<String, String>> isOwn, String name) {
    EngineConnection engine = tools.engine();
    InspectVolumeResponse volume = inspect(engine, name).orElse(null);
    if (volume == null) {
      return;
    } else if (!"local".equals(volume.getDriver())) {
      LOG.warn(
          "volume={} is kept, because its driver {} may share the data with other nodes; to delete it, run docker volume rm on the engine",
          name,
          volume.getDriver());
      return;
    }
    aliased(volume).ifPresent(anonymous -> delete(tools, isOwn, anonymous));
    // The slot of an alias must not find the anonymous volume of an even older container.
    String slot =
        aliased(volume).isEmpty()
            ? ""
            : labels(volume).getOrDefault(UNNAMED, "").replaceFirst(":.*", "");
    String scope = labels(volume).get(ContainerLabels.SCOPE_ID);
    ListedContainer.ofTasks(tools).stream()
        .filter(each -> !each.mayRun() && isOwn.test(each.labels()))
        .filter(each ->
            each.volumes().containsValue(name)
                || (each.slot().equals(slot)
                    && Objects.equals(scope, each.labels().get(ContainerLabels.SCOPE_ID))))
        .forEach(each -> engine.calls().removeContainerCmd(each.id()).exec());
    try {
      engine.calls().removeVolumeCmd(name).exec();
    } catch (NotFoundException gone) {
      // The volume is already gone.
    }
  }
}
