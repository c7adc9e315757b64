package io.swarm4j.docker;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.internal.Folders;
import io.swarm4j.internal.OwnedFolders;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.seal.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The secrets and configs of a node's containers: files in a folder in memory that no other user
 * can enter, from where they are mounted. Each owner has a folder of its own on each engine.
 * Thread-safe; blocks.
 */
final class TaskFiles {
  private static final String PURPOSE = "docker";

  private final EngineAddress engine;
  private final Path root;

  /** Where the engine keeps the containers; null if this process does not see that. */
  private final @Nullable Path containers;

  /**
   * Tasks of previous incarnations with files below another root, such as the one that 0.2.0
   * shares.
   */
  private final Map<TaskId, Path> elsewhere = new ConcurrentHashMap<>();

  private boolean claimed; // guarded by this

  TaskFiles(EngineAddress engine, EngineDescription.Identity identity, String owner) {
    this.engine = engine;
    this.root = MemoryFolder.of(PURPOSE, owner, identity.id(), identity.root());
    this.containers =
        isPossible() && !identity.root().isEmpty() && Files.exists(Path.of(identity.root()))
            ? Path.of(identity.root())
            : null;
  }

  /** Notes where a container of a previous incarnation has its files. */
  void found(TaskId task, List<String> mountSources) {
    Pattern own =
        Pattern.compile(MemoryFolder.MEMORY + "/swarm4j-" + PURPOSE + "-[-0-9a-f]+/" + task + "/");
    for (String source : mountSources) {
      Matcher folder = own.matcher(source);
      if (folder.lookingAt() && !Path.of(source).startsWith(root)) {
        elsewhere.put(task, Path.of(folder.group()));
      }
    }
  }

  private Path folder(TaskId task) {
    return elsewhere.getOrDefault(task, root.resolve(task.toString()));
  }

  /** The folder is of use for as long as the engine's data exists. */
  private synchronized void claim() {
    if (!claimed && containers != null) {
      OwnedFolders.claim(root, containers);
      claimed = true;
    }
  }

  /** Whether files can be handed to the engine without reaching a disk. */
  boolean isPossible() {
    return MemoryFolder.isPossible(engine);
  }

  /**
   * Writes a task's files.
   *
   * @param resolver its {@code resolv.conf}; null if the engine is to write that
   * @return what to mount, by its path inside the task
   * @throws TaskFailure if they cannot be handed to the engine without reaching a disk
   */
  Map<String, Path> write(TaskContext context, @Nullable String resolver, EngineSettings settings) {
    Map<String, Path> mounts = new LinkedHashMap<>();
    if (context.files().isEmpty() && resolver == null) {
      return mounts;
    }
    if (!isPossible()) {
      throw EngineFailures.startFailed(
          "secrets and configs need an engine on this machine, reached by a Unix socket, and "
              + MemoryFolder.MEMORY);
    }
    try {
      MemoryFolder.create(root);
      claim();
      Path folder = root.resolve(context.task().id().toString());
      Folders.delete(folder);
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
   * Replaces the content of files of a task that runs. In place, since the container has mounted
   * the file itself: a reader may for a moment see a part of the new content.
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

  /** Deletes a task's files. Idempotent. */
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
    } catch (DirectoryNotEmptyException used) {
      // by other tasks, perhaps of another node
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Deletes the files of all tasks but these, and what nodes left whose engines are gone. */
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

  /** Deletes the folder itself if no task has files. */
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
      Folders.delete(folder);
    } catch (IOException failure) {
      throw new UncheckedIOException("secrets are left in " + folder, failure);
    }
  }
}
