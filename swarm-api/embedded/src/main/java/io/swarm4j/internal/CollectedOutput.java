package io.swarm4j.internal;

import io.swarm4j.ExecResult;
import io.swarm4j.agent.ExecStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Collects the two output streams of a command for a call that returns them. Together they may take
 * a sixteenth of the heap, which leaves room for the copies that growing and decoding them need.
 * This class is thread-safe.
 */
public final class CollectedOutput {
  private static final long MAX_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 1 << 29);

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private final String remedy;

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

  private OutputStream limited(ByteArrayOutputStream target) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if ((long) output.size() + errors.size() + length > MAX_BYTES) {
          throw new IOException(
              "it exceeds the limit of "
                  + (MAX_BYTES >> 20)
                  + " MiB for collected output; "
                  + remedy);
        }
        target.write(bytes, offset, length);
      }
    };
  }
}
