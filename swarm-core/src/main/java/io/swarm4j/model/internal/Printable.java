package io.swarm4j.model.internal;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Text of tasks and users for a terminal, which would obey the control characters in it. */
public final class Printable {

  private static final Pattern LINE_END = Pattern.compile("\r?\n");

  private Printable() {}

  /** One line, with each control character as its code, such as {@code \\u001b}. */
  public static String line(String text) {
    return escaped(text, false);
  }

  private static String escaped(String text, boolean keepTabs) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (isObeyed(each) && !(keepTabs && each == '\t')) {
        shown.append("\\u").append(HexFormat.of().toHexDigits(each));
      } else {
        shown.append(each);
      }
    }
    return shown.toString();
  }

  /** The same for several lines: line ends and tabs stay. */
  public static String lines(String text) {
    return LINE_END
        .splitAsStream(text)
        .map(each -> escaped(each, true))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  /** Control characters, and those that change the direction of what follows. */
  private static boolean isObeyed(int each) {
    return Character.isISOControl(each) || Character.getType(each) == Character.FORMAT;
  }
}
