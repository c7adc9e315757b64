package io.swarm4j.model.internal;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Escapes text from tasks and users before it is printed, so that a terminal does not interpret the
 * control characters in it.
 */
public final class Printable {

  private static final Pattern LINE_END = Pattern.compile("\r?\n");

  private Printable() {}

  /**
   * Returns the text as a single line, with each control character replaced by its Unicode escape,
   * such as {@code \\u001b}.
   */
  public static String line(String text) {
    return escaped(text, false);
  }

  /**
   * Escapes all control characters except for tabs and line feeds, with which the swarm arranges a
   * message.
   */
  public static String withLineBreaks(String text) {
    return Stream.of(LINE_END.split(text, -1))
        .map(each -> escaped(each, true))
        .collect(Collectors.joining("\n"));
  }

  private static String escaped(String text, boolean keepTabs) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (isControlOrFormat(each) && !(keepTabs && each == '\t')) {
        shown.append("\\u").append(HexFormat.of().toHexDigits(each));
      } else {
        shown.append(each);
      }
    }
    return shown.toString();
  }

  /**
   * Returns the text with control characters replaced by their Unicode escapes, but keeps line
   * breaks and tabs.
   */
  public static String lines(String text) {
    return LINE_END
        .splitAsStream(text)
        .map(each -> escaped(each, true))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  /**
   * Returns whether the character is a control character or a format character, such as one that
   * changes the text direction.
   */
  private static boolean isControlOrFormat(int each) {
    return Character.isISOControl(each)
        || Character.getType(each) == Character.FORMAT
        || Character.getType(each) == Character.LINE_SEPARATOR
        || Character.getType(each) == Character.PARAGRAPH_SEPARATOR;
  }
}
