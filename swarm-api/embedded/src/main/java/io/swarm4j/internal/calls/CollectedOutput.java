package io.swarm4j.internal.calls;

import io.swarm4j.ExecResult;
import io.swarm4j.agent.ExecStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Collects the two output streams of a command for a call that returns them. Together they may take
 * a sixteenth of the heap, which leaves room for the copies that growing and decoding them need.
 * All open instances of the JVM together may take twice as much. This class is thread-safe.
 */
public final class CollectedOutput implements AutoCloseable {
  private static final long MAX_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 1 << 29);
  private static final long MAX_BYTES_OF_ALL = Runtime.getRuntime().maxMemory() / 8;
  private static final AtomicLong BYTES_OF_ALL = new AtomicLong();

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private final String remedy;
  private long reserved;
  private boolean closed;

  /** Creates empty streams, whose error at the limit ends with the given remedy. */
  public CollectedOutput(String remedy) {
    this.remedy = remedy;
  }

  /** Returns the streams, which throw an {@link IOException} at the limit. */
  public ExecStreams streams() {
    return new ExecStreams(null, limited(output), limited(errors));
  }

  public ExecResult result(int exitCode) {
    return new ExecResult(
        exitCode, output.toString(StandardCharsets.UTF_8), errors.toString(StandardCharsets.UTF_8));
  }

  /** Releases the reserved bytes for other calls. Later writes fail. */
  @Override
  public synchronized void close() {
    closed = true;
    BYTES_OF_ALL.addAndGet(-reserved);
    reserved = 0;
  }

  private synchronized void reserve(int bytes) throws IOException {
    if (closed) {
      throw new IOException("its output is no longer collected");
    }
    reserved += bytes;
    long ofAll = BYTES_OF_ALL.addAndGet(bytes);
    if (reserved > MAX_BYTES) {
      throw exceeds(MAX_BYTES, "collected output");
    } else if (ofAll > MAX_BYTES_OF_ALL) {
      throw exceeds(MAX_BYTES_OF_ALL, "the collected output of all concurrent calls");
    }
  }

  private IOException exceeds(long limit, String what) {
    close(); // The other calls may then have room again.
    return new IOException(
        "it exceeds the limit of " + (limit >> 20) + " MiB for " + what + "; " + remedy);
  }

  private OutputStream limited(ByteArrayOutputStream target) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        reserve(length);
        target.write(bytes, offset, length);
      }
    };
  }
}
