package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads settings from the labels that share a prefix, such as {@code swarm4j.moves.}. Settings are
 * expressed as labels because the Java API, compose files and the docker CLI can all set labels.
 *
 * <p>The read methods record invalid values and return the default instead. Call {@link #end} last
 * to report all faults together. This class is not thread-safe.
 *
 * @since 0.2.0
 */
public final class LabelReader {
  private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h)");

  private final String prefix;
  private final Map<String, String> labels;
  private final Check check;
  private final Set<String> known = new TreeSet<>();

  /**
   * Creates a reader for the labels that start with the given prefix.
   *
   * @param type the name of the type that has the labels, such as {@code ServiceSpec}, for use in
   *     fault paths
   * @param prefix the common prefix of the label keys, including its final dot
   * @param labels all labels of the object
   */
  public LabelReader(String type, String prefix, Map<String, String> labels) {
    this.check = Check.of(type);
    this.prefix = prefix;
    this.labels = labels;
  }

  /**
   * {@return whether the key of any label starts with the given prefix}
   *
   * @param prefix the prefix to search for
   * @param labels the labels to search
   */
  public static boolean isAny(String prefix, Map<String, String> labels) {
    for (String label : labels.keySet()) {
      if (label.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads a label with a custom parser, and records a fault if its value is invalid.
   *
   * @param <T> the type of the setting
   * @param name the key of the label without the prefix
   * @param otherwise the default value
   * @param accepted a description of the valid values, for the error message
   * @param parse the parser, which throws {@link IllegalArgumentException} for an invalid value
   * @return the parsed value, or the default if the label is absent or invalid
   */
  public <T> T read(String name, T otherwise, String accepted, Function<String, T> parse) {
    known.add(prefix + name);
    String text = labels.get(prefix + name);
    if (text == null) {
      return otherwise;
    }
    try {
      return parse.apply(text.strip());
    } catch (IllegalArgumentException _) {
      check.that(false, "labels." + prefix + name, text, accepted);
      return otherwise;
    }
  }

  /**
   * Reads a label whose value is an enum constant, written in lower case with hyphens, such as
   * {@code at-once}.
   *
   * @param <E> the type of the enum
   * @param name the key of the label without the prefix
   * @param type the class of the enum
   * @param otherwise the default value
   * @return the constant, or the default if the label is absent or invalid
   */
  public <E extends Enum<E>> E choice(String name, Class<E> type, E otherwise) {
    StringBuilder accepted = new StringBuilder();
    for (E constant : type.getEnumConstants()) {
      accepted.append(accepted.isEmpty() ? "" : ", ").append(text(constant));
    }
    return read(
        name,
        otherwise,
        "one of " + accepted,
        text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_')));
  }

  /**
   * {@return the label value for an enum constant, such as {@code at-once} for {@code AT_ONCE}}
   *
   * @param constant the constant to format
   */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Reads a label whose value is {@code true} or {@code false}.
   *
   * @param name the key of the label without the prefix
   * @return the value, or false if the label is absent or invalid
   */
  public boolean flag(String name) {
    return read(
        name,
        false,
        "true or false",
        text -> {
          if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(text);
          }
          return text.equals("true");
        });
  }

  /**
   * Reads a label whose value is a non-negative integer.
   *
   * @param name the key of the label without the prefix
   * @return the value, or 0 if the label is absent or invalid
   */
  public int number(String name) {
    return read(
        name,
        0,
        "a whole number, 0 or more",
        text -> {
          int number = Integer.parseInt(text);
          if (number < 0) {
            throw new IllegalArgumentException(text);
          }
          return number;
        });
  }

  /**
   * Reads a label whose value is a duration such as {@code 500ms}, {@code 30s}, {@code 15m} or
   * {@code 2h}.
   *
   * @param name the key of the label without the prefix
   * @param otherwise the default value
   * @return the duration, or the default if the label is absent or invalid
   */
  public Duration time(String name, Duration otherwise) {
    return read(
        name,
        otherwise,
        "a duration such as 500ms, 30s, 15m or 2h",
        text -> {
          Matcher matcher = TIME.matcher(text);
          if (!matcher.matches()) {
            throw new IllegalArgumentException(text);
          }
          long value = Long.parseLong(matcher.group(1));
          return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(value);
            case "s" -> Duration.ofSeconds(value);
            case "m" -> Duration.ofMinutes(value);
            default -> Duration.ofHours(value);
          };
        });
  }

  /**
   * Finishes reading and reports all faults. A label that has the prefix but was never read counts
   * as unknown.
   *
   * @throws InvalidSpecException if a label with the prefix is unknown or has an invalid value
   */
  public void end() {
    for (String label : labels.keySet()) {
      if (label.startsWith(prefix) && !known.contains(label)) {
        check.that(
            false,
            "labels." + label,
            labels.get(label),
            "one of " + known + " instead of the unknown label " + label + suggestion(label));
      }
    }
    check.orThrow();
  }

  private String suggestion(String label) {
    return NameSuggestions.setting(
            label.substring(prefix.length()),
            known.stream().map(each -> each.substring(prefix.length())).toList())
        .map(name -> "; did you mean " + prefix + name + "?")
        .orElse("");
  }
}
