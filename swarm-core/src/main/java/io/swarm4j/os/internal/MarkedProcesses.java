package io.swarm4j.os.internal;

import io.swarm4j.model.internal.Trouble;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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
    try {
      return hasMark(pid);
    } catch (IOException unknown) {
      return false;
    }
  }

  private boolean hasMark(long pid) throws IOException {
    return readOrThrow(pid, file)
            .lines()
            .anyMatch(line -> line.contains(mark) && !line.contains("conmon-" + mark))
        || (hasRelatives() && readOrThrow(pid, "environ").contains(variable));
  }

  /** Checks whether a process can belong to the task without having a mark. */
  public boolean hasRelatives() {
    return !variable.isEmpty();
  }

  /** Checks whether the kernel shows a marked process. Returns true if the search fails. */
  public boolean exist() {
    try {
      return !find().isEmpty();
    } catch (IOException unknown) {
      return true;
    }
  }

  private List<Long> find() throws IOException {
    List<Long> found = new ArrayList<>();
    for (long pid : allPids()) {
      if (hasMark(pid) && hasThread(pid)) {
        found.add(pid);
      }
    }
    return found;
  }

  /**
   * Returns the ids of all processes, or an empty list on a system without {@code /proc}.
   *
   * @throws IOException if this JVM lacks a file descriptor, or may not list the processes
   */
  public static List<Long> allPids() throws IOException {
    // ProcessHandle.allProcesses silently omits processes while this JVM lacks file descriptors.
    File proc = new File("/proc");
    String[] names = proc.isDirectory() ? proc.list() : new String[0];
    if (names == null) {
      throw new IOException("the processes cannot be listed");
    }
    return Stream.of(names)
        .filter(name -> Character.isDigit(name.charAt(0)))
        .map(Long::valueOf)
        .toList();
  }

  /**
   * Sends SIGKILL to all marked processes, and returns whether there were any. Returns true if the
   * search fails, so that the caller retries.
   */
  public boolean kill() {
    try {
      List<Long> found = find();
      for (long pid : found) {
        // The second check excludes a process that has reused the id since the search.
        ProcessHandle.of(pid).filter(_ -> includes(pid)).ifPresent(ProcessHandle::destroyForcibly);
      }
      return !found.isEmpty();
    } catch (IOException unknown) {
      return true;
    }
  }

  /** Returns the start time of a process as the kernel counts it, or "0" if the process is gone. */
  public static String birth(long pid) {
    return ProcessStat.of(pid).map(ProcessStat::startTicks).orElse("0");
  }

  /**
   * Checks whether a process still has a thread, unlike one that only waits for its parent. Returns
   * true if this JVM lacks a file descriptor for the check.
   */
  public static boolean isAlive(ProcessHandle process) {
    try {
      return !isZombie(readOrThrow(process.pid(), "status")) && process.isAlive();
    } catch (IOException unknown) {
      return true;
    }
  }

  private static boolean hasThread(long pid) throws IOException {
    String status = readOrThrow(pid, "status");
    return !status.isEmpty() && !isZombie(status);
  }

  private static boolean isZombie(String status) {
    return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
  }

  /** Returns a file of a process, or an empty string if the file cannot be read. */
  public static String read(long pid, String name) {
    try {
      return readOrThrow(pid, name);
    } catch (IOException unknown) {
      return "";
    }
  }

  /**
   * Returns a file of a process, or an empty string if the process is gone or hidden.
   *
   * @throws IOException if this JVM lacks a file descriptor
   */
  public static String readOrThrow(long pid, String name) throws IOException {
    try {
      return Files.readString(Path.of("/proc/" + pid, name), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException | AccessDeniedException gone) {
      return "";
    } catch (IOException failure) {
      if (Trouble.lacksDescriptors(failure)) {
        throw failure;
      }
      // The message may be translated, so this checks that another file can be opened.
      new FileInputStream("/dev/null").close();
      return "";
    }
  }
}
