package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains errors that come from characters which look like a space, but which YAML reads as text.
 * Text that is copied from a web page often has such no-break spaces.
 */
final class UnusualSpaces {
  private static final String SPACE = "([\\p{Zs}&&[^ ]])";

  /** Matches such a character in the indentation, after a list's dash, or beside a key's colon. */
  private static final Pattern IN_STRUCTURE =
      Pattern.compile(" *+(?:- *+)?(?:[\\w.\"'/<-]++(?:: *+)?)?" + SPACE);

  private UnusualSpaces() {}

  /**
   * Returns the end of an error message about a key or value, or an empty string if its spaces are
   * ordinary.
   */
  static String hint(String text) {
    Matcher found = IN_STRUCTURE.matcher(text);
    return found.lookingAt() ? "; " + advice(found) : "";
  }

  /**
   * Returns the error for the first such character that contributes to a syntax error. The parser
   * notices the damage only in a later line.
   *
   * @param firstError returns the line of the first syntax error of a text, or the largest integer
   *     if it has none
   */
  static Optional<ComposeFault> find(String file, String text, ToIntFunction<String> firstError) {
    String repaired = text.replaceAll(SPACE, " ");
    if (repaired.equals(text)) {
      return Optional.empty();
    }
    List<String> lines = text.lines().toList();
    int failed = firstError.applyAsInt(text);
    if (firstError.applyAsInt(repaired) <= failed) {
      return Optional.empty();
    }
    for (int i = 0; i < Math.min(failed, lines.size()); i++) {
      Matcher found = IN_STRUCTURE.matcher(lines.get(i));
      if (found.lookingAt()) {
        return Optional.of(
            new ComposeFault(
                new Mark(file, i + 1, found.end()),
                Code.INVALID,
                "",
                "",
                "malformed YAML: " + advice(found)));
      }
    }
    return Optional.empty();
  }

  private static String advice(Matcher found) {
    int character = found.group(1).charAt(0);
    return String.format(
        Locale.ROOT,
        "YAML reads the %s (U+%04X) in this line as text; replace each such character with an ordinary space",
        Character.getName(character).toLowerCase(Locale.ROOT),
        character);
  }
}
