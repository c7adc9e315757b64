package io.swarm4j.model;

import io.swarm4j.model.internal.Nearest;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the settings that labels with a common prefix carry, and collects all faults: labels can be
 * set through the API, compose files and the docker CLI.
 */
@Internal
public final class LabelReader {
  private static final Pattern TIME = Pattern.compile("(\\d{1,9})(ms|s|m|h)");

  private final String prefix;
  private final Map<String, String> labels;
  private final Check check;
  private final Set<String> known = new TreeSet<>();

  /**
   * A reader of the labels that begin with {@code prefix}.
   *
   * @param type what has the labels, such as {@code ServiceSpec}
   */
  public LabelReader(String type, String prefix, Map<String, String> labels) {
    this.check = Check.of(type);
    this.prefix = prefix;
    this.labels = labels;
  }

  /** Whether there is any label with a prefix. */
  public static boolean isAny(String prefix, Map<String, String> labels) {
    for (String label : labels.keySet()) {
      if (label.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /**
   * The value of a label.
   *
   * @param accepted what the label may say, for its error
   * @param parse throws an {@link IllegalArgumentException} for anything else
   */
  public <T> T read(String name, T otherwise, String accepted, Function<String, T> parse) {
    known.add(prefix + name);
    String text = labels.get(prefix + name);
    if (text == null) {
      return otherwise;
    }
    try {
      return parse.apply(text.strip());
    } catch (IllegalArgumentException e) {
      check.that(false, "labels." + prefix + name, text, accepted);
      return otherwise;
    }
  }

  /** One of the constants of an enum, written in lower case and with hyphens. */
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

  /** The constant of an enum as a label has it. */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** {@code true} or {@code false}, which is the default. */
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

  /** A number from 0, which is the default. */
  public int number(String name) {
    return read(
        name,
        0,
        "a number from 0",
        text -> {
          int number = Integer.parseInt(text);
          if (number < 0) {
            throw new IllegalArgumentException(text);
          }
          return number;
        });
  }

  /** A time such as {@code 500ms}, {@code 30s}, {@code 15m} or {@code 2h}. */
  public Duration time(String name, Duration otherwise) {
    return read(
        name,
        otherwise,
        "a time such as 500ms, 30s, 15m or 2h",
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
   * Ends the reading.
   *
   * @throws InvalidSpecException with every label that has the prefix and was not asked for, or has
   *     a value that it cannot have
   */
  public void end() {
    for (String label : labels.keySet()) {
      if (label.startsWith(prefix) && !known.contains(label)) {
        check.that(
            false,
            "labels." + label,
            labels.get(label),
            "one of " + known + " in place of " + label + meant(label));
      }
    }
    check.orThrow();
  }

  private String meant(String label) {
    return Nearest.setting(
            label.substring(prefix.length()),
            known.stream().map(each -> each.substring(prefix.length())).toList())
        .map(name -> "; did you mean " + prefix + name + "?")
        .orElse("");
  }
}
