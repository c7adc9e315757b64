package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.text.internal.AmbiguousNumbers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A YAML node of a compose file together with its position and its key path, such as {@code
 * services.web.ports[1]}. The methods convert the node to strings, numbers, lists and mappings, and
 * substitute variables while doing so.
 *
 * <p>A conversion that fails does not throw. It records an error in the {@link ReadContext} and
 * returns null or an empty collection, so that one pass finds all errors of a file. In return,
 * callers must handle null results. A value is used only on the thread that reads the file.
 */
record Value(ReadContext reading, Yaml node, Mark mark, String path) {
  private static final Pattern WHOLE_NUMBER = Pattern.compile("([+-]?[0-9]{1,18})(?:\\.0*)?");

  Value(ReadContext reading, Yaml node, String path) {
    this(reading, node, node.mark(), path);
  }

  /**
   * An entry of a mapping or of a list of {@code NAME=value} strings.
   *
   * @param text the entry's value, or null if it has only a name
   */
  record Pair(String name, @Nullable String text, Value at) {}

  boolean isNull() {
    return node instanceof Yaml.Scalar scalar && scalar.isNull();
  }

  boolean isScalar() {
    return node instanceof Yaml.Scalar && !isNull();
  }

  boolean isMapping() {
    return node instanceof Yaml.Mapping;
  }

  /** Records an error at this value's position. */
  void fault(Code code, String value, String message) {
    reading.fault(report(code, value, message));
  }

  /** Reports that this value is ignored, as it is by Docker. This is an error in strict mode. */
  void drop(Code code, String value, String message) {
    reading.drop(report(code, value, message));
  }

  /** Reports a value that Docker refuses. This is an error, unless dropping was asked for. */
  void reject(Code code, String value, String message) {
    reading.reject(report(code, value, message));
  }

  /** Reports a value that {@code docker stack deploy} ignores, and that Compose refuses. */
  void rejectInProject(Code code, String value, String message) {
    if (reading.isProject()) {
      reject(code, value, message);
    } else {
      drop(code, value, message);
    }
  }

  /** Records that the effect of this value depends on the swarm. */
  void needs(Project.Need need, String message) {
    reading.needs(need, report(Code.UNSUPPORTED, "", message));
  }

  private ComposeFault report(Code code, String value, String message) {
    return new ComposeFault(mark, code, path, value, message);
  }

  /** Returns whether this value has no effect because it is null, false or empty. */
  boolean isUnset() {
    return isScalar()
        ? reading.interpolateQuietly(node).matches("|(?i)false")
        : Tree.entries(node).isEmpty() && (isMapping() || Tree.items(node).isEmpty());
  }

  /** Builds a spec from this value, or returns null after recording its errors. */
  <T> @Nullable T build(Supplier<T> supplier) {
    return Origins.at(this).build(supplier);
  }

  /** Builds a spec from this value's text, or returns null after recording an error. */
  <T> @Nullable T build(Function<String, T> parser) {
    String text = text();
    return text == null ? null : build(() -> parser.apply(text));
  }

  /** Converts a path that this value contains to an absolute one. */
  Path resolve(String text) {
    return reading.resolve(node.mark(), text);
  }

  /** Records a warning at this value's position. */
  void warn(String message) {
    reading.warn(mark, path, message);
  }

  /**
   * Returns this scalar's text with its variables substituted, regardless of whether it was quoted.
   * If this is not a scalar or the substitution fails, records an error and returns null.
   */
  @Nullable String text() {
    if (isScalar()) {
      return reading.interpolate(this, ((Yaml.Scalar) node).text());
    }
    expected("a single value");
    return null;
  }

  @Nullable Long integer() {
    return parse(text -> {
      Matcher number = WHOLE_NUMBER.matcher(text);
      if (!number.matches()) {
        throw new IllegalArgumentException("is not a whole number; write one such as 3");
      }
      warnIfAmbiguous(text);
      return Long.parseLong(number.group(1));
    });
  }

  /**
   * Returns this scalar's {@linkplain #text text}, or null if it is empty, for example because a
   * variable is not set.
   */
  @Nullable String textIfAny() {
    String text = text();
    return text == null || text.isEmpty() ? null : text;
  }

  /** Reads an integer that is not negative. Returns null after recording an error. */
  @Nullable Integer count() {
    return within(0, Integer.MAX_VALUE);
  }

  /**
   * Reads an integer from {@code least} to {@code most}, inclusive. Returns null after recording an
   * error.
   */
  @Nullable Integer within(int least, int most) {
    return parse(text -> {
      Matcher whole = WHOLE_NUMBER.matcher(text);
      long number = whole.matches() ? Long.parseLong(whole.group(1)) : Long.MIN_VALUE;
      if (number < least || number > most) {
        throw new IllegalArgumentException("is not a whole number from " + least + " to " + most);
      }
      warnIfAmbiguous(text);
      return (int) number;
    });
  }

