package io.swarm4j.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control groups of one task. There is one folder per controller in cgroup v1, and a single
 * folder in cgroup v2. Methods block on file I/O.
 */
record TaskCgroup(List<Path> folders) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCgroup.class);
  private static final int MAX_TRIES = 50;

  TaskCgroup {
    folders = List.copyOf(folders);
  }

  /**
   * Returns the {@code cgroup.procs} files to which a process writes its pid in order to join the
   * groups.
   */
  List<Path> procsFiles() {
    return folders.stream().map(folder -> folder.resolve("cgroup.procs")).toList();
  }

  /** Returns the pids of the processes in the task's control group. */
  List<Long> pids() {
    return folders.isEmpty()
        ? List.of()
        : lines(folders.getFirst().resolve("cgroup.procs")).stream().map(Long::valueOf).toList();
  }

  /** Returns whether the kernel has killed a process of the task because it ran out of memory. */
  boolean ranOutOfMemory() {
    return folders.stream()
        .flatMap(
            folder -> List.of("memory.oom_control", "memory.events").stream().map(folder::resolve))
        .flatMap(file -> lines(file).stream())
        .anyMatch(line -> line.matches("oom_kill [1-9]\\d*"));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException gone) {
      return List.of();
    }
  }

  /** Deletes the control groups, whose processes must have exited. Idempotent. */
  void remove() {
    for (Path folder : folders) {
      for (int tries = 0; tries < MAX_TRIES && !delete(folder); tries++) {
        // The kernel removes exited processes from the group with a short delay.
        Thread.onSpinWait();
      }
      if (Files.exists(folder)) {
        LOG.warn("control group {} cannot be removed", folder);
      }
    }
  }

  private static boolean delete(Path folder) {
    try {
      Files.deleteIfExists(folder);
      return true;
    } catch (IOException busy) {
      return false;
    }
  }
}
