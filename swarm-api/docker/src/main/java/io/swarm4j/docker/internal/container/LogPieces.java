package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.internal.LineSplitter;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assembles the lines of one log stream from the byte chunks that docker-java delivers, which may
 * be cut at any position. Each line starts with a timestamp.
 *
 * <p>The engine stores a line that is longer than 16 KiB in pieces, each with its own timestamp,
 * and this class joins them again. Only the last piece ends with a line terminator. With the {@code
 * local} log driver, even that terminator is missing.
 */
final class LogPieces {
  private static final int MAX_PIECE = 16 * 1024;
  private static final int MAX_TIME = 40;
  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z ");

  private final LineSplitter splitter;
  private final ByteArrayOutputStream time = new ByteArrayOutputStream(MAX_TIME);
  private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
  private Instant at = Instant.EPOCH;
  private boolean timed;
  private boolean lineContinues;

  /**
   * Creates an assembler that is positioned at the start of a line.
   *
   * @param lines receives each complete line with its timestamp
   */
  LogPieces(BiConsumer<Instant, byte[]> lines) {
    this.splitter = new LineSplitter(line -> lines.accept(at, line));
  }

  void add(byte[] bytes) {
    int next = 0;
    while (next < bytes.length) {
      next = timed ? addToLine(bytes, next) : addToTime(bytes, next);
    }
  }

  private int addToTime(byte[] bytes, int from) {
    byte next = bytes[from];
    if (next != ' ' && next != '\n' && time.size() < MAX_TIME) {
      time.write(next);
      return from + 1;
    }
    return endTime() && next == ' ' ? from + 1 : from;
  }

  /**
   * Parses the collected bytes as a timestamp, and returns whether they were one. If not, they
   * become part of the line, which keeps the timestamp of the previous line.
   */
  private boolean endTime() {
    byte[] text = time.toByteArray();
    time.reset();
    timed = true;
    try {
      Instant read = Instant.parse(new String(text, StandardCharsets.US_ASCII));
      at = lineContinues ? at : read;
      return true;
    } catch (DateTimeParseException none) {
      piece.writeBytes(text);
      return false;
    }
  }

  private int addToLine(byte[] bytes, int from) {
    int limit = Math.min(bytes.length, from + MAX_PIECE - piece.size());
    int end = from;
    while (end < limit && bytes[end] != '\n') {
      end++;
    }
    piece.write(bytes, from, end - from);
    if (end < limit) {
      endPiece(true);
      return end + 1;
    }
    if (piece.size() >= MAX_PIECE) {
      endPiece(false);
    }
    return end;
  }

  private void endPiece(boolean endsLine) {
    byte[] bytes = piece.toByteArray();
    piece.reset();
    timed = false;
    Matcher next = TIME.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    boolean unmarked = lineContinues && next.find();
    int end = unmarked ? next.start() : bytes.length;
    splitter.write(bytes, 0, end);
    lineContinues = !endsLine && !unmarked;
    if (!lineContinues) {
      splitter.write('\n');
    }
    if (unmarked) {
      add(Arrays.copyOfRange(bytes, end, bytes.length));
      if (endsLine) {
        add(new byte[] {'\n'});
      }
    }
  }

  /**
   * Returns whether the bytes received so far may complete a long log line, although no line
   * terminator has arrived. The engine splits a long line into pieces, and the {@code local} log
   * driver omits the terminator after the last piece. Only a pause in the stream then shows that
   * the line is complete.
   */
  boolean mayBeAtLineEnd() {
    return lineContinues && timed;
  }

  /** Delivers the incomplete line, if there is one, because no terminator will follow. */
  void finish() {
    if (!timed && time.size() > 0) {
      endTime();
    }
    if (timed) {
      endPiece(true);
    }
    splitter.close();
    lineContinues = false;
  }
}
