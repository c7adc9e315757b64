package io.swarm4j.docker.internal.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the processes of a container in {@code /proc} while the engine is starting it. The engine
 * reports the process id only once the program runs, but the first process has its network
 * namespace well before that. This class is not thread-safe.
 */
final class StartingContainer {
  /**
   * How many times a new process is checked for membership in the container's cgroup. One check is
   * not enough, because a process may join the cgroup some time after its creation.
   */
  private static final int MAX_CHECKS = 10;

  private final String id;
  private final Map<String, Integer> checksLeft = new HashMap<>();

  /**
   * Creates an object that finds the processes of one container.
   *
   * @param id the container's full id
   */
  StartingContainer(String id) {
    this.id = id;
  }

  /**
   * Returns the ids of the container's processes, newest first. The first call checks all
   * processes, and later calls check only processes that have appeared recently. This method
   * blocks.
   */
  List<Long> processes() {
    int looks = checksLeft.isEmpty() ? 1 : MAX_CHECKS;
    List<Long> found = new ArrayList<>();
    for (String name : Objects.requireNonNullElse(new File("/proc").list(), new String[0])) {
      int left = checksLeft.getOrDefault(name, looks);
      if (left > 0 && Character.isDigit(name.charAt(0))) {
        checksLeft.put(name, left - 1);
        if (belongs(name)) {
          found.add(0, Long.parseLong(name));
        }
      }
    }
    return found;
  }

  private boolean belongs(String pid) {
    try {
      return Files.readString(Path.of("/proc", pid, "cgroup"), ISO_8859_1).contains(id);
    } catch (IOException ended) {
      return false;
    }
  }
}
