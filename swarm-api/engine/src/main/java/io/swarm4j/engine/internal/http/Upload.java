package io.swarm4j.engine.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request that may have any size, as a blocking stream. The connection is read only
 * from the handler's first read on, and only as fast as the handler reads. A client that has not
 * been authorized can therefore occupy no memory. One thread reads, while the connection's I/O
 * thread adds the bytes.
 */
public final class Upload extends InputStream {
  private static final int MAX_BUFFERED = 256 << 10;

  private final Sink connection;
  private final Runnable demand;
  private final ArrayDeque<ByteBuffer> pieces = new ArrayDeque<>();
  private volatile IntConsumer pacing = _ -> {};
  private int buffered;
  private boolean flowing;
  private boolean complete;
  private @Nullable String failure;

  /**
   * Creates an empty body.
   *
   * @param demand makes the I/O thread read from the connection
   */
  Upload(Sink connection, Runnable demand) {
    this.connection = connection;
    this.demand = demand;
  }

  /** Returns the connection, which may be aborted or observed, but not written to. */
  public Sink connection() {
    return connection;
  }

  /** Sets a callback that gets the size of each read, and may block to slow the client down. */
  public void pace(IntConsumer afterRead) {
    pacing = afterRead;
  }

  synchronized void add(ByteBuf bytes, boolean last) {
    if (failure == null && bytes.isReadable()) {
      pieces.add(ByteBuffer.wrap(ByteBufUtil.getBytes(bytes)));
      buffered += bytes.readableBytes();
    }
    complete |= last;
    notifyAll();
  }

  /**
   * Checks whether the I/O thread should go on reading. If not, it is asked again when it should.
   */
  synchronized boolean wantsMore() {
    flowing &= buffered < MAX_BUFFERED;
    return flowing && !complete;
  }

  synchronized boolean isComplete() {
    return complete;
  }

  /** Makes reading fail and discards further bytes, unless the whole body has arrived. */
  synchronized void fail(String message) {
    if (!complete && failure == null) {
      failure = message;
      pieces.clear();
      buffered = 0;
      notifyAll();
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = length == 0 ? 0 : take(into, offset, length);
    if (count > 0) {
      pacing.accept(count);
    }
    return count;
  }

  private synchronized int take(byte[] into, int offset, int length) throws IOException {
    if (!flowing && !complete && failure == null && buffered <= MAX_BUFFERED / 2) {
      flowing = true;
      demand.run();
    }
    try {
      while (pieces.isEmpty() && !complete && failure == null) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the upload was interrupted");
    }
    if (failure != null) {
      throw new IOException(failure);
    }
    ByteBuffer piece = pieces.peek();
    if (piece == null) {
      return -1;
    }
    int count = Math.min(length, piece.remaining());
    piece.get(into, offset, count);
    buffered -= count;
    if (!piece.hasRemaining()) {
      pieces.remove();
    }
    return count;
  }
}
