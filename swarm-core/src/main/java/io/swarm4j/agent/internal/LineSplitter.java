package io.swarm4j.agent.internal;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * An output stream that splits the written bytes into lines and passes each line to a consumer.
 *
 * <p>A line that is longer than 1 MiB is delivered in pieces, so that output without line breaks
 * cannot exhaust the memory. Every piece except the last ends with {@code …}, and UTF-8 characters
 * are never split. This class is thread-safe.
 *
 * @since 0.2.0
 */
public final class LineSplitter extends OutputStream {
  /** The maximum length, in bytes, of a line that is delivered in one piece. */
  public static final int LONGEST_LINE = 1 << 20;

  /**
   * The marker that is appended to a piece of a long line if the line continues in the next piece.
   */
  public static final String GOES_ON = "…";

  private static final int MAX_CHARACTER = 4;
  private static final int SMALL = 16 * 1024;

  private final Consumer<byte[]> lines;
  private ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

  /**
   * Creates a splitter.
   *
   * @param lines receives each line without its terminating newline, and may keep the array
   */
  public LineSplitter(Consumer<byte[]> lines) {
    this.lines = lines;
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    int from = offset;
    int room = LONGEST_LINE - unfinished.size();
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        unfinished.write(bytes, from, i - from);
        emit();
        from = i + 1;
        room = LONGEST_LINE;
      } else if (i - from >= room) {
        unfinished.write(bytes, from, i - from);
        cut();
        from = i;
        room = LONGEST_LINE - unfinished.size();
      }
    }
    unfinished.write(bytes, from, offset + length - from);
  }

  /**
   * Delivers the buffered bytes as a piece of a long line. A trailing multi-byte character is held
   * back for the next piece, because it may be incomplete.
   */
  private void cut() {
    byte[] all = unfinished.toByteArray();
    int end = all.length;
    while (end > all.length - MAX_CHARACTER && isWithinCharacter(all[end - 1])) {
      end--;
    }
    if (end > 0 && (all[end - 1] & 0x80) != 0) {
      end--; // Also hold back the first byte of the multi-byte character.
    }
    unfinished = new ByteArrayOutputStream();
    unfinished.write(all, 0, end);
    unfinished.writeBytes(GOES_ON.getBytes(StandardCharsets.UTF_8));
    emit();
    unfinished.write(all, end, all.length - end);
  }

  private static boolean isWithinCharacter(byte next) {
    return (next & 0xC0) == 0x80;
  }

  private void emit() {
    lines.accept(unfinished.toByteArray());
    if (unfinished.size() > SMALL) {
      // Replace the buffer, so that one long line does not retain memory forever.
      unfinished = new ByteArrayOutputStream();
    } else {
      unfinished.reset();
    }
  }

  @Override
  public synchronized void close() {
    if (unfinished.size() > 0) {
      emit();
    }
  }
}
