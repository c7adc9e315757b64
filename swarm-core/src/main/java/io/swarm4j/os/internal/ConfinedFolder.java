package io.swarm4j.os.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Decides whether a path stays inside a folder, such as a customer's checkout. */
public final class ConfinedFolder {
  private static final int MAX_LINKS = 40;

  private ConfinedFolder() {}

  /**
   * Checks whether a path and each link on its way stay inside a folder. The path need not exist.
   * This method touches no file outside of the folder, so its answer reveals nothing about such
   * files.
   */
  public static boolean contains(Path folder, Path path) {
    Path root = folder.toAbsolutePath().normalize();
    Path wanted = path.toAbsolutePath();
    if (!wanted.startsWith(root)) {
      return false;
    }
    Deque<Path> rest = new ArrayDeque<>();
    wanted.forEach(rest::add);
    root.forEach(_ -> rest.remove());
    Path reached = root;
    for (int links = 0; !rest.isEmpty(); ) {
      Path next = reached.resolve(rest.remove()).normalize();
      if (!next.startsWith(root)) {
        return false;
      } else if (next.equals(root) || !Files.isSymbolicLink(next)) {
        reached = next;
        continue;
      }
      try {
        Path target = Files.readSymbolicLink(next);
        if (target.isAbsolute() || ++links > MAX_LINKS) {
          return false;
        }
        List<Path> parts = new ArrayList<>();
        target.forEach(parts::add);
        parts.reversed().forEach(rest::addFirst);
      } catch (IOException _) {
        return false;
      }
    }
    return true;
  }
}
