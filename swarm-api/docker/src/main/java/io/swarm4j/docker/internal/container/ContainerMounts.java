package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.BindOptions;
import com.github.dockerjava.api.model.BindPropagation;
import com.github.dockerjava.api.model.DockerObject;
import com.github.dockerjava.api.model.DockerObjectAccessor;
import com.github.dockerjava.api.model.Driver;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.TmpfsOptions;
import com.github.dockerjava.api.model.VolumeOptions;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.internal.ComposeProject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts a task's mounts to the Engine API's format. This class does not check that the source of
 * a bind mount exists, because the engine does that.
 */
public final class ContainerMounts {
  /** Matches the beginning of an absolute path of Unix or of Windows. */
  private static final Pattern ABSOLUTE_PATH = Pattern.compile("[/\\\\]|[A-Za-z]:");

  /** The option with which a bind mount asks the engine to create its missing source. */
  public static final String CREATE_SOURCE = "CreateMountpoint";

  private ContainerMounts() {}

  /**
   * Returns the mounts of a task. All scopes share the engine's list of volumes, so a volume of a
   * named scope is renamed to {@code <scope>_<scope id>_<name>}.
   */
  public static List<Mount> of(TaskContext task) {
    List<Mount> mounts = task.service().task().container().mounts();
    return task.scope() == null
        ? mounts
        : mounts.stream().map(each -> inScope(each, task)).toList();
  }

  private static Mount inScope(Mount mount, TaskContext task) {
    if (mount.type() != Mount.MountType.VOLUME) {
      return mount;
    }
    Map<String, String> labels = new LinkedHashMap<>(mount.labels());
    labels.putAll(ContainerLabels.ofScope(task));
    String name = mount.source();
    Mount labelled = mount.withLabels(labels);
    return name == null || name.isEmpty()
        ? labelled
        : labelled.withSource(nameAtEngine(task, name));
  }

  /** Returns the engine's name for a named volume of a task. */
  public static String nameAtEngine(TaskContext task, String volume) {
    return nameAtEngine(task.task().scope(), task.scope(), volume);
  }

  public static String nameAtEngine(String scope, @Nullable ScopeId id, String volume) {
    return id == null ? volume : scope + "_" + id + "_" + volume;
  }

  /**
   * Fails the task if a mount uses an option that the engine does not support. The engine would
   * silently ignore the option, and the task could get more access than its spec allows.
   */
  public static void requireSupported(
      List<Mount> mounts, List<TaskFile> files, EngineConnection engine, EngineSettings settings) {
    if (engine.isPodman()) {
      PodmanMounts.requireSupported(mounts, files, settings);
    }
    for (Mount mount : mounts) {
      if (mount.options().contains("ReadOnlyForceRecursive") && !engine.supportsApi(1, 44)) {
        throw tooOld(mount, "ReadOnlyForceRecursive", 25);
      }
      if (mount.subpath() != null && !engine.supportsApi(1, 45)) {
        throw tooOld(mount, "a subpath", 26);
      }
      if (LegacyBinds.isNeededFor(mount, engine)) {
        requireSource(mount, settings);
      }
    }
  }

  /**
   * Fails the task for a missing source of a bind mount, where the engine would create a folder.
   */
  static void requireSource(Mount mount, EngineSettings settings) {
    if (mount.type() == Mount.MountType.BIND
        && !mount.options().contains(CREATE_SOURCE)
        && settings.sharesFiles()
        && Files.notExists(Path.of(String.valueOf(mount.source())))) {

      throw EngineFailures.startFailed(
          "mount " + mount.target() + ": bind source path does not exist: " + mount.source());
    }
  }

  /**
   * Fails a task if the engine lacks a volume that its compose file declares as external, because
   * the engine would create an empty one. This method blocks.
   */
  public static void requireExternal(Mount mount, EngineConnection engine) {
    try {
      engine.calls().inspectVolumeCmd(Objects.requireNonNull(mount.source())).exec();
    } catch (NotFoundException absent) {
      throw EngineFailures.startFailed(
          "the external volume "
              + mount.source()
              + " does not exist; create it with docker volume create");
    }
  }

  private static TaskFailure tooOld(Mount mount, String option, int release) {
    return EngineFailures.startFailed(
        String.format(
            Locale.ROOT,
            "mount %s: %s needs Docker Engine %d or newer; upgrade the engine, or remove the"
                + " option",
            mount.target(),
            option,
            release));
  }

