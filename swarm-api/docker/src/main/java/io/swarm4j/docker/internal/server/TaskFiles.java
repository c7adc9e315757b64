package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.os.internal.OwnedFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the secrets and configs of a node's containers as files in {@code /dev/shm}, from where
 * the engine mounts them. Each combination of node and engine has its own directory, which no other
 * user can enter. This class is thread-safe, and its methods block.
 */
public final class TaskFiles {
  private static final String PURPOSE = "docker";
  private static final String NOTE = "container.properties";
  private static final int READ_BY_OTHERS = 0004;
  private static final Logger LOG = LoggerFactory.getLogger(TaskFiles.class);

  private final EngineAddress engine;
  private final EngineDescription.Identity identity;
  private final Path root;

  private final boolean lasting;

  /** The container engine's data directory, or null if this process cannot see it. */
  private final @Nullable Path containers;

  /**
   * The directories of tasks adopted after a restart whose files are outside {@link #root}, for
   * example in the directory of the node's former name, or in the shared directory that Swarm4J
   * 0.2.0 used.
   */
  private final Map<TaskId, Path> elsewhere = new ConcurrentHashMap<>();

  // Whether this process has marked the directory as its own. Guarded by this.
  private boolean claimed;

  /**
   * Creates the store of one node.
   *
   * @param lasting whether a later process can return to the node's containers
   */
  public TaskFiles(
      EngineAddress engine, EngineDescription.Identity identity, String owner, boolean lasting) {
    this.lasting = lasting;
    this.engine = engine;
    this.identity = identity;
    this.root = rootOf(owner);
    this.containers =
        isPossible() && !identity.root().isEmpty() && Files.exists(Path.of(identity.root()))
            ? Path.of(identity.root())
            : null;
  }

  /**
   * Remembers where the secret and config files of a container are stored, if they are outside the
   * directory that this node uses now. Called when the node adopts an existing container. The
   * location is taken from the source paths of the container's mounts, or else from its owner
   * label.
   */
  void found(TaskId task, Map<String, String> labels, List<String> mountSources) {
    Path labeled = rootOf(labels.getOrDefault(ContainerLabels.OWNER, ""));
    if (!labeled.equals(root)) {
      elsewhere.put(task, labeled.resolve(task.toString()));
    }
    Pattern own =
        Pattern.compile(MemoryFolder.MEMORY + "/swarm4j-" + PURPOSE + "-[-0-9a-f]+/" + task + "/");
    for (String source : mountSources) {
      Matcher folder = own.matcher(source);
      if (folder.lookingAt() && !Path.of(source).startsWith(root)) {
        elsewhere.put(task, Path.of(folder.group()));
      }
    }
  }

  private Path rootOf(String owner) {
    return MemoryFolder.of(PURPOSE, owner, identity.id(), identity.root());
  }

