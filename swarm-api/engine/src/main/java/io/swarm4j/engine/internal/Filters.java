package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.json.FilterJson;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The {@code filters} parameter of a list request. An object must match every filter key, and it
 * matches a key if it matches any of that key's values.
 */
public final class Filters {
  private final Map<String, Set<String>> values;

  private Filters(Map<String, Set<String>> values) {
    this.values = values;
  }

  /**
   * Parses the {@code filters} parameter in either of its JSON formats, and rejects keys other than
   * the {@code known} ones with status 400.
   */
  static Filters parse(String text, String... known) {
    Map<String, Set<String>> values = FilterJson.read(text);
    for (String key : values.keySet()) {
      if (!List.of(known).contains(key)) {
        throw new ApiException(400, "invalid filter '" + key + "'");
      }
    }
    return new Filters(values);
  }

  public Set<String> get(String key) {
    return values.getOrDefault(key, Set.of());
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  /**
   * Returns whether the filter with the given key is absent or empty, or has a value that satisfies
   * {@code test}.
   */
  public boolean any(String key, Predicate<String> test) {
    Set<String> wanted = values.get(key);
    return wanted == null || wanted.isEmpty() || wanted.stream().anyMatch(test);
  }

  /**
   * Returns whether the filter with the given key is absent, or has a value that equals {@code
   * value}.
   */
  public boolean is(String key, String value) {
    return any(key, value::equals);
  }

  /**
   * Returns whether the filter with the given key is absent, or has a value that equals {@code
   * value} or is a regular expression found in {@code value}.
   */
  public boolean matches(String key, String value) {
    return any(key, wanted -> wanted.equals(value) || isFoundIn(wanted, value));
  }

  private static boolean isFoundIn(String expression, String value) {
    try {
      return Pattern.compile(expression).matcher(new ReadLimitedText(value, expression)).find();
    } catch (PatternSyntaxException malformed) {
      return false; // As in Docker, a malformed regular expression matches nothing.
    }
  }

  /**
   * A character sequence that throws after a fixed number of reads. This stops a regular expression
   * with catastrophic backtracking, which could otherwise occupy a thread for hours.
   */
  private static final class ReadLimitedText implements CharSequence {
    private final String text;
    private final String expression;
    private int reads = 100_000;

    ReadLimitedText(String text, String expression) {
      this.text = text;
      this.expression = expression;
    }

    @Override
    public char charAt(int index) {
      if (reads-- < 0) {
        throw new ApiException(
            400,
            "the filter '"
                + expression
                + "' takes too long to evaluate; simplify the regular expression");
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * Checks that all values of a filter satisfy a predicate.
   *
   * @throws ApiException 500 with Docker's message if a value is invalid
   */
  public void check(String key, Predicate<String> possible) {
    for (String value : get(key)) {
      if (!possible.test(value)) {
        throw new ApiException(500, "Invalid " + key + " filter: '" + value + "'");
      }
    }
  }

  /**
   * Checks that all values of a filter are among the {@code known} values.
   *
   * @throws ApiException 400 if a value is unknown, as in Docker
   */
  public void allow(String key, Set<String> known) {
    for (String value : get(key)) {
      if (!known.contains(value)) {
        throw new ApiException(
            400,
            "invalid filter '"
                + key
                + "="
                + value
                + "': the value must be one of "
                + new TreeSet<>(known));
      }
    }
  }

  public boolean prefix(String key, String value) {
    return any(key, wanted -> value.startsWith(wanted));
  }

  /**
   * Returns whether every value of a label filter, written as {@code key} or {@code key=value},
   * matches a label in one of the maps.
   */
  @SafeVarargs
  public final boolean labels(String key, Map<String, String>... labels) {
    Collection<String> wanted = get(key);
    return wanted.stream()
        .allMatch(each -> java.util.Arrays.stream(labels).anyMatch(map -> hasLabel(map, each)));
  }

  private static boolean hasLabel(Map<String, String> labels, String wanted) {
    int equals = wanted.indexOf('=');
    return equals < 0
        ? labels.containsKey(wanted)
        : wanted.substring(equals + 1).equals(labels.get(wanted.substring(0, equals)));
  }

  /** Returns the value of a boolean filter, or {@code fallback} if the filter is absent. */
  public boolean booleanValue(String key, boolean fallback) {
    Set<String> given = get(key);
    if (given.isEmpty()) {
      return fallback;
    }
    if (given.stream().allMatch(value -> value.equals("true") || value.equals("1"))) {
      return true;
    }
    if (given.stream().allMatch(value -> value.equals("false") || value.equals("0"))) {
      return false;
    }
    throw new ApiException(400, "invalid filter '" + key + "=" + given + "'");
  }
}
