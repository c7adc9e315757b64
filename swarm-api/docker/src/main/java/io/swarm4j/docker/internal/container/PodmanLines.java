package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.agent.internal.LineSplitter;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Removes the timestamps that Podman inserts in the middle of log lines. Podman puts a timestamp
 * before each chunk that it reads from the program, even if the chunk starts within a line.
 *
 * <p>The program itself may also print timestamps in the same format. A timestamp within a line is
 * kept as program output if it is earlier than Podman's preceding timestamp, or more than ten
 * minutes later.
 */
final class PodmanLines {
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}(?:Z|[+-]\\d\\d:\\d\\d)) ");

  /**
   * The longest plausible time between two chunks of one log line. If a timestamp inside a line
   * exceeds the previous chunk's timestamp by more than this, the program is assumed to have
   * printed it, and it is kept.
   */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final Consumer<byte[]> next;
  private final StringBuilder unfinished = new StringBuilder();

  /** The timestamp of the current line's latest chunk, or null at the start of a line. */
  private @Nullable Instant piece;

  /**
   * Creates a filter for Podman's log output. The first bytes that it receives must be the start of
   * a line.
   *
   * @param next receives the filtered log, in which each line has a single timestamp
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

  /**
   * Passes the buffered bytes on without waiting for the end of their line. The timestamps that
   * Podman has inserted into the line are removed first.
   */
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
