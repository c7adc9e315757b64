package io.swarm4j.compose;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations, byte sizes, CPU counts and file modes in the notation of compose files.
 *
 * <p>For invalid input, all methods throw an {@link IllegalArgumentException} whose message is
 * meant to follow the quoted value.
 */
final class Quantities {
  private static final int MAX_LENGTH = 40; // This limit keeps the BigDecimal arithmetic cheap.
  private static final Pattern STEP =
      Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)");
  private static final Pattern BYTES =
      Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?([kmgtp])?i?b?", Pattern.CASE_INSENSITIVE);
  private static final String BYTE_UNITS = "kmgtp";
  private static final Pattern DECIMAL = Pattern.compile("[0-9]+(\\.[0-9]*)?|\\.[0-9]+");
  private static final Pattern OCTAL = Pattern.compile("0o?[0-7]{1,5}");
  private static final Pattern WHOLE = Pattern.compile("[0-9]{1,5}");

  private Quantities() {}

  /**
   * Parses a duration such as {@code 1m30s}, {@code 100ms} or {@code 1.5h}. Only {@code 0} may omit
   * the unit.
   */
  static Duration duration(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    BigDecimal nanos = BigDecimal.ZERO;
    Matcher step = STEP.matcher(text);
    int at = 0;
    while (at < text.length() && text.length() <= MAX_LENGTH) {
      if (!step.find(at) || step.start() != at) {
        break;
      }
      nanos =
          nanos.add(
              new BigDecimal(step.group(1)).multiply(BigDecimal.valueOf(nanosOf(step.group(2)))));
      at = step.end();
    }
    boolean bare = DECIMAL.matcher(text).matches();
    require(
        at == text.length() && at > 0,
        bare && text.length() <= MAX_LENGTH
            ? "has no unit; write " + text + "s for seconds"
            : "is not a duration; write one such as 5s, 1m30s, 100ms or 1h");
    require(
        nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0,
        "is too long; a duration is at most 292 years");
    return Duration.ofNanos(nanos.longValue());
  }

  private static long nanosOf(String unit) {
    return switch (unit) {
      case "ns" -> 1L;
      case "us", "µs", "μs" -> 1_000L;
      case "ms" -> 1_000_000L;
      case "s" -> 1_000_000_000L;
      case "m" -> 60_000_000_000L;
      default -> 3_600_000_000_000L;
    };
  }

  /**
   * Parses a size such as {@code 50M}, {@code 1gb}, {@code 512k} or a plain number of bytes. The
   * units are powers of 1024.
   */
  static long bytes(String text) {
    Matcher match = BYTES.matcher(text);
    require(
        text.length() <= MAX_LENGTH && match.matches(),
        "is not a size; write bytes, or a size such as 512k, 50M or 1gb");
    String unit = match.group(2);
    int power = unit == null ? 0 : BYTE_UNITS.indexOf(unit.toLowerCase(Locale.ROOT)) + 1;
    BigDecimal bytes = new BigDecimal(match.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
    require(
        bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0,
        "is too large; a size is at most 9223372036854775807 bytes");
    return bytes.setScale(0, RoundingMode.DOWN).longValue();
  }

  /**
   * Parses a number of CPUs with at most nine decimal places, and returns it in billionths of a
   * CPU. Returns 0 for an empty text.
   */
  static long nanoCpus(String text) {
    if (text.isEmpty()) {
      return 0;
    }
    require(
        text.length() <= MAX_LENGTH && DECIMAL.matcher(text).matches(),
        "is not a number of CPUs; write one such as 0.5 or 2");
    BigDecimal nanos = new BigDecimal(text).movePointRight(9).stripTrailingZeros();
    require(nanos.scale() <= 0, "is too precise; CPUs have at most 9 decimals");
    require(
        nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0, "is more CPUs than a node has");
    return nanos.longValue();
  }

  /**
   * Parses a file mode. The number is octal if it begins with {@code 0} or {@code 0o}, and decimal
   * otherwise.
   */
  static int mode(String text) {
    if (OCTAL.matcher(text).matches()) {
      return Integer.parseInt(text.replace("o", ""), 8);
    }
    require(WHOLE.matcher(text).matches(), "is not a file mode; write an octal one such as 0440");
    return Integer.parseInt(text);
  }

  private static void require(boolean ok, String problem) {
    if (!ok) {
      throw new IllegalArgumentException(problem);
    }
  }
}
