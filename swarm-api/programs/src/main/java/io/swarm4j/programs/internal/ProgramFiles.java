package io.swarm4j.programs.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files of a running program: its own writable folder, its mounts, configs and secrets,
 * and its root folder.
 *
 * <p>The program does not run in a container, so container paths in its command line are replaced
 * by real paths from this class. A shell would split a path that contains a space. Such a path is
 * therefore replaced by a symbolic link below {@code /tmp}. This class is thread-safe, and its
 * methods block.
 */
final class ProgramFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramFiles.class);
  private static final Pattern PLAIN = Pattern.compile("[\\w./@+-]*");

  private final TaskContext context;
  private final Path folder;
  private final SlotDisks.Disk disk;
  private final ShortPaths shortPaths;
  private final TaskRoot root;
  private final List<Path> namedVolumes = new ArrayList<>();
  private @Nullable Path aliases;
  private boolean closed;

  /**
   * Sets up the files of a task. The task's working and temporary folders become symbolic links
   * into {@code disk}, unless {@code disk} already lies inside {@code folder}.
   *
   * @param folder the task's own folder, which is deleted with the task
   * @param disk the task's writable files, which may outlive the task
   */
  ProgramFiles(TaskContext context, Path folder, SlotDisks.Disk disk, ProgramHost host)
      throws IOException {
    this.context = context;
    this.folder = folder;
    this.disk = disk;
    this.shortPaths = host.shortPaths();
    Files.createDirectories(disk.files());
    boolean tmpfs =
        mounts().stream()
            .anyMatch(
                mount -> mount.type() == Mount.MountType.TMPFS && target(mount).equals("/tmp"));
    for (String name : tmpfs ? List.of("work") : List.of("work", "tmp")) {
      if (!disk.files().startsWith(folder)) {
        Files.delete(folder.resolve(name));
        Files.createSymbolicLink(
            folder.resolve(name), Folders.createPrivate(disk.files().resolve(name)));
      }
    }
    this.root = new TaskRoot(disk.files().resolve("root"), host.mountPoints());
  }

  private List<Mount> mounts() {
    return context.service().task().container().mounts();
  }

  static String target(Mount mount) {
    return mount.target().replaceFirst("(?<=.)/+$", "");
  }

  Path root() {
    return root.folder();
  }

  /**
   * Creates the task's mounts and links them into the task's root folder.
   *
   * @param commands the script for each command of the image, keyed by the command's path in the
   *     container
   * @param dataFolders the paths in the container that get an anonymous volume unless a mount
   *     covers them
   * @return a map from each path in the container to the corresponding path on this machine
   */
  synchronized Map<String, Path> mount(
      Map<String, String> env, Map<String, Path> commands, List<String> dataFolders)
      throws IOException {
    Map<String, Path> sources = new HashMap<>(commands);
    Set<String> volumes = new HashSet<>();
    for (Mount mount : mounts()) {
      sources.put(target(mount), source(mount, env));
      if (mount.type() != Mount.MountType.BIND && !mount.readOnly()) {
        volumes.add(target(mount));
      }
    }
    for (String path : dataFolders) {
      if (mounts().stream().noneMatch(mount -> Path.of(path).startsWith(mount.target()))) {
        sources.put(path, Files.createDirectories(disk.volume(path)));
        volumes.add(path);
      }
    }
    for (TaskFile file : context.files()) {
      boolean config = file.kind() == TaskFile.Kind.CONFIG;
      String below = config ? file.path() : file.path().replaceFirst("^" + FileTarget.SECRETS, "");
      Path files = Path.of(env.get(config ? "SWARM_CONFIGS_DIR" : "SWARM_SECRETS_DIR"));
      sources.put(file.path(), Folders.below(files, below));
    }
    for (Map.Entry<String, Path> source : sources.entrySet()) {
      if (!source.getValue().toString().equals(source.getKey())) {
        source.setValue(plain(source.getValue(), Invocation.fileName(source.getKey())));
      }
    }
    root.link(sources, volumes);
    return sources;
  }

  private Path source(Mount mount, Map<String, String> env) throws IOException {
    if (mount.type() == Mount.MountType.BIND) {
      Path source = Path.of(Objects.requireNonNull(mount.source()));
      if (mount.readOnly() && (Files.isRegularFile(source) || Files.isDirectory(source))) {
        Path name = Objects.requireNonNullElse(source.getFileName(), Path.of("root"));
        return ReadOnlyCopy.of(source, Files.createTempDirectory(folder, "mount").resolve(name));
      } else if (Files.exists(source) || mount.target().equals(mount.source())) {
        return source;
      } else if (ComposeProject.includes(context.service())) {
        // Creates the missing bind source, as Docker Compose does.
        Files.createDirectories(source);
        return source(mount, env);
      }
      throw ProgramTask.failure("bind source path does not exist: " + source + "; create it");
    }
    Path whole =
        mount.isLocalData()
            ? Path.of(env.get("SWARM_VOLUMES_DIR"), mount.source())
            : mount.type() == Mount.MountType.VOLUME
                ? disk.volume(target(mount))
                : Files.createTempDirectory(folder, "mount");
    Path source =
        Files.createDirectories(
            Folders.below(whole, Objects.requireNonNullElse(mount.subpath(), "")));
    if (mount.isLocalData() && !mount.readOnly()) {
      namedVolumes.add(source);
    }
    return source;
  }

  /**
   * Returns a path to the given file or folder that a shell can use without quoting. This is the
   * given path or, if that has special characters, a symbolic link to it.
   *
   * @param name the file name of the link, if one is needed
   */
  synchronized Path plain(Path path, String name) throws IOException {
    if (closed || name.isEmpty() || PLAIN.matcher(path.toString()).matches()) {
      return path;
    }
    if (aliases == null) {
      aliases = shortPaths.of(Files.createDirectories(folder.resolve("aliases")));
    }
    return Files.createSymbolicLink(Files.createTempDirectory(aliases, "").resolve(name), path);
  }

  /**
   * Releases the task's files, so that the task that replaces it can use them. The task's processes
   * must have ended. This method is idempotent.
   *
   * @param erase whether to delete the task's own files and empty its writable named volumes first
   */
  synchronized void close(boolean erase) {
    if (closed) {
      return;
    }
    closed = true;
    try {
      root.unlink();
      if (erase) {
        erase();
      }
    } catch (IOException failure) {
      LOG.warn("task={} leaves files behind that it should have removed", context.name(), failure);
    } finally {
      if (aliases != null) {
        shortPaths.release(aliases);
      }
      disk.release();
    }
  }

  /**
   * Erases the task's disk and empties its writable named volumes. Symbolic links are not followed,
   * so the sources of bind mounts stay unchanged.
   */
  private void erase() throws IOException {
    disk.erase();
    for (Path volume : namedVolumes) {
      for (Path entry : TaskRoot.entries(volume)) {
        LocalFiles.deleteTree(entry);
      }
    }
  }
}
