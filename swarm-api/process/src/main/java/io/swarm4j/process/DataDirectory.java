package io.swarm4j.process;

import io.swarm4j.agent.Volumes;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.os.internal.OwnedFolders;
import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.store.internal.file.DirectoryLock;
import io.swarm4j.store.internal.file.StorageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data folder of a runtime that runs tasks as processes. The folder is locked, so that only one
 * runtime can use it.
 *
 * <p>The runtime marks its processes and names its folder in shared memory with a hash of the data
 * folder's path. After a crash, a restarted runtime can therefore find the leftover processes and
 * files. The methods block on file I/O.
 */
final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final int IDENTITY_BYTES = 8;

  private final Path root;
  private final String identity;
  private final Path memory;
  private final DirectoryLock lock;

  private DataDirectory(Path root, String identity, Path memory, DirectoryLock lock) {
    this.root = root;
    this.identity = identity;
    this.memory = memory;
    this.lock = lock;
  }

  /**
   * Opens and locks the folder, and creates it if it does not exist.
   *
   * @throws UnavailableException if another runtime uses the folder, or if it cannot be written
   */
  static DataDirectory open(Path directory) {
    try {
      Path root = Folders.createPrivate(directory.toAbsolutePath()).toRealPath();
      DirectoryLock lock = lock(root);
      try {
        Folders.createPrivate(root.resolve("tasks"));
        String identity = identity(root);
        return new DataDirectory(root, identity, memory(root, identity), lock);
      } catch (IOException | RuntimeException failure) {
        lock.close();
        throw failure;
      }
    } catch (IOException failure) {
      throw new UnavailableException(
          "the folder of the process runtime cannot be used: "
              + directory
              + ": "
              + FileErrors.reason(failure, directory.toAbsolutePath()),
          failure);
    }
  }

  private static DirectoryLock lock(Path root) throws IOException {
    try {
      return DirectoryLock.take(root);
    } catch (StorageException inUse) {
      throw new UnavailableException(
          root + " is in use by another process runtime: give each runtime a folder of its own",
          inUse);
    }
  }

  private static String identity(Path root) {
    return HexFormat.of().formatHex(Sha256.of(root.toString()), 0, IDENTITY_BYTES);
  }

  /**
   * Creates the folder for secrets and configs, preferably in {@code /dev/shm}. Falls back to the
   * data folder if {@code /dev/shm} is not writable, or if another user already owns a file of the
   * same name there.
   */
  private static Path memory(Path root, String identity) throws IOException {
    Path candidate = MEMORY.resolve("swarm4j-" + identity);
    if (Files.isDirectory(MEMORY) && Files.isWritable(MEMORY)) {
      if (!Files.exists(candidate, LinkOption.NOFOLLOW_LINKS)
          || Files.getOwner(candidate, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(root))) {
        OwnedFolders.sweep(MEMORY);
        OwnedFolders.claim(candidate, root);
        return Folders.createPrivate(candidate);
      }
      LOG.warn("{} belongs to another user; secrets are kept on disk", candidate);
    }
    return Folders.createPrivate(root.resolve("files"));
  }

  /**
   * Returns a hash of this folder's path, which distinguishes this runtime's processes and control
   * groups from those of other runtimes.
   */
  String identity() {
    return identity;
  }

  /**
   * Returns the folder that contains the secrets and configs of all tasks. It is in memory if the
   * machine allows that.
   */
  Path memory() {
    return memory;
  }

  /**
   * Returns the folders of a task. The folder for volumes depends on the scope, so that tenants do
   * not share volumes.
   */
  TaskFolder task(TaskId task, @Nullable ScopeId scope) {
    return new TaskFolder(
        root.resolve("tasks").resolve(task.toString()),
        memory.resolve(task.toString()),
        volumes(scope));
  }

  /**
   * Returns the folder that contains the volumes of the given scope, or of the default scope if the
   * argument is null.
   */
  Path volumes(@Nullable ScopeId scope) {
    return scope == null ? volumes() : root.resolve("scopes").resolve(scope.toString());
  }

  /** Returns the folder that contains the volumes of the default scope. */
  Path volumes() {
    return root.resolve("volumes");
  }

  /** Lists the volumes of all scopes. */
  List<Volumes.Held> heldVolumes() throws IOException {
    List<Volumes.Held> held = new ArrayList<>();
    folderNames(volumes()).forEach(name -> held.add(new Volumes.Held(null, name)));
    for (String id : folderNames(root.resolve("scopes"))) {
      try {
        ScopeId scope = ScopeId.parse(id);
        folderNames(volumes(scope)).forEach(name -> held.add(new Volumes.Held(scope, name)));
      } catch (InvalidSpecException foreign) {
        LOG.debug("The folder {} does not belong to a scope.", id, foreign);
      }
    }
    return held;
  }

  private static List<String> folderNames(Path parent) throws IOException {
    return Files.isDirectory(parent)
        ? entries(parent, Set.of()).stream()
            .filter(Files::isDirectory)
            .map(folder -> folder.getFileName().toString())
            .toList()
        : List.of();
  }

  /** Returns the marker string that identifies the processes of the task on this machine. */
  String mark(TaskId task) {
    return identity + "." + task;
  }

  /** Returns the name of the task's control groups. */
  String cgroup(String task) {
    return "swarm4j-" + identity + "-" + task;
  }

  /**
   * Kills the remaining processes of earlier tasks, and deletes their control groups and folders.
   *
   * @param except the ids of the tasks to leave untouched
   */
  void clear(ProcessTree tree, Set<String> except) throws IOException {
    List<TaskCgroup> groups = new ArrayList<>();
    Set<Long> members = new HashSet<>();
    Set<Long> leaders = new HashSet<>();
    Set<String> limits = new HashSet<>();
    for (Path folder : entries(root.resolve("tasks"), except)) {
      TaskRecord left = TaskRecord.read(folder);
      TaskCgroup group = new TaskCgroup(left.cgroups());
      groups.add(group);
      members.addAll(group.pids());
      limits.add(LimitMark.of(identity + "." + folder.getFileName()));
      if (left.isAlive()) {
        leaders.add(left.pid());
      }
    }
    tree.killAll(process ->
        members.contains(process.pid())
            || leaders.contains(process.pid())
            || leaders.contains(process.session())
            || limits.contains(process.limit())
            || isOurs(process, except));
    groups.forEach(TaskCgroup::remove);
    for (Path folder : entries(memory, except)) {
      LocalFiles.deleteTree(folder);
    }
    for (Path folder : entries(root.resolve("tasks"), except)) {
      LocalFiles.deleteTree(folder);
    }
  }

  private boolean isOurs(MarkedProcess process, Set<String> except) {
    String prefix = identity + ".";
    return process.mark().startsWith(prefix)
        && !except.contains(process.mark().substring(prefix.length()));
  }

  private static List<Path> entries(Path folder, Set<String> except) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> each = Files.newDirectoryStream(folder)) {
      for (Path entry : each) {
        if (!except.contains(entry.getFileName().toString())) {
          found.add(entry);
        }
      }
    }
    return found;
  }

  /**
   * Releases the lock on the folder, and deletes the folder for secrets and configs if it is empty.
   * Idempotent.
   */
  @Override
  public void close() {
    try (lock) {
      if (!Files.exists(memory) || entries(memory, Set.of()).isEmpty()) {
        OwnedFolders.delete(memory);
      }
    } catch (IOException failure) {
      LOG.warn("the folder {} could not be released cleanly", root, failure);
    }
  }
}
