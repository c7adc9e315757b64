package io.swarm4j.docker;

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
 * Finds the processes of a container while its engine starts it. The engine tells of them only once
 * the program runs, but the first has its network namespace well before that. Not thread-safe.
 */
final class StartingContainer {
  /** How often a new process is looked at: it may enter its control group after its birth. */
  private static final int LOOKS = 10;

  private final String id;
  private final Map<String, Integer> looksLeft = new HashMap<>();

  /** Of the container with that full id. */
  StartingContainer(String id) {
    this.id = id;
  }

  /** Its processes among those that are new, the newest first; at first all are new. Blocks. */
  List<Long> processes() {
    int looks = looksLeft.isEmpty() ? 1 : LOOKS;
    List<Long> found = new ArrayList<>();
    for (String name : Objects.requireNonNullElse(new File("/proc").list(), new String[0])) {
      int left = looksLeft.getOrDefault(name, looks);
      if (left > 0 && Character.isDigit(name.charAt(0))) {
        looksLeft.put(name, left - 1);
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
