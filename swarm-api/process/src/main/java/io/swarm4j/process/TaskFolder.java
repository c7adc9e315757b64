package io.swarm4j.process;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * The folders of one task of the process runtime. Methods block on file I/O.
 *
 * @param disk the folder on disk that contains the task's working directory and log
 * @param memory the folder for the task's secrets and configs, which is in memory if the machine
 *     allows that
 * @param volumes the folder that contains all volumes of the task's scope, which outlive the task
 */
record TaskFolder(Path disk, Path memory, Path volumes) {
  /**
   * Returns the default working directory, which is used unless the service or the image specifies
   * another.
   */
  Path work() {
    return disk.resolve("work");
  }

  /** Returns the folder of the task's log files. */
  Path log() {
    return disk.resolve("log");
  }

  /** Returns the folder of the task's secret files. */
  Path secrets() {
    return memory.resolve("secrets");
  }

  /** Returns the folder of the task's config files. */
  Path configs() {
    return memory.resolve("configs");
  }

  /** Creates the task's folders, and writes the task's secret and config files. */
  void create(List<TaskFile> files) throws IOException {
    Folders.createPrivate(disk);
    Folders.createPrivate(work());
    Folders.createPrivate(memory);
    Folders.createPrivate(secrets());
    Folders.createPrivate(configs());
    for (TaskFile file : files) {
      Folders.write(place(file), file.content().bytes(), file.target());
    }
  }

  /** Creates the folders of the volumes that do not exist yet. */
  void createVolumes(List<Mount> mounts) throws IOException {
    for (Mount mount : mounts) {
      if (mount.isLocalData()) {
        // The folder may exist already, because tasks that share a new volume can start
        // concurrently.
        Files.createDirectories(volumes.resolve(String.valueOf(mount.source())));
      }
    }
  }

  /**
   * Replaces secret and config files. Each file is replaced atomically, so the task sees either its
   * old or its new content.
   */
  void replace(List<TaskFile> files) throws IOException {
    for (TaskFile file : files) {
      Path place = place(file);
      Path fresh = place.resolveSibling("." + place.getFileName() + ".new");
      Files.deleteIfExists(fresh);
      Folders.write(fresh, file.content().bytes(), file.target());
      Files.move(fresh, place, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private Path place(TaskFile file) throws IOException {
    String path = file.path();
    if (file.kind() == TaskFile.Kind.CONFIG) {
      return Folders.below(configs(), path);
    }
    boolean usual = path.startsWith(FileTarget.SECRETS);
    return Folders.below(secrets(), usual ? path.substring(FileTarget.SECRETS.length()) : path);
  }

  /** Deletes the task's secret and config files. Idempotent. */
  void deleteSecretsAndConfigs() throws IOException {
    LocalFiles.deleteTree(memory);
  }

  /** Deletes the task's folders, but not its volumes. Idempotent. */
  void delete() throws IOException {
    deleteSecretsAndConfigs();
    LocalFiles.deleteTree(disk);
  }
}