  /**
   * Sets the mounts of a container that is about to be created. On Podman, this method blocks while
   * it creates the missing volumes.
   *
   * @param asCompose whether each tmpfs takes the form in which Compose sends it
   */
  public static void applyTo(
      HostConfig config, List<Mount> all, EngineConnection engine, boolean asCompose) {
    List<Mount> mounts = new ArrayList<>();
    Map<String, String> tmpfs = new TreeMap<>();
    for (Mount mount : all) {
      if (asCompose && ComposeProject.isSharedMemory(mount)) {
        config.withShmSize(mount.tmpfsBytes());
      } else if (mount.type() == Mount.MountType.TMPFS
          && (asCompose || !mount.options().isEmpty())) {
        tmpfs.put(mount.target(), tmpfsText(mount));
      } else {
        mounts.add(mount);
      }
    }
    config.withTmpFs(tmpfs.isEmpty() ? null : tmpfs);
    if (engine.isPodman()) {
      PodmanMounts.provideVolumes(mounts, engine);
    }
    Predicate<Mount> isLegacy = mount -> LegacyBinds.isNeededFor(mount, engine);
    config.withMounts(
        mounts.stream().filter(isLegacy.negate()).map(ContainerMounts::mount).toList());
    if (mounts.stream().anyMatch(isLegacy)) {
      config.withBinds(mounts.stream().filter(isLegacy).map(LegacyBinds::of).toList());
    }
  }

  private static com.github.dockerjava.api.model.Mount mount(Mount mount) {
    var result =
        new com.github.dockerjava.api.model.Mount()
            .withTarget(mount.target())
            .withReadOnly(mount.readOnly());
    return switch (mount.type()) {
      case BIND -> bind(mount, result);
      case VOLUME -> volume(mount, result);
      case TMPFS -> result.withType(MountType.TMPFS).withTmpfsOptions(tmpfs(mount));
      case NPIPE, CLUSTER ->
          throw EngineFailures.startFailed(
              "mount "
                  + mount.target()
                  + ": the Docker runtime does not support "
                  + mount.type()
                  + " mounts; use a bind, volume or tmpfs mount");
    };
  }

  private static com.github.dockerjava.api.model.Mount bind(
      Mount mount, com.github.dockerjava.api.model.Mount result) {
    if (!ABSOLUTE_PATH.matcher(String.valueOf(mount.source())).lookingAt()) {
      throw EngineFailures.startFailed(
          "mount "
              + mount.target()
              + ": the source '"
              + mount.source()
              + "' of a bind mount must be an absolute path; in Java, use Path.toAbsolutePath()");
    }
    result.withType(MountType.BIND).withSource(mount.source());
    if (mount.propagation() == null && mount.options().isEmpty()) {
      return result;
    }
    BindOptions options = new BindOptions();
    if (mount.propagation() != null) {
      options.withPropagation(propagation(mount.propagation()));
    }
    if (mount.options().stream().anyMatch("z"::equalsIgnoreCase)) {
      throw EngineFailures.startFailed(
          "mount "
              + mount.target()
              + ": the options z and Z need paths without a colon, and no further option");
    }
    mount.options().forEach(option -> add(options, option, true));
    return result.withBindOptions(options);
  }

  private static TmpfsOptions tmpfs(Mount mount) {
    return new TmpfsOptions()
        .withSizeBytes(mount.tmpfsBytes() == 0 ? null : mount.tmpfsBytes())
        .withMode(mount.tmpfsMode() == 0 ? null : mount.tmpfsMode());
  }

  /** Returns the options of a tmpfs as text, in which every engine takes all of them. */
  private static String tmpfsText(Mount mount) {
    List<String> options = new ArrayList<>(mount.options());
    long bytes = mount.tmpfsBytes();
    if (bytes > 0) {
      options.add("size=" + (bytes % (1 << 20) == 0 ? (bytes >> 20) + "m" : bytes));
    }
    if (mount.tmpfsMode() != 0) {
      options.add("mode=" + Integer.toOctalString(mount.tmpfsMode()));
    }
    if (mount.readOnly()) {
      options.add("ro");
    }
    return String.join(",", options);
  }

  private static BindPropagation propagation(String name) {
    return Arrays.stream(BindPropagation.values())
        .filter(each -> each.name().replace("_", "").equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            EngineFailures.startFailed(
                "bind propagation "
                    + name
                    + " is unknown; use one of "
                    + Arrays.toString(BindPropagation.values())));
  }

  private static com.github.dockerjava.api.model.Mount volume(
      Mount mount, com.github.dockerjava.api.model.Mount result) {
    VolumeOptions options =
        new VolumeOptions().withNoCopy(mount.noCopy()).withLabels(mount.labels());
    if (mount.driver() != null || !mount.driverOptions().isEmpty()) {
      options.withDriverConfig(
          new Driver()
              .withName(mount.driver() == null ? "local" : mount.driver())
              .withOptions(mount.driverOptions()));
    }
    if (mount.subpath() != null) {
      add(options, "Subpath", mount.subpath());
    }
    return result
        .withType(MountType.VOLUME)
        .withSource(mount.source() == null ? "" : mount.source())
        .withVolumeOptions(options);
  }

  /** Sets a JSON field for which docker-java has no setter. */
  @SuppressWarnings("deprecation") // docker-java offers no other way.
  private static void add(DockerObject options, String field, Object value) {
    DockerObjectAccessor.overrideRawValue(options, field, value);
  }
}
