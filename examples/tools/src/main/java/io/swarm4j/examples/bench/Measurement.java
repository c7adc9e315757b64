package io.swarm4j.examples.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Locale;

/**
 * The samples of one benchmark metric, together with its target and a value for comparison.
 *
 * @param name the name of the metric
 * @param unit the unit of the samples
 * @param samples the samples in the order in which they were taken, without the warm-up
 * @param higherIsBetter whether a higher value is better
 * @param target the value that the median should reach, in the same unit, or {@link #NO_TARGET}
 * @param peer the name and result of a comparable program, or an empty string if there is none
 */
record Measurement(
    String name,
    String unit,
    double[] samples,
    boolean higherIsBetter,
    double target,
    String peer) {
  static final double NO_TARGET = -1;

  double median() {
    return Median.of(samples);
  }

  /**
   * Returns a copy of this measurement that is compared with another program. The copy's {@code
   * peer} text shows the other program's median and the ratio of this median to it.
   */
  Measurement comparedWith(String program, Measurement theirs) {
    String text = program + " " + rounded(theirs.median()) + " " + theirs.unit;
    if (theirs.median() != 0) {
      text += ", ratio " + rounded(median() / theirs.median());
    }
    return new Measurement(name, unit, samples, higherIsBetter, target, text);
  }

  private boolean hasTarget() {
    return target != NO_TARGET;
  }

  boolean reachesTarget() {
    return !hasTarget() || (higherIsBetter ? median() >= target : median() <= target);
  }

  /** Formats this measurement as one line for the console. */
  String line() {
    double[] sorted = samples.clone();
    Arrays.sort(sorted);
    return String.format(
        Locale.ROOT,
        "%-34s median %s %s (min %s, max %s, n=%d)%s%s",
        name,
        number(median()),
        unit,
        number(sorted[0]),
        number(sorted[sorted.length - 1]),
        samples.length,
        hasTarget() ? verdict() : "",
        peer.isEmpty() ? "" : "; " + peer);
  }

  private String verdict() {
    return (higherIsBetter ? "; target >= " : "; target <= ")
        + number(target)
        + (reachesTarget() ? ": reached" : ": MISSED");
  }

  /**
   * Formats a value with two significant digits. Measurements on a shared machine are not more
   * precise than that.
   */
  static String rounded(double value) {
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(2));
    return rounded.abs().compareTo(BigDecimal.TEN) < 0
        ? rounded.toPlainString()
        : String.format(Locale.ROOT, "%,d", rounded.longValue());
  }

  /** Formats a value with two decimal places if it is below 10, and otherwise with one. */
  static String number(double value) {
    return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : "%,.1f", value);
  }

  /** Formats this measurement as one line of JSON. */
  String json() {
    return String.format(
        Locale.ROOT,
        "{\"name\":\"%s\",\"unit\":\"%s\",\"median\":%.3f,\"target\":%.3f,\"reached\":%b,\"samples\":%s}",
        name,
        unit,
        median(),
        target,
        reachesTarget(),
        Arrays.toString(samples));
  }
}
