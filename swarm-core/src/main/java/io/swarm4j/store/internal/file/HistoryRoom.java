package io.swarm4j.store.internal.file;

import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoredHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Omits the change history from snapshots when the disk is nearly full, so that the remaining space
 * stays available for commits.
 */
public final class HistoryRoom {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRoom.class);

  /**
   * The free disk space, in bytes, that must remain for the log before the change history is
   * included in a snapshot. The log grows by about half of this amount between two snapshots.
   */
  private static final long RESERVED = 64L << 20;

  private HistoryRoom() {}

  /** One attempt to write a snapshot. */
  @FunctionalInterface
  public interface Attempt<T> {
    /** Writes a snapshot of the given state. */
    T write(View state) throws IOException;
  }

  /**
   * Writes a snapshot of the state. The change history is omitted if the directory has too little
   * free space, or if the attempt with the history fails.
   *
   * @throws IOException if the attempt without the history fails
   */
  public static <T> T write(View state, Path directory, Attempt<T> attempt) throws IOException {
    long free = free(directory);
    if (free < RESERVED + 2 * StoredHistory.bytes(state)) {
      LOG.warn(
          "the swarm's change history is left out of the snapshot and will not survive a restart,"
              + " because {} has only {} MB left; free more space",
          directory,
          free >> 20);
      return attempt.write(StoredHistory.forgotten(state));
    }
    try {
      return attempt.write(state);
    } catch (IOException | RuntimeException failed) {
      T written =
          // Retries without the change history. If the retry also fails, the history was not the
          // cause, and the exception propagates.
          attempt.write(StoredHistory.forgotten(state));
      LOG.warn(
          "the swarm's change history could not be written to the snapshot and will not survive a"
              + " restart",
          failed);
      return written;
    }
  }

  private static long free(Path directory) {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException unknown) {
      return Long.MAX_VALUE;
    }
  }
}
