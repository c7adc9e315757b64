package io.swarm4j.raft.internal;

import io.swarm4j.store.internal.CorruptDataException;
import java.nio.file.Path;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions for damaged, missing or unknown files of a Raft log, with messages that
 * say what to do.
 */
final class DamageErrors {

  /** The advice for a manager whose log cannot be used. A restore would split a working swarm. */
  static final String REMEDY =
      "Move the manager's data directory aside and let it join again. If the other managers have no"
          + " majority, or there are none, see docs/recovery.md";

  private DamageErrors() {}

  static CorruptDataException of(Path file, Throwable found) {
    return new CorruptDataException(
        file + " is damaged: " + found.getMessage() + ". " + REMEDY, found);
  }

  static CorruptDataException missing(String part) {
    return new CorruptDataException(
        part + " is missing, and cannot be rebuilt from the other files. " + REMEDY);
  }

  static CorruptDataException unknown(Path file) {
    return new CorruptDataException(
        file
            + " is not a file that this version expects in a manager's log. Restore its original"
            + " name if it was renamed, start the version that wrote it, or move it out of the"
            + " directory");
  }

  /**
   * Returns an exception for a damaged log if Ratis reported a checksum error or a corrupted file
   * in {@code failed} or its causes. Otherwise returns null.
   */
  static @Nullable CorruptDataException in(Path directory, Throwable failed) {
    for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
      if (cause instanceof ChecksumException || cause instanceof CorruptedFileException) {
        return of(directory, cause);
      }
    }
    return null;
  }
}