  /** Returns the note that this node has stored about exactly this container of a task. */
  Optional<ContainerNote> note(TaskId task, String container, Map<String, String> labels) {
    Path labeled = rootOf(labels.getOrDefault(ContainerLabels.OWNER, "")).resolve(task.toString());
    Path folder = elsewhere.getOrDefault(task, labeled);
    try {
      String text = Files.readString(folder.resolve(NOTE));
      MemoryFolder.create(
          folder.resolve("..").normalize()); // This fails if another user owns the directory.
      return Optional.of(ContainerNote.parse(text))
          .filter(note -> note.container().equals(container));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  /** Stores a note beside the task's secrets, if that is possible. It is deleted with them. */
  void save(TaskId task, ContainerNote note) {
    if (!isPossible()) {
      return;
    }
    Path folder = folder(task);
    try {
      MemoryFolder.create(folder.resolve("..").normalize());
      claim();
      Folders.createPrivate(folder);
      Files.move(
          Files.writeString(folder.resolve(NOTE + ".new"), note.text()),
          folder.resolve(NOTE),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      LOG.debug("the note about the container of task={} could not be stored", task, failure);
    }
  }

  private Path folder(TaskId task) {
    return elsewhere.getOrDefault(task, root.resolve(task.toString()));
  }

  /**
   * Records that this process owns the directory of the task files, so that the directory can be
   * cleaned up if the process is killed. The cleanup spares the directory of a lasting node as long
   * as the container engine's data directory exists, so that the restarted node can use the files.
   */
  private synchronized void claim() {
    if (!claimed && containers != null) {
      // An existing record can be that of a lasting node with the same owner.
      boolean spared = lasting || Files.exists(OwnedFolders.record(root));
      OwnedFolders.claim(root, spared ? containers : null);
      claimed = true;
    }
  }

  /**
   * Returns whether this node can pass files such as secrets to the container engine without
   * writing them to disk. This requires a local engine and a directory in shared memory.
   */
  boolean isPossible() {
    return MemoryFolder.isPossible(engine);
  }

  /** Checks whether {@link #write} can provide all files of a task. See also {@link #exposed}. */
  boolean canProvide(TaskContext task, EngineSettings settings, boolean podman) {
    // Podman would create a folder in place of a file that it does not see.
    return isPossible()
        && (!podman || settings.sharesFiles())
        && (setsOwners()
            || task.files().stream()
                .map(file -> settings.onMachine(file.target()))
                .allMatch(target -> target.uid().equals("0") && target.gid().equals("0")));
  }

  private static boolean setsOwners() {
    return "root".equals(System.getProperty("user.name"));
  }

  /**
   * Returns the paths of the files that would have the wrong readers if {@link #write} provided
   * them. An ordinary user's JVM owns the files of root itself, which matters if their mode hides
   * them from others. With a rootless engine, that user is root in the container.
   */
  List<String> exposed(TaskContext task, EngineSettings settings) {
    return setsOwners() || settings.rootless()
        ? List.of()
        : task.files().stream()
            .filter(file -> (file.target().mode() & READ_BY_OTHERS) == 0)
            .map(TaskFile::path)
            .toList();
  }

  /** Checks whether the given files of a task are in the task's directory. */
  boolean provides(TaskId task, List<TaskFile> files) {
    return isPossible()
        && files.stream().allMatch(file -> Files.exists(source(folder(task), file)));
  }

  /**
   * Writes a task's secrets, configs and {@code resolv.conf} to the task's directory.
   *
   * @param resolver the content of {@code resolv.conf}, or null if the engine generates that file
   * @return the host files to mount, keyed by their path in the container
   * @throws TaskFailure if the files cannot be written, or cannot be passed to the engine without
   *     touching a disk
   */
  Map<String, Path> write(TaskContext context, @Nullable String resolver, EngineSettings settings) {
    Map<String, Path> mounts = new LinkedHashMap<>();
    if (context.files().isEmpty() && resolver == null) {
      return mounts;
    }
    if (!isPossible()) {
      throw EngineFailures.startFailed(
          "secrets and configs require a container engine on this machine that is reached through a"
              + " Unix socket, and the directory "
              + MemoryFolder.MEMORY
              + ", which only Linux has");
    }
    try {
      MemoryFolder.create(root);
      claim();
      Path folder = root.resolve(context.task().id().toString());
      LocalFiles.deleteTree(folder);
      Folders.createPrivate(folder);
      for (TaskFile file : context.files()) {
        Path source = source(folder, file);
        Folders.write(source, file.content().bytes(), settings.onMachine(file.target()));
        mounts.put(file.path(), source);
      }
      if (resolver != null && !mounts.containsKey(ResolverFile.PATH)) {
        FileTarget target = new FileTarget(ResolverFile.PATH, "0", "0", 0644);
        Path source = folder.resolve("resolv.conf");
        Folders.write(
            source, resolver.getBytes(StandardCharsets.UTF_8), settings.onMachine(target));
        mounts.put(ResolverFile.PATH, source);
      }
      return mounts;
    } catch (IOException failure) {
      throw new TaskFailure(
          new Reason.StartFailed("secrets and configs: " + FileErrors.reason(failure, root)),
          "secrets and configs cannot be written to "
              + root
              + ": "
              + FileErrors.reason(failure, root),
          failure);
    }
  }

  /**
   * Replaces the content of a running task's files. The files are overwritten in place, because the
   * container has a bind mount of each file. A reader may therefore briefly see partial content.
   */
  void replace(TaskId task, List<TaskFile> news) throws IOException {
    Path folder = folder(task);
    for (TaskFile file : news) {
      Folders.rewrite(source(folder, file), file.content().bytes());
    }
  }

  private static Path source(Path folder, TaskFile file) {
    return folder.resolve(URLEncoder.encode(file.path(), StandardCharsets.UTF_8));
  }

  /** Deletes a task's files. This method is idempotent. */
  void delete(TaskId task) {
    deleteFolder(folder(task));
    Path former = elsewhere.remove(task);
    if (former != null) {
      deleteIfEmpty(former.resolve("..").normalize());
    }
  }

  private static void deleteIfEmpty(Path folder) {
    try {
      Files.deleteIfExists(folder);
      Files.deleteIfExists(OwnedFolders.record(folder));
    } catch (DirectoryNotEmptyException used) {
      // Keeps the directory, because other tasks, possibly of another node, still use it.
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Deletes the secret and config files of all tasks except the given ones. This method also
   * deletes the directories that killed node processes have left on this machine. The directory of
   * a lasting node is kept for as long as the data directory of that node's container engine
   * exists.
   */
  void deleteAllBut(Set<TaskId> tasks) {
    if (!isPossible()) {
      return;
    }
    OwnedFolders.sweep(MemoryFolder.MEMORY);
    Set<String> kept = Set.copyOf(tasks.stream().map(TaskId::toString).toList());
    for (Path folder : folders()) {
      if (!kept.contains(folder.getFileName().toString())) {
        deleteFolder(folder);
      }
    }
    elsewhere.keySet().stream().filter(task -> !tasks.contains(task)).forEach(this::delete);
  }

  /** Deletes the node's directory if it contains no task's files. */
  void close() {
    try {
      if (folders().isEmpty()) {
        OwnedFolders.delete(root);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private List<Path> folders() {
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
      List<Path> found = new java.util.ArrayList<>();
      entries.forEach(found::add);
      return found;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void deleteFolder(Path folder) {
    try {
      LocalFiles.deleteTree(folder);
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "secrets are left in " + folder + " because the directory could not be deleted", failure);
    }
  }
}
