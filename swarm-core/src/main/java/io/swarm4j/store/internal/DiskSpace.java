package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Checks that a disk has enough free space for a manager, and creates the error for a log that
 * cannot be written.
 */
public final class DiskSpace {
  private static final long LEAST = 2 << 20;
  private static final Pattern FULL =
      Pattern.compile("No space left|quota exceeded|not enough space");

  private DiskSpace() {}

  /**
   * Throws {@link UnavailableException} if the directory has too little free space to start a
   * manager.
   */
  public static void check(Path directory) {
    if (!hasRoom(directory)) {
      throw new UnavailableException(
          String.format(
              Locale.ROOT,
              "%s has no room for a manager: %,d bytes are free, %,d are needed. Free some space and start"
                  + " again",
              directory,
              free(directory),
              LEAST),
          new IOException("No space left on device"));
    }
  }

  /** Checks whether a manager has enough free space to start. */
  public static boolean hasRoom(Path directory) {
    return free(directory) >= LEAST || acceptsTrialFile(directory);
  }

  /** Tries a write, because the usable space leaves out the blocks that are reserved for root. */
  private static boolean acceptsTrialFile(Path directory) {
    Path trial = directory.resolve(".free-space");
    try {
      try (FileOutputStream out = new FileOutputStream(trial.toFile())) {
        out.write(new byte[(int) LEAST]);
        out.getFD().sync();
      } finally {
        Files.deleteIfExists(trial);
      }
      return true;
    } catch (IOException full) {
      return false;
    }
  }

  private static long free(Path directory) {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException unknown) {
      return Long.MAX_VALUE; // If the disk is full, the first write reports it.
    }
  }

  /** Checks whether the disk has space, but cannot hold another file. */
  private static boolean lacksInodes(Path directory) {
    try {
      Files.delete(Files.createTempFile(directory, ".free-inode", ""));
      return false;
    } catch (IOException refused) {
      return free(directory) >= LEAST;
    }
  }

  /** Checks whether a failure is due to a full disk. The system's message may be translated. */
  public static boolean isFull(Path directory, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException
          && (FULL.matcher(String.valueOf(cause.getMessage())).find() || !hasRoom(directory))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Creates the exception that callers receive after a manager has stopped because it could not
   * write its log.
   *
   * @param manager the subject of the message, such as {@code manager m1}
   */
  public static UnavailableException lost(String manager, Path directory, Throwable cause) {
    Throwable root = cause; // Finds the root cause, because it has the operating system's message.
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String problem =
        String.format(
            Locale.ROOT,
            "%s takes no part in the swarm: it cannot write its log in %s (%s). ",
            manager,
            directory,
            root.getMessage());
    if (isFull(directory, cause)) {
      return new LogStoppedException(
          lacksInodes(directory)
              ? new Trouble(
                  Cause.NO_INODES,
                  problem
                      + "The disk has space, but no free inode. Delete some files, and the manager resumes by itself")
              : new Trouble(
                  Cause.DISK_FULL, problem + "Free some space, and the manager resumes by itself"),
          cause);
    }
    return new UnavailableException(problem + "Repair the disk, and start the node again", cause);
  }
}
