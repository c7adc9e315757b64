package io.swarm4j.compose;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes variables in a text. The supported forms are {@code $VAR}, {@code ${VAR}}, the
 * modifiers {@code :-}, {@code -}, {@code :?}, {@code ?}, {@code :+} and {@code +}, and {@code $$}
 * for a literal dollar sign.
 *
 * <p>Default values often contain password hashes, which have dollar signs. Inside a default value,
 * a dollar sign therefore starts a variable only if it is followed by a brace or by the name of a
 * variable that is set.
 */
final class Interpolation {
  private static final Pattern NAME = Pattern.compile("[_a-zA-Z][_a-zA-Z0-9]*");
  private static final Pattern USE = Pattern.compile("\\$\\{?(" + NAME + ")");
  private static final int DEEPEST = 16;

  /** Thrown when variables expand to more than {@link Limits#PRODUCED} characters. */
  static final class LimitException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    LimitException() {
      super(
          "variables expand to more than "
              + Limits.PRODUCED
              + " characters; use fewer or shorter ones");
    }
  }

  private final Function<String, @Nullable String> variables;
  private final Consumer<String> unset;
  private final Runnable lone;
  private final String text;
  private final boolean bareDollars;
  private int at;
  private long produced;

  private Interpolation(
      Function<String, @Nullable String> variables,
      Consumer<String> unset,
      Runnable lone,
      String text,
      boolean bareDollars) {
    this.variables = variables;
    this.unset = unset;
    this.lone = lone;
    this.text = text;
    this.bareDollars = bareDollars;
  }

  /**
   * Returns the text with its variables substituted.
   *
   * @param unset receives the name of each variable that is replaced by an empty string because it
   *     is not set
   * @param lone runs for each dollar sign that cannot start a variable, as in {@code ^/a$}; the
   *     dollar sign is kept unless this callback throws
   * @throws IllegalArgumentException if a variable reference is malformed or a required variable is
   *     not set
   */
  static String apply(
      String text, Map<String, String> variables, Consumer<String> unset, Runnable lone) {
    return text.indexOf('$') < 0
        ? text
        : new Interpolation(variables::get, unset, lone, text, false).run(true, false, 0);
  }

  /**
   * Returns the text with its variables substituted, but keeps {@code $NAME} unchanged if that
   * variable is not set. A dollar sign that cannot start a variable is kept, too.
   *
   * @param unset receives the name of each referenced variable that is not set
   */
  static String applyLoosely(
      String text, Function<String, @Nullable String> variables, Consumer<String> unset) {
    return new Interpolation(variables, unset, () -> {}, text, true).run(true, false, 0);
  }

  /** Returns the names of all variables that the text may refer to. */
  static Stream<String> names(String text) {
    return USE.matcher(text).results().map(use -> use.group(1));
  }

  /**
   * Expands the text up to its end or, if {@code inBraces} is set, up to the closing brace.
   *
   * @param wanted false if the result is discarded, as for an unused default value; unset variables
   *     are then not reported
   */
  private String run(boolean wanted, boolean inBraces, int depth) {
    if (depth > DEEPEST) {
      throw new IllegalArgumentException("variables are nested deeper than " + DEEPEST + " levels");
    }
    StringBuilder out = new StringBuilder();
    while (at < text.length()) {
      char c = text.charAt(at);
      if (inBraces && c == '}') {
        return out.toString();
      }
      at++;
      String part = c == '$' ? variable(wanted, inBraces, depth) : String.valueOf(c);
      produced += part.length();
      if (produced > Limits.PRODUCED) {
        throw new LimitException();
      }
      out.append(part);
    }
    if (inBraces) {
      throw malformed();
    }
    return out.toString();
  }

  private String variable(boolean wanted, boolean inBraces, int depth) {
    if (text.startsWith("$", at)) {
      at++;
      return "$";
    }
    boolean braces = text.startsWith("{", at);
    if (braces) {
      at++;
    } else if (inBraces || bareDollars) {
      return bare(wanted && !inBraces);
    } else if (!NAME.matcher(text).region(at, text.length()).lookingAt()) {
      lone.run();
      return "$";
    }
    String name = name();
    if (!braces) {
      return wanted ? valueOf(name) : "";
    }
    boolean emptyCounts = text.startsWith(":", at);
    if (emptyCounts) {
      at++;
    }
    String operator = at < text.length() ? text.substring(at, at + 1) : "";
    @Nullable String value = variables.apply(name);
    boolean present = value != null && !(emptyCounts && value.isEmpty());
    String result;
    switch (operator) {
      case "-" -> {
        String fallback = readOperand(wanted && !present, depth);
        result = present ? String.valueOf(value) : fallback;
      }
      case "+" -> {
        String replacement = readOperand(wanted && present, depth);
        result = present ? replacement : "";
      }
      case "?" -> {
        String message = readOperand(wanted && !present, depth);
        if (wanted && !present) {
          throw new IllegalArgumentException(
              "variable "
                  + name
                  + " is required"
                  + (message.isBlank() ? "; set it" : ": " + message));
        }
        result = String.valueOf(value);
      }
      case "}" -> {
        if (emptyCounts) {
          throw malformed();
        }
        result = wanted ? valueOf(name) : "";
      }
      default -> throw malformed();
    }
    at++; // Skip the closing brace.
    return result;
  }

  /**
   * Expands a variable reference without braces, such as {@code $NAME}. If the variable is not set,
   * this method returns only the dollar sign and leaves the name to be read as plain text.
   *
   * @param told whether to report a variable that is not set
   */
  private String bare(boolean told) {
    Matcher name = NAME.matcher(text).region(at, text.length());
    if (!name.lookingAt()) {
      return "$";
    }
    String value = variables.apply(name.group());
    if (value == null) {
      if (told) {
        unset.accept(name.group());
      }
      return "$";
    }
    at = name.end();
    return value;
  }

  private String readOperand(boolean wanted, int depth) {
    at++;
    return run(wanted, true, depth + 1);
  }

  private String name() {
    Matcher name = NAME.matcher(text).region(at, text.length());
    if (!name.lookingAt()) {
      throw malformed();
    }
    at = name.end();
    return name.group();
  }

  private String valueOf(String name) {
    String value = variables.apply(name);
    if (value == null) {
      unset.accept(name);
      return "";
    }
    return value;
  }

  static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "malformed variable; write $NAME or ${NAME}, and $$ for a dollar sign");
  }
}
