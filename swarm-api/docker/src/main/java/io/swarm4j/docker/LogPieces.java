package io.swarm4j.docker;

import io.swarm4j.agent.LineSplitter;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Puts the lines of one stream of a log together from bytes that come cut anywhere, as the library
 * hands them on. Each line begins with its time. The engine keeps a line that is longer than 16 KiB
 * in pieces, each with a time of its own: here they become one again. Only the last piece has a
 * line end and, with the log driver {@code local}, not even that one.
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
  private boolean goesOn;

  /**
   * At the begin of a line.
   *
   * @param lines gets each of them with its time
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

  /** What is no time belongs to the line, which is as old as the one before. */
  private boolean endTime() {
    byte[] text = time.toByteArray();
    time.reset();
    timed = true;
    try {
      Instant read = Instant.parse(new String(text, StandardCharsets.US_ASCII));
      at = goesOn ? at : read;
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
    boolean unmarked = goesOn && next.find();
    int end = unmarked ? next.start() : bytes.length;
    splitter.write(bytes, 0, end);
    goesOn = !endsLine && !unmarked;
    if (!goesOn) {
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
   * Whether bytes of a long line have come of which only silence tells that they are its end: the
   * last piece, whose line end the driver {@code local} leaves out.
   */
  boolean mayBeAtLineEnd() {
    return goesOn && timed;
  }

  /** What has no line end yet will never get one. */
  void finish() {
    if (!timed && time.size() > 0) {
      endTime();
    }
    if (timed) {
      endPiece(true);
    }
    splitter.close();
    goesOn = false;
  }
}