  /**
   * Reads a size such as {@code 50M} and returns it in bytes. Returns null after recording an
   * error.
   */
  @Nullable Long bytes() {
    return parse(this::bytes);
  }

  /**
   * Parses a size such as {@code 50M}, and returns it in bytes. Warns if the number is ambiguous.
   * For example, the dot in {@code 1.000m} could be meant as a thousands separator.
   *
   * @param text the size as it appears in this value of the compose file
   * @throws IllegalArgumentException if the text is not a size
   */
  long bytes(String text) {
    long bytes = Quantities.bytes(text);
    warnIfAmbiguous(text);
    return bytes;
  }

  private void warnIfAmbiguous(String text) {
    AmbiguousNumbers.otherReading(text)
        .ifPresent(other ->
            reading.warn(
                mark,
                path,
                "'"
                    + text
                    + "' is ambiguous: its dot is read as a decimal point; for thousands write "
                    + other));
  }

  @Nullable Boolean bool() {
    return parse(text ->
        switch (text) {
          case "true", "True", "TRUE" -> true;
          case "false", "False", "FALSE" -> false;
          default -> throw new IllegalArgumentException("is not a boolean; write true or false");
        });
  }

  @Nullable Duration duration() {
    return parse(Quantities::duration);
  }

  /**
   * Looks up this value in {@code words} as {@link #oneOf} does, but returns null without an error
   * if the text is empty, for example because a variable is not set.
   */
  <T> @Nullable T oneOfIfAny(Map<String, T> words) {
    return textIfAny() == null ? null : oneOf(words);
  }

  /**
   * Returns the constants of an enum by their words in a compose file, such as {@code run-once}.
   */
  static <E extends Enum<E>> Map<String, E> words(Class<E> type) {
    return Stream.of(type.getEnumConstants())
        .collect(
            Collectors.toMap(
                each -> each.name().toLowerCase(Locale.ROOT).replace('_', '-'), each -> each));
  }

  /** Returns a table for {@link #oneOf} in which each word stands for itself. */
  static Map<String, String> words(String... words) {
    return Stream.of(words).collect(Collectors.toMap(word -> word, word -> word));
  }

  /**
   * Looks up this value's text in {@code words}, ignoring case, and returns the mapped value. If
   * the text is not one of the keys, records an error and returns null.
   */
  <T> @Nullable T oneOf(Map<String, T> words) {
    return parse(text -> {
      T found = words.getOrDefault(text, words.get(text.toLowerCase(Locale.ROOT)));
      if (found == null) {
        Set<String> known = new TreeSet<>(words.keySet());
        throw new IllegalArgumentException(
            "is not known; "
                + NameSuggestions.of(text, known)
                    .map(word -> "did you mean '" + word + "'?")
                    .orElse("write one of " + String.join(", ", known)));
      }
      return found;
    });
  }

  /**
   * Converts this value's text with {@code parser}. If the parser throws an {@link
   * IllegalArgumentException}, records an error that consists of the quoted text and the
   * exception's message, and returns null.
   */
  <T> @Nullable T parse(Function<String, T> parser) {
    return parse(parser, this::fault);
  }

  /**
   * Converts this value's text with {@code parser}. Use this method for a setting that a task can
   * run without. If the parser rejects the text, this method returns null and calls {@link
   * #rejectInProject}.
   */
  <T> @Nullable T parseOrDrop(Function<String, T> parser) {
    return parse(parser, this::rejectInProject);
  }

