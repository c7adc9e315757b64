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
 * @param variable an entry of the environment that marks a process too, or an empty string. With
 *     such an entry, the session and the descendants of a marked process also belong to the task
 * @param folder a folder that exists for as long as the task can be started again, or an empty
 *     string if it cannot
 */
public record MarkedProcesses(String file, String mark, String variable, String folder) {
  /**
   * Returns the processes of a container, whose control group has the container's id in its name.
   *
   * @param folder the folder that the engine deletes with the container
   */
  public static MarkedProcesses ofContainer(String id, String folder) {
    return new MarkedProcesses("cgroup", id, "", folder);
  }

  /**
   * Returns a host process with its relatives. A process can drop each single mark, so several are
   * used.
   *
   * @param limit the value of a resource limit that the processes inherit
   * @param variable an entry of the environment that they inherit, as {@code NAME=value}
   */
  public static MarkedProcesses ofProcess(String limit, String variable) {
    return new MarkedProcesses("limits", limit, variable, "");
  }

  /**
   * Checks whether a process has the mark. Podman's monitor has it too, but is not a part of the
   * task.
   */
  public boolean includes(long pid) {
    return read(pid, file)
            .lines()
            .anyMatch(line -> line.contains(mark) && !line.contains("conmon-" + mark))
        || (hasRelatives() && read(pid, "environ").contains(variable));
  }

  /** Checks whether a process can belong to the task without having a mark. */
  boolean hasRelatives() {
    return !variable.isEmpty();
  }

  /** Checks whether the kernel shows a marked process. */
  public boolean exist() {
    return !find().isEmpty();
  }

  private List<ProcessHandle> find() {
    return ProcessHandle.allProcesses()
        .filter(process -> includes(process.pid()) && isAlive(process))
        .toList();
  }

  /** Sends SIGKILL to all marked processes, and returns whether there were any. */
  public boolean kill() {
    List<ProcessHandle> found = find();
    found.forEach(ProcessHandle::destroyForcibly);
    return !found.isEmpty();
  }

  /** Returns the start time of a process as the kernel counts it, or "0" if the process is gone. */
  static String birth(long pid) {
    String stat = read(pid, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length > 19 ? fields[19] : "0";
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
