package io.swarm4j.agent.internal;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Collects the output of a health probe. Like Docker, it keeps the first 4,096 bytes and discards
 * the rest. This class is thread-safe.
 */
public final class ProbeOutput extends OutputStream {
  private static final int MAX_COUNT = 4096;

  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

  @Override
  public synchronized void write(int b) {
    if (kept.size() < MAX_COUNT) {
      kept.write(b);
    }
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int count) {
    kept.write(bytes, from, Math.min(count, MAX_COUNT - kept.size()));
  }

  /** Returns the collected output, decoded as UTF-8. */
  public synchronized String text() {
    return kept.toString(StandardCharsets.UTF_8);
  }
}
