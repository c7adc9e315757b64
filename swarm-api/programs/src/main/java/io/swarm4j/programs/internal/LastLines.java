package io.swarm4j.programs.internal;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps the last few lines of a program's output for error messages, without blank lines and stack
 * frames. Thread-safe.
 */
final class LastLines {
  private static final int MAX_LINES = 5;

  /**
   * The maximum length of a line. A longer line is omitted instead of truncated, because a
   * truncated secret could no longer be recognized and redacted.
   */
  private static final int MAX_BYTES = 600;

  private static final Pattern NOISE = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ ).*|[\\s*=-]*");

  private final ArrayDeque<String> lines = new ArrayDeque<>();

  /**
   * Returns a stream that forwards its data to {@code log} and records the last lines in this
   * object.
   */
  OutputStream tee(OutputStream log) {
    return new FilterOutputStream(log) {
      private final ByteArrayOutputStream line = new ByteArrayOutputStream();

      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        log.write(bytes, from, length);
        for (int i = from; i < from + length; i++) {
          if (bytes[i] == '\n') {
            add(line);
          } else if (line.size() <= MAX_BYTES) {
            line.write(bytes[i]);
          }
        }
      }

      @Override
      public void close() throws IOException {
        add(line);
        super.close();
      }
    };
  }

  private synchronized void add(ByteArrayOutputStream line) {
    String text = line.toString(StandardCharsets.UTF_8).stripTrailing();
    if (!NOISE.matcher(text).matches()) {
      lines.add(line.size() > MAX_BYTES ? "(a long line, see the log)" : text.strip());
      if (lines.size() > MAX_LINES) {
        lines.remove();
      }
    }
    line.reset();
  }

  /** Returns a clause that quotes the last lines, for use at the end of an error message. */
  @Override
  public synchronized String toString() {
    return lines.isEmpty()
        ? "the program has printed nothing"
        : "the last lines of output were: " + String.join(" | ", List.copyOf(lines));
  }
}
