package io.swarm4j.os.internal;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Syncs directories to disk, so that the creation, renaming and deletion of files are durable. */
public final class DirectorySync {

  private DirectorySync() {}

  /** One attempt to sync a path, which tests replace. */
  interface Attempt {
    void sync(Path path) throws IOException;
  }

  /**
   * Syncs a directory, also if the current thread is interrupted. Does nothing where a sync is
   * impossible: on Windows, on a file system that does not sync directories, and for a directory
   * that does not exist or that this user may not read.
   *
   * @throws IOException if the sync fails for another reason, such as a failing or full disk
   */
  public static void sync(Path directory) throws IOException {
    if (LocalFiles.isPosix(directory)) {
      sync(directory, DirectorySync::force);
    }
  }

  static void sync(Path directory, Attempt attempt) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (!tryToSync(directory, attempt)) {
        interrupted |= Thread.interrupted();
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns false if an interrupt has ended the attempt. */
  private static boolean tryToSync(Path directory, Attempt attempt) throws IOException {
    try {
      attempt.sync(directory);
    } catch (ClosedByInterruptException interrupted) {
      return false;
    } catch (AccessDeniedException | NoSuchFileException impossible) {
      return true;
    } catch (IOException failure) {
      if (!isUnsupported(failure)) {
        throw failure;
      }
    }
    return true;
  }

  /**
   * Checks whether a failure means that the file system cannot sync directories. Java reveals only
   * the text of the error number, which may be translated. The text is therefore also compared with
   * the error for {@code /dev/null}, which cannot be synced either.
   */
  private static boolean isUnsupported(IOException failure) {
    String text = String.valueOf(failure.getMessage());
    if (text.matches(".*(Invalid argument|not supported|not implemented|Bad file descriptor).*")) {
      return true;
    }
    try {
      force(Path.of("/dev/null"));
      return false;
    } catch (IOException unsupported) {
      return Objects.equals(unsupported.getMessage(), text);
    }
  }

  private static void force(Path path) throws IOException {
    try (FileChannel open = FileChannel.open(path, StandardOpenOption.READ)) {
      open.force(true);
    }
  }
}
