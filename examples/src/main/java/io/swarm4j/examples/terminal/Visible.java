package io.swarm4j.examples.terminal;

import java.util.Locale;

/** Text of users for a terminal, which would obey control characters in it. */
public final class Visible {
  private Visible() {}

  /** The same text with each control character as its code, such as {@code \\u001b}. */
  public static String text(String text) {
    if (text.chars().noneMatch(Visible::isObeyed)) {
      return text;
    }
    StringBuilder shown = new StringBuilder();
    text.chars()
        .forEach(
            each -> {
              if (isObeyed(each)) {
                shown.append(String.format(Locale.ROOT, "\\u%04x", each));
              } else {
                shown.append((char) each);
              }
            });
    return shown.toString();
  }

  /** Control characters, and those that turn the direction of what follows. */
  private static boolean isObeyed(int each) {
    return Character.isISOControl(each) || Character.getType(each) == Character.FORMAT;
  }
}
