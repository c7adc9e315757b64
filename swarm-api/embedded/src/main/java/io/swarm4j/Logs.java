package io.swarm4j;

import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * An iterator over the output lines of tasks, ordered by time. Close it after use.
 *
 * <pre>{@code
 * try (Logs logs = swarm.services().logs("web", LogQuery.ALL)) {
 *   logs.forEachRemaining(line -> System.out.println(line.text()));
 * }
 * }</pre>
 *
 * <p>Only one thread may read from an instance. Another thread may call {@link #close}, which ends
 * the iteration. See {@code docs/observing.md} in the manual.
 */
public interface Logs extends Iterator<LogEntry>, AutoCloseable {

  /**
   * Returns whether there is another line, and blocks until a line arrives or the log ends.
   *
   * @throws io.swarm4j.model.UnavailableException if the thread is interrupted while it waits
   */
  @Override
  boolean hasNext();

  /**
   * Returns the parts of the output that are known to be missing, for example because a node is
   * unreachable. The list is complete once {@link #hasNext} has returned false.
   *
   * @return the gaps that have been found so far
   */
  List<LogGap> gaps();

  /**
   * Returns the remaining lines as a sequential stream. Closing the stream does not close this
   * object.
   *
   * @return a stream that consumes this iterator
   */
  default Stream<LogEntry> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }

  /** Stops reading the output. A thread that is blocked in {@link #hasNext} returns. */
  @Override
  void close();
}
