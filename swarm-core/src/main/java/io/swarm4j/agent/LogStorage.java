package io.swarm4j.agent;

import java.util.List;

/**
 * Stores the output of one task. When the storage is full, it evicts the oldest lines.
 *
 * <p>Each line has a position, and later lines have higher positions. Implementations must be
 * thread-safe.
 */
public interface LogStorage extends AutoCloseable {

  /** Appends a line, and evicts the oldest lines if necessary. */
  void append(LogLine line);

  /** Returns the position that the next appended line will have. */
  long next();

  /**
   * Returns a batch of consecutive lines that starts at {@code position}, or at the oldest
   * remaining line if that position has been evicted.
   *
   * @return the lines in order. The batch is empty only if there are no lines at or after the
   *     position
   */
  Batch read(long position);

  /** Removes all lines. This method is idempotent. */
  @Override
  void close();

  /**
   * A sequence of consecutive lines from the storage.
   *
   * @param next the position after the last line of this batch
   * @param afterLoss whether requested lines before this batch had already been evicted
   */
  record Batch(List<LogLine> lines, long next, boolean afterLoss) {
    public Batch {
      lines = List.copyOf(lines);
    }

    /** Creates a batch for a read that has lost no lines to eviction. */
    public Batch(List<LogLine> lines, long next) {
      this(lines, next, false);
    }
  }
}
