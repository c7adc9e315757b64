package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.agent.LineSplitter;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Takes the times out of the lines of Podman's log. It puts one before each piece that it has read
 * from the program, wherever in a line that begins. A time that the program has written itself is
 * told apart by being earlier than its piece, or far later.
 */
final class PodmanLines {
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}(?:Z|[+-]\\d\\d:\\d\\d)) ");

  /** Between two pieces of a line. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final Consumer<byte[]> next;
  private final StringBuilder unfinished = new StringBuilder();

  /** The time of the last piece; null at the begin of a line. */
  private @Nullable Instant piece;

  /**
   * At the begin of a line.
   *
   * @param next gets the log with one time for each line
   */
  PodmanLines(Consumer<byte[]> next) {
    this.next = next;
  }

  void add(byte[] bytes) {
    for (byte each : bytes) {
      unfinished.append((char) (each & 0xff));
      if (each == '\n') {
        flush();
        piece = null;
      } else if (unfinished.length() >= LineSplitter.LONGEST_LINE) {
        flush();
      }
    }
  }

  /** Hands on what has no line end yet. */
  void flush() {
    StringBuilder text = new StringBuilder(unfinished.length());
    Matcher time = TIME.matcher(unfinished);
    while (time.find()) {
      time.appendReplacement(text, joinsPieces(time.group(1)) ? "" : "$0");
    }
    time.appendTail(text);
    unfinished.setLength(0);
    next.accept(text.toString().getBytes(ISO_8859_1));
  }

  private boolean joinsPieces(String time) {
    Instant at;
    try {
      at = Instant.parse(time);
    } catch (DateTimeParseException none) {
      return false;
    }
    Instant before = piece;
    if (before != null && (at.isBefore(before) || at.isAfter(before.plus(MAX_PAUSE)))) {
      return false;
    }
    piece = at;
    return before != null;
  }
}
