package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.ApiException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the timestamps in query parameters, which are either RFC 3339 or seconds since 1970 with
 * an optional fraction.
 */
final class Timestamps {
  /**
   * Matches seconds since 1970 with an optional fraction. Eleven digits are enough for dates beyond
   * the year 5000.
   */
  private static final Pattern SECONDS = Pattern.compile("-?\\d{1,11}(\\.\\d{1,18})?");

  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59Z");

  private Timestamps() {}

  /**
   * Parses a timestamp. Returns null if the text is null, empty or {@code 0}.
   *
   * @param parameter the name of the query parameter, for the error message
   */
  static @Nullable Instant parse(@Nullable String text, String parameter) {
    if (text == null || text.isEmpty() || text.equals("0")) {
      return null;
    }
    try {
      if (SECONDS.matcher(text).matches()) {
        BigDecimal seconds = new BigDecimal(text);
        long whole = seconds.longValue();
        return Instant.ofEpochSecond(
            whole, seconds.subtract(BigDecimal.valueOf(whole)).movePointRight(9).longValue());
      }
      Instant time = Instant.parse(text);
      if (time.isAfter(LAST)) {
        throw new DateTimeException("beyond " + LAST);
      }
      return time;
    } catch (DateTimeException malformed) {
      throw new ApiException(
          400,
          "invalid value '"
              + text
              + "' for "
              + parameter
              + ": give seconds since 1970, or a time such as 2026-01-31T12:00:00Z");
    }
  }

  /**
   * Parses a timestamp, or a duration such as {@code 1h30m}, which is subtracted from {@code now}.
   * Returns null if the text is null, empty or {@code 0}.
   */
  static @Nullable Instant parse(@Nullable String text, String parameter, Instant now) {
    try {
      return text == null || text.isEmpty() ? null : now.minus(Duration.parse("PT" + text));
    } catch (DateTimeException | ArithmeticException noSpan) {
      return parse(text, parameter);
    }
  }
}
