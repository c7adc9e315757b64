package io.swarm4j.examples.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Locale;

/**
 * A benchmark's figures: samples of one metric in one unit, with what they are compared to.
 *
 * @param name what was measured
 * @param unit unit of the samples
 * @param samples in the order in which they were taken, warm-up left out
 * @param higherIsBetter which way is better
 * @param target the figure to reach, in the same unit, or {@link #NO_TARGET}
 * @param peer what a comparable program reaches, with its name; empty if there is no such figure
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
    double[] sorted = samples.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  /** The same figures, beside those of a comparable program and the ratio of ours to these. */
  Measurement beside(String program, Measurement theirs) {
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

  /** One line for people. */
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

  /** With two significant digits, which is all that a shared machine can tell. */
  static String rounded(double value) {
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(2));
    return rounded.abs().compareTo(BigDecimal.TEN) < 0
        ? rounded.toPlainString()
        : String.format(Locale.ROOT, "%,d", rounded.longValue());
  }

  /** With as many digits as tell small figures apart. */
  static String number(double value) {
    return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : "%,.1f", value);
  }

  /** One line for programs. */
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
