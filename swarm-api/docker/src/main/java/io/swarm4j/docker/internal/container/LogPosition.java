package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.LogSink.Stream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a log has been read, so that reading can resume after a reconnect without losing
 * or repeating lines.
 *
 * <p>This relies on the lines of each stream being ordered by timestamp, and on stdout and stderr
 * together being nearly ordered. Only one thread may use an instance at a time.
 */
final class LogPosition {
  /**
   * The maximum time by which the lines of stdout and stderr may be out of order relative to each
   * other. After a reconnect, the log is requested from this long before the latest line that was
   * read, so that no line is missed.
   */
  private static final Duration DISORDER = Duration.ofSeconds(2);

  private final Map<Stream, Mark> marks = new EnumMap<>(Stream.class);
  private @Nullable Instant first;

  /**
   * Whether the log has been reopened after a reconnect and is still delivering lines older than
   * {@code first}. Such lines precede the part of the log that was requested, and are skipped.
   */
  private boolean beforeFirst;

  /** The position of the last line that was read from one stream. */
  private static final class Mark {
    private Instant at = Instant.MIN;
    private int lines; // The number of lines that were read with this timestamp.
    private int toSkip;
    private boolean again;

    void rewind() {
      again = true;
      toSkip = lines;
    }

    /**
     * Returns whether a line with this timestamp is a duplicate. Duplicates occur after {@link
     * #rewind}, when part of the log is read a second time. Once a new line has been read, this
     * method returns false until the next rewind, so that no line is lost if the clock goes back.
     */
    boolean hasPassed(Instant time) {
      return again && (time.isBefore(at) || (time.equals(at) && toSkip-- > 0));
    }

    void moveTo(Instant time) {
      lines = time.equals(at) ? lines + 1 : 1;
      at = time;
      again = false;
    }
  }

  /**
   * Sets the time from which the log is read. Call this method before any line has been read. If
   * the reading resumes after a reconnect, it then skips the lines that are older than this time.
   */
  void startAt(Instant time) {
    first = time;
  }

  /**
   * Prepares for reading the log again, and returns the time from which to read. The result is
   * empty if there is no position yet, in which case the original request must be repeated.
   */
  Optional<Instant> rewind() {
    beforeFirst = true;
    marks.values().forEach(Mark::rewind);
    return latest().map(last -> last.minus(DISORDER)).or(() -> Optional.ofNullable(first));
  }

  /** Returns the latest timestamp that was read. */
  Optional<Instant> latest() {
    return marks.values().stream().map(mark -> mark.at).max(Comparator.naturalOrder());
  }

  /**
   * Checks whether a reopened log whose first line has the given timestamp includes every line that
   * has not been read yet.
   */
  boolean continuesAt(Instant at) {
    return latest().filter(at::isAfter).isEmpty();
  }

  /** Checks whether several lines that were read have the given timestamp. */
  boolean isAmbiguous(Instant at) {
    return marks.values().stream().anyMatch(mark -> mark.at.equals(at) && mark.lines > 1);
  }

  /**
   * Records that a log line with the given timestamp was received, and returns whether to deliver
   * it. After a reconnect, part of the log is received again. This method then returns false for a
   * line that was already delivered, and for a line that is older than the time at which reading
   * originally began.
   */
  boolean pass(Stream stream, Instant at) {
    beforeFirst = beforeFirst && first != null && at.isBefore(first);
    Mark mark = marks.get(stream);
    if (mark == null) {
      if (beforeFirst) {
        return false;
      }
      mark = new Mark();
      marks.put(stream, mark);
    } else if (mark.hasPassed(at)) {
      return false;
    }
    if (first == null) {
      first = at;
    }
    mark.moveTo(at);
    return true;
  }
}
