package io.swarm4j.agent.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The processes of one task on Linux, which are recognized by a text in one of their files in
 * {@code /proc}. A process that has reused the id of one of them lacks that text. The methods
 * block.
 *
 * @param file the name of the file, which is {@code cgroup} or {@code limits}
 * @param mark the text, such as the id of a container
 */
public record MarkedProcesses(String file, String mark) {
  /**
   * Returns the processes of a container, whose control group has the container's id in its name.
   */
  public static MarkedProcesses ofContainer(String id) {
    return new MarkedProcesses("cgroup", id);
  }

  /** Returns the processes that have inherited a resource limit with the given value. */
  public static MarkedProcesses withLimit(String value) {
    return new MarkedProcesses("limits", value);
  }

  /**
   * Checks whether a process has the mark. Podman's monitor has it too, but is not a part of the
   * task.
   */
  public boolean includes(long pid) {
    return read(pid, file)
        .lines()
        .anyMatch(line -> line.contains(mark) && !line.contains("conmon-" + mark));
  }

  /** Sends SIGKILL to all processes, and returns whether there were any. */
  boolean kill() {
    List<ProcessHandle> found =
        ProcessHandle.allProcesses()
            .filter(process -> includes(process.pid()) && isAlive(process))
            .toList();
    found.forEach(ProcessHandle::destroyForcibly);
    return !found.isEmpty();
  }

  /** Checks whether a process still has a thread, unlike one that only waits for its parent. */
  public static boolean isAlive(ProcessHandle process) {
    String status = read(process.pid(), "status");
    return process.isAlive()
        && !(status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n"));
  }

  /** Returns a file of a process, or an empty string if the process is gone or hidden. */
  public static String read(long pid, String name) {
    try {
      return Files.readString(Path.of("/proc/" + pid, name), StandardCharsets.ISO_8859_1);
    } catch (IOException gone) {
      return "";
    }
  }
}
