package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Verifies that a disk has room for a manager, and words the error when it has run full.
 *
 * <p>Ratis writes an empty file over the record of its votes when the disk is full, and cannot
 * start from that.
 */
public final class DiskSpace {
  private static final long LEAST = 2 << 20;

  private DiskSpace() {}

  /** Refuses to start where the first vote might be lost. */
  public static void check(Path directory) {
    long free;
    try {
      free = Files.getFileStore(directory).getUsableSpace();
    } catch (IOException unknown) {
      return; // the first write finds out
    }
    if (free < LEAST) {
      throw new UnavailableException(
          String.format(
              Locale.ROOT,
              "%s has no room for a manager: %,d bytes are free, %,d are needed. Free some space and start"
                  + " again",
              directory,
              free,
              LEAST));
    }
  }

  /** What a manager that could not write says to all who ask it afterwards. */
  public static UnavailableException lost(String manager, Path directory, Throwable cause) {
    Throwable root = cause; // has what the system said
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return new UnavailableException(
        String.format(
            Locale.ROOT,
            "manager %s takes no part in the swarm: it cannot write its log in %s (%s). Free some space,"
                + " or repair the disk, and start the node again",
            manager,
            directory,
            root.getMessage()),
        cause);
  }
}
