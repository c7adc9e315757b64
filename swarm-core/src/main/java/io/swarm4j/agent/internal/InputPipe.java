package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.ToTask;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * An input stream for a command or task that is fed with data from a client. As the data is read,
 * the pipe grants the sender credit for more. This class is thread-safe, and a read blocks until
 * data arrives or the input ends.
 */
public final class InputPipe extends InputStream {
  private static final long GRANT = ToTask.FIRST_INPUT_CREDIT / 2;

  private final LongConsumer grant;
  private final Object lock = new Object();
  private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
  private int position;
  private long consumed;
  private boolean ended;

  /**
   * Creates an empty pipe.
   *
   * @param grant receives the number of additional bytes that the sender may send
   */
  public InputPipe(LongConsumer grant) {
    this.grant = grant;
  }

  /**
   * Appends data to the pipe. The pipe does not limit its size, and relies on flow control instead.
   * The caller must not send more bytes than the credit that it has received.
   */
  public void feed(byte[] bytes) {
    synchronized (lock) {
      if (!ended && bytes.length > 0) {
        chunks.add(bytes);
        lock.notifyAll();
      }
    }
  }

  /** Marks the end of the input. The reader sees the end after it has read the buffered data. */
  public void end() {
    synchronized (lock) {
      ended = true;
      lock.notifyAll();
    }
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    long room = 0;
    int count;
    synchronized (lock) {
      while (chunks.isEmpty() && !ended) {
        try {
          lock.wait();
        } catch (InterruptedException stop) {
          Thread.currentThread().interrupt();
          return -1;
        }
      }
      byte[] chunk = chunks.peek();
      if (chunk == null) {
        return -1;
      }
      count = Math.min(length, chunk.length - position);
      System.arraycopy(chunk, position, into, offset, count);
      position += count;
      if (position == chunk.length) {
        chunks.remove();
        position = 0;
      }
      consumed += count;
      if (consumed >= GRANT) {
        room = consumed;
        consumed = 0;
      }
    }
    if (room > 0) {
      grant.accept(room);
    }
    return count;
  }

  /** Returns the number of bytes that have been read since the pipe last granted credit. */
  long uncredited() {
    synchronized (lock) {
      return consumed;
    }
  }

  @Override
  public int available() {
    synchronized (lock) {
      byte[] chunk = chunks.peek();
      return chunk == null ? 0 : chunk.length - position;
    }
  }

  /** Closes the reading side and discards any buffered data. */
  @Override
  public void close() {
    synchronized (lock) {
      ended = true;
      chunks.clear();
      position = 0;
      lock.notifyAll();
    }
  }
}