  <T> @Nullable T parse(Function<String, T> parser, Report report) {
    String text = text();
    if (text == null) {
      return null;
    }
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException refused) {
      report.tell(
          Code.INVALID,
          text,
          "'" + shorten(text) + "'" + writtenAsSuffix(text) + " " + refused.getMessage());
      return null;
    }
  }

  /** Reports a value that a parser has rejected, either as an error or as a dropped setting. */
  interface Report {
    void tell(Code code, String value, String message);
  }

  /**
   * Returns a suffix for an error message that shows how this value was written in the compose
   * file, such as {@code (written as '$PORT')}. Returns an empty string if variable substitution
   * did not change the value.
   *
   * @param text the value after variable substitution
   */
  String writtenAsSuffix(String text) {
    return node instanceof Yaml.Scalar scalar
            && scalar.text().indexOf('$') >= 0
            && !scalar.text().equals(text)
        ? " (written as '" + shorten(scalar.text()) + "')"
        : "";
  }

  /**
   * Returns the elements of this list. If this is not a list, records an error and returns an empty
   * list.
   */
  List<Value> list() {
    if (!(node instanceof Yaml.Sequence sequence)) {
      expected("a list");
      return List.of();
    }
    reading.countGenerated(this, sequence.items().size() * Limits.PER_OBJECT);
    List<Value> items = new ArrayList<>();
    for (int i = 0; i < sequence.items().size(); i++) {
      items.add(new Value(reading, sequence.items().get(i), path + "[" + i + "]"));
    }
    return items;
  }

  /** Returns the elements of this list, or a list of just this value if it is a scalar. */
  List<Value> listOrOne() {
    return isScalar() ? List.of(this) : list();
  }

  /**
   * Returns the texts of this list's elements. An element that is not a valid scalar is recorded as
   * an error and omitted.
   */
  List<String> texts() {
    return validTexts(list());
  }

  /**
   * Returns the texts of this list's elements, or a list of just this value's text if it is a
   * scalar.
   */
  List<String> textsOrOne() {
    return validTexts(listOrOne());
  }

  private static List<String> validTexts(List<Value> values) {
    List<String> texts = new ArrayList<>();
    for (Value value : values) {
      String text = value.text();
      if (text != null) {
        texts.add(text);
      }
    }
    return texts;
  }

  /**
   * Returns the entries of this mapping in the order of the file, without checking the keys. If
   * this is not a mapping, records an error and returns an empty map.
   */
  Map<String, Value> mapping() {
    if (!(node instanceof Yaml.Mapping mapping)) {
      expected("a mapping");
      return Map.of();
    }
    Map<String, Value> values = new LinkedHashMap<>();
    mapping.forEach((key, entry) -> values.put(key, child(key, entry)));
    return values;
  }

  /**
   * Reads a list of names, or a mapping whose keys are names, and returns the values by name. A
   * name that occurs twice in the list is an error.
   *
   * @param kind the word that error messages use for the named objects, such as {@code network}
   */
  Map<String, Value> named(String kind) {
    if (!(node instanceof Yaml.Sequence)) {
      return mapping();
    }
    Map<String, Value> named = new LinkedHashMap<>();
    for (Value item : list()) {
      String name = item.text();
      if (name != null && named.putIfAbsent(name, item) != null) {
        item.fault(
            Code.DUPLICATE,
            name,
            kind + " '" + shorten(name) + "' is listed twice; remove one of the entries");
      }
    }
    return named;
  }

  /**
   * Returns the value of one entry of this YAML mapping, with the file position at which its errors
   * are reported. For a scalar, that is the position of the scalar itself. For a list or mapping,
   * it is the position of the entry's key.
   */
  Value child(String key, Yaml.Entry entry) {
    reading.countGenerated(this, Limits.PER_OBJECT);
    Mark where = entry.value() instanceof Yaml.Scalar ? entry.value().mark() : entry.mark();
    return new Value(reading, entry.value(), where, under(key));
  }

  /** Returns the key path of the child with the given key. */
  String under(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  /**
   * Reads the entries of a mapping, or of a list whose items have the form {@code NAME=value} or
   * {@code NAME}.
   */
  List<Pair> pairs() {
    List<Pair> pairs = new ArrayList<>();
    if (node instanceof Yaml.Sequence) {
      for (Value item : list()) {
        String text = item.text();
        if (text != null) {
          int equals = text.indexOf('=');
          pairs.add(
              equals < 0
                  ? new Pair(text, null, item)
                  : new Pair(text.substring(0, equals), text.substring(equals + 1), item));
        }
      }
    } else {
      mapping()
          .forEach((name, value) -> {
            boolean none = value.isNull();
            String text = none ? null : value.text();
            if (none || text != null) {
              pairs.add(new Pair(name, text, value));
            }
          });
    }
    return pairs;
  }

  /**
   * Reads a mapping or a list of {@code NAME=value} into a map. A name without a value maps to the
   * empty string. If a name occurs several times, the last value is used.
   */
  Map<String, String> textMap() {
    Map<String, String> map = new LinkedHashMap<>();
    pairs().forEach(pair -> map.put(pair.name(), pair.text() == null ? "" : pair.text()));
    return map;
  }

  private void expected(String what) {
    fault(
        Code.INVALID,
        "",
        "expected "
            + what
            + ", but found "
            + node.kind()
            + UnusualSpaces.hint(Tree.text(node))
            + (isNull() ? "; write a value or remove the key" : "")
            + (!isNull() && path.matches("services\\.[^.]+")
                ? "; this key is read as the name of a service, so put the service's settings under it, or indent it further if it is a setting of the service above"
                : "")
            + (isMapping() && path.matches(".*\\.(environment|labels)\\[[0-9]+]")
                ? "; write NAME=value in a list, and quote the item if it contains ': '"
                : ""));
  }

  static String shorten(String text) {
    String line = text.replace("\n", "\\n").replace("\r", "\\r");
    return line.length() <= Limits.QUOTED ? line : line.substring(0, Limits.QUOTED) + "...";
  }
}
