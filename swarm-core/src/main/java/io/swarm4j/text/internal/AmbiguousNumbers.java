package io.swarm4j.text.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects ambiguous counts and sizes such as {@code 1.000}, which means one thousand in many
 * locales.
 */
public final class AmbiguousNumbers {
  /**
   * Matches a number whose dot could be a thousands separator. Gigabytes are excluded, because
   * fractions of a gigabyte are common and thousands of gigabytes are not.
   */
  private static final Pattern GROUPED =
      Pattern.compile("(?i)([1-9][0-9]{0,2})\\.([0-9]{3})( ?[km]?i?b?)");

  private AmbiguousNumbers() {}

  /**
   * Returns the count or size that the text denotes if its dot is a thousands separator, such as
   * {@code 1000m} for {@code 1.000m}. Returns an empty optional if the text is not ambiguous.
   */
  public static Optional<String> otherReading(String text) {
    Matcher parts = GROUPED.matcher(text);
    return parts.matches()
        ? Optional.of(parts.group(1) + parts.group(2) + parts.group(3))
        : Optional.empty();
  }
}
