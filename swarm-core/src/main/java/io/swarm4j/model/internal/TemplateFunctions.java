package io.swarm4j.model.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.internal.TemplateTree.Group;
import io.swarm4j.model.internal.TemplateTree.Mistake;
import java.net.URLEncoder;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements the template functions whose result depends only on their arguments, such as {@code
 * eq} and {@code printf}. They follow the functions of Go templates.
 */
public final class TemplateFunctions {
  /**
   * The names of the template functions that look up a value through {@link Template.Values#call}.
   */
  public static final List<String> LOOK_UPS = List.of("secret", "config", "env");

  static final List<String> NAMES =
      List.of(
          "secret config env index join and or not eq ne lt le gt ge len slice print printf println urlquery"
              .split(" "));

  private static final Pattern VERB = Pattern.compile("%([-0]*)(\\d{0,4})(?:\\.(\\d{1,4}))?(.?)");
  private static final String WIDEST_VERB = "%9999q";

  private TemplateFunctions() {}

  /**
   * Applies the named template function to the arguments.
   *
   * @throws Mistake if the arguments have the wrong number or type. The message does not quote
   *     their values
   */
  public static Object apply(String name, List<Object> arguments) {
    return switch (name) {
      case "not" -> !isTrue(count(name, arguments, 1, 1).getFirst());
      case "eq" ->
          count(name, arguments, 2, Integer.MAX_VALUE).stream()
              .skip(1)
              .anyMatch(other -> compare(arguments.getFirst(), other) == 0);
      case "ne" -> compare(name, arguments) != 0;
      case "lt" -> compare(name, arguments) < 0;
      case "le" -> compare(name, arguments) <= 0;
      case "gt" -> compare(name, arguments) > 0;
      case "ge" -> compare(name, arguments) >= 0;
      case "len" -> length(count(name, arguments, 1, 1).getFirst());
      case "index" -> index(count(name, arguments, 2, 2));
      case "slice" -> slice(count(name, arguments, 1, 3));
      case "join" ->
          count(name, arguments, 1, Integer.MAX_VALUE).stream()
              .skip(1)
              .map(TemplateFunctions::string)
              .collect(Collectors.joining(string(arguments.getFirst())));
      case "print" -> print(arguments);
      case "println" ->
          arguments.stream()
              .map(TemplateFunctions::text)
              .collect(Collectors.joining(" ", "", "\n"));
      case "printf" -> printf(count(name, arguments, 1, Integer.MAX_VALUE).iterator());
      case "urlquery" ->
          URLEncoder.encode(print(arguments), UTF_8).replace("*", "%2A").replace("%7E", "~");
      default -> throw new IllegalArgumentException(name);
    };
  }

  public static <T> List<T> count(String name, List<T> arguments, int least, int most) {
    if (arguments.size() < least || arguments.size() > most) {
      boolean few = arguments.size() < least;
      throw new Mistake(
          (few ? "at least " + least : "at most " + most)
              + " argument(s) for the function "
              + name);
    }
    return arguments;
  }

  public static boolean isTrue(Object value) {
    return !List.of(false, 0L, "", Map.of()).contains(value);
  }

  /** Formats a value as it appears in the output of a template. */
  public static String text(Object value) {
    if (value instanceof Group) {
      throw Mistake.unknown();
    }
    return value instanceof Map<?, ?> labels
        ? labels.entrySet().stream()
            .map(each -> each.getKey() + ":" + each.getValue())
            .collect(Collectors.joining(" ", "map[", "]"))
        : value.toString();
  }

  public static String string(Object value) {
    if (value instanceof String text) {
      return text;
    }
    throw new Mistake("a string as the argument");
  }

  private static int compare(String name, List<Object> arguments) {
    return compare(count(name, arguments, 2, 2).getFirst(), arguments.get(1));
  }

  private static int compare(Object left, Object right) {
    if (left instanceof String one && right instanceof String other) {
      return one.compareTo(other);
    } else if (left instanceof Long one && right instanceof Long other) {
      return one.compareTo(other);
    } else if (left instanceof Boolean one && right instanceof Boolean other) {
      return one.compareTo(other);
    }
    throw new Mistake(
        "two values of the same type in a comparison; .Task.Slot is a string, such as \"1\"");
  }

