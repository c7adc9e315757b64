package io.swarm4j.store.file;

import io.swarm4j.model.Internal;
import io.swarm4j.store.StoredHistory;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk space guard that leaves the history out of snapshots when the disk runs full, so that the
 * rest serves commits.
 */
@Internal
public final class HistoryRoom {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRoom.class);

  /** Left to the log, which grows by half of that between two snapshots. */
  private static final long RESERVED = 64L << 20;

  private HistoryRoom() {}

  /** Writes a snapshot. */
  @FunctionalInterface
  public interface Attempt<T> {
    /** Writes this state. */
    T write(View state) throws IOException;
  }

  /**
   * Writes a snapshot into a directory: with the history if there is room, else without.
   *
   * @throws IOException if the attempt without history throws it
   */
  public static <T> T write(View state, Path directory, Attempt<T> attempt) throws IOException {
    long free = free(directory);
    if (free < RESERVED + 2 * StoredHistory.bytes(state)) {
      LOG.warn(
          "the history is not kept over a restart, since {} has only {} MB left; free more space",
          directory,
          free >> 20);
      return attempt.write(StoredHistory.forgotten(state));
    }
    try {
      return attempt.write(state);
    } catch (IOException | RuntimeException failed) {
      T written =
          attempt.write(StoredHistory.forgotten(state)); // throws if the history is not to blame
      LOG.warn("the history is not kept over a restart: it cannot be written", failed);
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
