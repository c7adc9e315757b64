package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.InspectImageResponse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.FileArchives;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Provides the volumes, bind mounts, secrets and configs of one container on an engine that may not
 * see this machine's files. The methods block.
 *
 * <p>Volumes belong to the session, unless they are external. Anonymous volumes get names that are
 * derived from the slot's disk, so that the next container of the slot can take them over. Secrets
 * and configs are copied into the container. If their place is read-only or lies in another mount,
 * they are copied into the session's anchor instead, and mounted from there.
 */
final class PodMounts {
  private final EngineSession session;
  private final EngineConnection engine;
  private final TaskContext task;
  private final List<Mount> mounts = new ArrayList<>();
  private final List<Mount> local = new ArrayList<>();
  private final List<Mount> erasable = new ArrayList<>();
  private final List<Mount> shareable;
  private final Map<String, TaskFile> copied = new LinkedHashMap<>();

  /**
   * Plans the mounts of a task.
   *
   * @param disk the name under which the task's slot keeps its anonymous volumes
   * @param inherited the mounts of {@code volumes_from}, which replace the volumes of the image but
   *     not the mounts of the spec
   */
  PodMounts(
      EngineSession session,
      EngineConnection engine,
      TaskContext task,
      InspectImageResponse image,
      String disk,
      List<Mount> inherited)
      throws IOException {
    this.session = session;
    this.engine = engine;
    this.task = task;
    Map<String, Mount> byTarget = new LinkedHashMap<>();
    for (String target : volumesOf(image)) {
      byTarget.put(
          folder(target), MountBuilder.builder().type(MountType.VOLUME).target(target).build());
    }
    inherited.forEach(mount -> byTarget.put(folder(mount.target()), mount));
    ContainerMounts.of(task).forEach(mount -> byTarget.put(folder(mount.target()), mount));

    for (Mount mount : byTarget.values()) {
      if (inherited.contains(mount)) {
        mounts.add(mount);
      } else {
        add(mount, disk);
      }
    }
    shareable = mounts.stream().filter(mount -> mount.type() != MountType.TMPFS).toList();
    planFiles(List.copyOf(byTarget.keySet()));
    ContainerMounts.requireSupported(mounts, task.files(), engine, EngineSettings.DEFAULT);
  }

  /** Returns the paths at which an image declares volumes. */
  static Set<String> volumesOf(InspectImageResponse image) {
    return image.getConfig() == null || image.getConfig().getVolumes() == null
        ? Set.of()
        : image.getConfig().getVolumes().keySet();
  }

  private static String folder(String path) {
    return path.endsWith("/") ? path : path + "/";
  }

  private void add(Mount mount, String disk) {
    String source = Objects.requireNonNullElse(mount.source(), "");
    if (mount.type() == MountType.VOLUME && source.isEmpty()) {
      mounts.add(owned(mount, disk + "-" + mount.target()));
    } else if (mount.type() == MountType.VOLUME && !isExternal(mount)) {
      Mount volume = owned(mount, source);
      mounts.add(volume);
      // A volume with driver options can stand for a folder of the user, which must not be erased.
      if (!mount.readOnly() && mount.driverOptions().isEmpty()) {
        erasable.add(volume);
      }
    } else if (mount.type() == MountType.BIND && !Files.exists(Path.of(source))) {
      // The engine creates the folder, as it does for Compose.
      mounts.add(
          mount.withOptions(
              Stream.concat(mount.options().stream(), Stream.of(ContainerMounts.CREATE_SOURCE))
                  .distinct()
                  .toList()));
    } else {
      mounts.add(mount);
      if (mount.type() == MountType.BIND) {
        local.add(mount);
      }
    }
  }

  private Mount owned(Mount mount, String name) {
    Map<String, String> labels = new TreeMap<>(mount.labels());
    labels.putAll(session.labels());
    return mount.withSource(session.name(name)).withLabels(labels);
  }

