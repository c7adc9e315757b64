package io.swarm4j.agent;

import java.time.Instant;

/**
 * Receives the lines of a task's output. The methods are called one at a time, on threads that may
 * block.
 */
public interface LogSink {

  /**
   * Receives the next line.
   *
   * @param at the time at which the line was written
   * @param stream the stream to which the line was written
   * @param line the content of the line without its terminator. The sink may keep the array
   */
  void line(Instant at, Stream stream, byte[] line);

  /**
   * Called once all lines that existed when the reading began have been delivered. A runtime that
   * cannot detect this point may omit the call.
   */
  default void caughtUp() {}

  /**
   * Called when lines are missing at this position, because they were evicted from the log before
   * they could be delivered.
   *
   * @since 0.2.0
   */
  default void lost() {}

  /**
   * Called instead of {@link #end} if the rest of the log cannot be read. The default
   * implementation calls {@link #lost} and {@link #end}.
   *
   * @param why a description of the cause, for people
   * @since 0.11.0
   */
  default void failed(String why) {
    lost();
    end();
  }

  /** Called once after the last line, unless the reading was closed first. */
  void end();

  /** The output stream to which a task has written a line. */
  enum Stream {
    STDOUT,
    STDERR
  }
}
