package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Checks that a disk has enough free space for a manager, and creates the error for a log that
 * cannot be written.
 *
 * <p>When the disk is full, Ratis overwrites the file that stores its vote with an empty file, and
 * then cannot start.
 */
public final class DiskSpace {
  private static final long LEAST = 2 << 20;

  private DiskSpace() {}

  /**
   * Throws {@link UnavailableException} if the directory has too little free space to start a
   * manager. With less space, Ratis could fail to write the file in which it stores its election
   * vote.
   */
  public static void check(Path directory) {
    long free;
    try {
      free = Files.getFileStore(directory).getUsableSpace();
    } catch (IOException unknown) {
      // Skips the check if the free space is unknown. If the disk is full, the first write reports
      // it.
      return;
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

  /**
   * Creates the exception that callers receive after a manager has stopped because it could not
   * write its log.
   */
  public static UnavailableException lost(String manager, Path directory, Throwable cause) {
    Throwable root = cause; // Finds the root cause, because it has the operating system's message.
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
