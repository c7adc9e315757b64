package io.swarm4j.text.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds counts and sizes such as {@code 1.000}, which much of the world reads as a thousand. */
public final class AmbiguousNumbers {
  /** Fractions of gigabytes are common, and thousands of them are not. */
  private static final Pattern GROUPED =
      Pattern.compile("(?i)([1-9][0-9]{0,2})\\.([0-9]{3})( ?[km]?i?b?)");

  private AmbiguousNumbers() {}

  /** The same count or size with its dot read as a separator of thousands, if it can be. */
  public static Optional<String> otherReading(String text) {
    Matcher parts = GROUPED.matcher(text);
    return parts.matches()
        ? Optional.of(parts.group(1) + parts.group(2) + parts.group(3))
        : Optional.empty();
  }
}
