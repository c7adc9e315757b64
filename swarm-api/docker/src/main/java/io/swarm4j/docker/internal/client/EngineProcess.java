package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.os.internal.MarkedProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the process of a local engine whose containers this JVM can see and kill by itself. */
final class EngineProcess {
  private EngineProcess() {}

  /**
   * Returns the id of the engine's process, or 0 if its containers cannot be guarded. The engine is
   * recognized by a file that it has opened in its data directory. This method blocks.
   */
  static long find(String dataDirectory) {
    if (dataDirectory.isEmpty()) {
      return 0;
    }
    return ProcessHandle.allProcesses()
        .mapToLong(ProcessHandle::pid)
        .filter(pid -> Set.of("dockerd\n", "podman\n").contains(MarkedProcesses.read(pid, "comm")))
        .filter(pid -> sharesNamespace(pid, "pid") && sharesNamespace(pid, "cgroup"))
        .filter(pid -> hasOpenFileIn(pid, dataDirectory))
        .filter(LeaseGuard::supportsContainers)
        .findFirst()
        .orElse(0);
  }

  private static boolean sharesNamespace(long pid, String kind) {
    return target(Path.of("/proc/self/ns", kind))
        .equals(target(Path.of("/proc/" + pid, "ns", kind)));
  }

  private static boolean hasOpenFileIn(long pid, String directory) {
    try (Stream<Path> files = Files.list(Path.of("/proc/" + pid, "fd"))) {
      return files.anyMatch(file -> target(file).startsWith(directory + "/"));
    } catch (IOException | UncheckedIOException hidden) {
      return false;
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException gone) {
      return "";
    }
  }
}