  /** Checks whether a compose file uses a volume that it does not define, which must then exist. */
  private boolean isExternal(Mount mount) {
    boolean external =
        task.scope() == null
            && task.service().labels().containsKey(Stack.NAMESPACE_LABEL)
            && ComposeProject.isExternal(mount);
    if (external) {
      ContainerMounts.requireExternal(mount, engine);
    }
    return external;
  }

  private void planFiles(List<String> mounted) throws IOException {
    Map<String, TaskFile> inAnchor = new LinkedHashMap<>();
    boolean readOnly = task.service().task().container().readOnly();
    for (TaskFile file : task.files()) {
      if (readOnly || mounted.stream().anyMatch(folder(file.path())::startsWith)) {
        inAnchor.put(task.task().id() + "-" + inAnchor.size(), file);
      } else {
        copied.put(file.path(), file);
      }
    }
    if (!inAnchor.isEmpty()) {
      copy(inAnchor, session.anchor().id(), EngineSession.FILES);
      String folder = session.filesOnHost();
      inAnchor.forEach((name, file) ->
          mounts.add(Mount.bind(folder + "/" + name, file.path()).withReadOnly(true)));
    }
  }

  List<Mount> mounts() {
    return mounts;
  }

  /** Returns the mounts that another container gets with {@code volumes_from}. */
  List<Mount> shareable() {
    return shareable;
  }

  /** Returns the named volumes whose content the loss of the task's disk erases. */
  List<Mount> erasable() {
    return erasable;
  }

  /** Copies the secrets and configs into a new container. */
  void fill(String container) throws IOException {
    if (!copied.isEmpty()) {
      copy(copied, container, "/");
    }
  }

  private void copy(Map<String, TaskFile> files, String container, String folder) {
    Map<String, TaskFile> withModes = new LinkedHashMap<>(files);
    withModes.replaceAll((_, file) -> executableIfScript(file));
    FileArchives.copy(engine, withModes, container, folder);
  }

  /** Compose mounts a file with its permissions, so a script is executable without a mode. */
  private static TaskFile executableIfScript(TaskFile file) {
    FileTarget target = file.target();
    byte[] content = file.content().bytes();
    boolean isScript = content.length > 1 && content[0] == '#' && content[1] == '!';
    return isScript && target.mode() == FileTarget.DEFAULT_MODE
        ? new TaskFile(
            file.kind(),
            new FileTarget(target.name(), target.uid(), target.gid(), 0555),
            file.content())
        : file;
  }

  /**
   * Fails the task if the engine sees other files at the source of a bind mount than this machine
   * does. An engine on another machine may have an empty folder there, or create one.
   */
  void requireVisible(String container) throws IOException {
    for (Mount mount : local) {
      Path source = Path.of(Objects.requireNonNull(mount.source()));
      Optional<Path> child = Optional.empty();
      if (Files.isDirectory(source) && Files.isReadable(source)) {
        try (Stream<Path> children = Files.list(source)) {
          child = children.filter(Files::exists).findFirst();
        }
      }
      boolean visible =
          child.isPresent()
              ? engine
                  .isFolder(container, mount.target() + "/" + child.get().getFileName())
                  .isPresent()
              : !Files.isRegularFile(source)
                  || !engine.isFolder(container, mount.target()).orElse(false);
      if (!visible) {
        throw invisible(mount);
      }
    }
  }

  /**
   * Replaces the engine's complaint about the source of a bind mount with one that has a remedy.
   */
  RuntimeException explain(RuntimeException refusal) {
    String text = EngineFailures.text(refusal);
    for (Mount mount : local) {
      if (text.matches("(?is).*(does not exist|no such file|mounts denied).*")
          && text.contains(Objects.requireNonNull(mount.source()))) {
        return invisible(mount);
      }
    }
    return refusal;
  }

  private TaskFailure invisible(Mount mount) {
    return EngineFailures.startFailed(
        "the container engine at "
            + engine.address()
            + " cannot see "
            + mount.source()
            + ", which service "
            + task.service().name()
            + " mounts at "
            + mount.target()
            + "; share the path with the engine, or pass the files as configs");
  }
}
