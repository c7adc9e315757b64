package io.swarm4j.agent;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Cuts a stream of bytes into lines.
 *
 * <p>A line that grows longer than 1 MiB comes in pieces, so that output without line ends cannot
 * fill the memory. Each piece but the last ends with the sign {@code …}, and no character is cut.
 * Thread-safe.
 */
public final class LineSplitter extends OutputStream {
  /** Bytes of the longest line that stays whole. */
  public static final int LONGEST_LINE = 1 << 20;

  /** What follows on a piece whose line continues. */
  public static final String GOES_ON = "…";

  private static final int MAX_CHARACTER = 4;
  private static final int SMALL = 16 * 1024;

  private final Consumer<byte[]> lines;
  private ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

  /**
   * At the begin of a line.
   *
   * @param lines gets each of them without its line end; may keep the array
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

  /** Lets go of what there is but for a character that may not be complete yet. */
  private void cut() {
    byte[] all = unfinished.toByteArray();
    int end = all.length;
    while (end > all.length - MAX_CHARACTER && isWithinCharacter(all[end - 1])) {
      end--;
    }
    if (end > 0 && (all[end - 1] & 0x80) != 0) {
      end--; // the first byte of a character that continues, or may do so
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
      unfinished = new ByteArrayOutputStream(); // one long line is not to take up memory for ever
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
