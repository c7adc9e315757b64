package io.swarm4j.model.internal;

import java.time.Duration;

/**
 * Formats durations for messages and labels. The results of {@link #inSeconds} and {@link #compact}
 * are stored in labels, so these two formats must not change.
 */
public final class Durations {

  private static final Duration CENTURY = Duration.ofDays(36_500);

  private Durations() {}

  /**
   * Limits a duration to a century in either direction. The result is endless for all practical
   * purposes, but can be converted to nanoseconds and added to a time without an overflow.
   */
  public static Duration bounded(Duration time) {
    return time.compareTo(CENTURY) > 0
        ? CENTURY
        : time.compareTo(CENTURY.negated()) < 0 ? CENTURY.negated() : time;
  }

  /** Formats a duration as a user would write it, such as {@code 2500ms} or {@code 120s}. */
  public static String inSeconds(Duration time) {
    return inSeconds(time, "");
  }

  /**
   * Formats a duration like {@link #inSeconds}, but whole minutes as minutes, such as {@code 2m}.
   */
  public static String compact(Duration time) {
    boolean wholeMinutes = time.toMillisPart() == 0 && time.toSecondsPart() == 0 && !time.isZero();
    return wholeMinutes ? time.toMinutes() + "m" : inSeconds(time);
  }

  /** Formats a duration for a sentence, such as {@code 2500 ms} or {@code 120 s}. */
  public static String exact(Duration time) {
    return inSeconds(time, " ");
  }

  /**
   * Rounds a duration for a sentence, such as {@code 0.5 s}, {@code 90 s}, {@code 10 min} or {@code
   * 3 h}.
   */
  public static String rounded(Duration time) {
    if (time.toSeconds() > 120) {
      return time.toMinutes() <= 120 ? time.toMinutes() + " min" : time.toHours() + " h";
    }
    return (time.toSeconds() < 10 ? Amounts.decimal(time.toMillis() / 1e3) : time.toSeconds())
        + " s";
  }

  private static String inSeconds(Duration time, String separator) {
    return time.toMillisPart() == 0
        ? time.toSeconds() + separator + "s"
        : time.toMillis() + separator + "ms";
  }
}
