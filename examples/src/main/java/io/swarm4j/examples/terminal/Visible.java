package io.swarm4j.examples.terminal;

import java.util.Locale;

/**
 * Escapes user-supplied text for printing to a terminal, which would otherwise interpret the
 * control characters in it.
 */
public final class Visible {
  private Visible() {}

  /**
   * Returns the text with each control or format character replaced by its Unicode escape sequence.
   */
  public static String text(String text) {
    if (text.chars().noneMatch(Visible::needsEscape)) {
      return text;
    }
    StringBuilder shown = new StringBuilder();
    text.chars()
        .forEach(each -> {
          if (needsEscape(each)) {
            shown.append(String.format(Locale.ROOT, "\\u%04x", each));
          } else {
            shown.append((char) each);
          }
        });
    return shown.toString();
  }

  /**
   * Returns whether a character is a control character or a format character, such as one that
   * changes the text direction.
   */
  private static boolean needsEscape(int each) {
    return Character.isISOControl(each) || Character.getType(each) == Character.FORMAT;
  }
}