  private static long length(Object value) {
    return value instanceof Map<?, ?> labels ? labels.size() : string(value).getBytes(UTF_8).length;
  }

  private static Object index(List<Object> arguments) {
    if (arguments.get(0) instanceof Map<?, ?> labels) {
      return Objects.toString(labels.get(string(arguments.get(1))), "");
    }
    throw new Mistake(".Service.Labels as the first argument of index");
  }

  private static String slice(List<Object> arguments) {
    byte[] whole = string(arguments.get(0)).getBytes(UTF_8);
    Object from = arguments.size() > 1 ? arguments.get(1) : (Object) 0L;
    Object to = arguments.size() > 2 ? arguments.get(2) : (Object) (long) whole.length;
    if (from instanceof Long begin
        && to instanceof Long end
        && 0 <= begin
        && begin <= end
        && end <= whole.length) {
      return new String(whole, begin.intValue(), (int) (end - begin), UTF_8);
    }
    throw new Mistake("positions within the string that is sliced");
  }

  /**
   * Concatenates the arguments like Go's {@code print}, which inserts a space between two adjacent
   * values if neither is a string.
   */
  private static String print(List<Object> arguments) {
    StringBuilder out = new StringBuilder();
    Object before = "";
    for (Object each : arguments) {
      out.append(before instanceof String || each instanceof String ? "" : " ").append(text(each));
      before = each;
    }
    return out.toString();
  }

  @SuppressWarnings("OrphanedFormatString") // The message shows a format verb as an example.
  private static String printf(Iterator<Object> arguments) {
    String out =
        VERB.matcher(string(arguments.next()))
            .replaceAll(verb -> Matcher.quoteReplacement(format(verb, arguments)));
    if (arguments.hasNext()) {
      throw new Mistake("a format verb such as %s for each argument of printf");
    }
    return out;
  }

  /**
   * Returns an upper bound for the number of bytes that a call to {@code printf} produces.
   *
   * @param format the format string, or null if it is not known
   * @param sizes the maximum size in bytes of the format string, followed by that of each argument
   */
  public static long longestPrintf(@Nullable String format, List<Long> sizes) {
    String verbs = format == null ? WIDEST_VERB.repeat(sizes.size()) : format;
    Iterator<Long> arguments = sizes.iterator();
    long size = arguments.next();
    for (Matcher verb = VERB.matcher(verbs); arguments.hasNext() && verb.find(); ) {
      if (!verb.group(4).equals("%")) {
        long value = arguments.next();
        size +=
            Integer.parseInt("0" + verb.group(2))
                + (verb.group(4).equals("q") ? 2 * value + 2 : value);
      }
    }
    return size;
  }

  private static String format(MatchResult verb, Iterator<Object> arguments) {
    if (verb.group(4).equals("%")) {
      return "%";
    } else if (!arguments.hasNext()) {
      throw new Mistake("an argument for each format verb of printf");
    }
    Object value = arguments.next();
    String text = text(value);
    if (verb.group(3) != null && value instanceof String) {
      text = text.substring(0, Math.min(text.length(), Integer.parseInt(verb.group(3))));
    }
    String fitting = value instanceof String ? "[vsq]" : value instanceof Long ? "[vd]" : "[vt]";
    if (!verb.group(4).matches(fitting)) {
      throw new Mistake("%v, or %s or %q for a string such as .Task.Slot, or %d for a number");
    } else if (verb.group(4).equals("q")) {
      text =
          '"'
              + text.replace("\\", "\\\\")
                  .replace("\"", "\\\"")
                  .replace("\n", "\\n")
                  .replace("\r", "\\r")
                  .replace("\t", "\\t")
              + '"';
    }
    int missing = Math.max(0, Integer.parseInt("0" + verb.group(2)) - text.length());
    return verb.group(1).contains("-")
        ? text + " ".repeat(missing)
        : (verb.group(1).isEmpty() ? " " : "0").repeat(missing) + text;
  }
}
