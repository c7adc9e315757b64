package io.swarm4j.engine.internal.http;

import java.time.Duration;

/**
 * The output side of a streamed response or a hijacked connection, with backpressure.
 * Implementations are thread-safe.
 */
public interface Sink {

  /**
   * Sends bytes to the client without blocking, and buffers them if necessary. The bytes are
   * discarded if the client has disconnected.
   *
   * @return false if the client is falling behind. A source that can pause should then wait for
   *     {@link #whenReady}.
   */
  boolean write(byte[] bytes);

  /** Returns the number of bytes that are buffered and have not been sent to the client yet. */
  long pending();

  /**
   * Runs an action once the send buffer has mostly drained or the stream has ended. If that is
   * already the case, the action runs without delay.
   */
  void whenReady(Runnable action);

  /** Blocks until the send buffer has mostly drained or the stream has ended. */
  void awaitReady();

  /** Stops reading from the connection, which applies backpressure to the client. */
  void pauseReading();

  /** Resumes reading from the connection after {@link #pauseReading}. */
  void resumeReading();

  /**
   * Ends the stream gracefully after all written bytes have been sent. This method is idempotent.
   */
  void end();

  /** Ends the stream gracefully after the given delay. */
  void endAfter(Duration time);

  /**
   * Closes the connection immediately, so that the client can tell that the response is incomplete.
   */
  void abort();

  /**
   * Runs an action when either side ends the stream, or without delay if the stream has already
   * ended.
   */
  void whenEnded(Runnable action);
}
