package io.swarm4j.engine.internal;

import io.swarm4j.engine.json.FilterJson;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The {@code filters} of a list request: all keys must match, each by any of its values. */
public final class Filters {
  private final Map<String, Set<String>> values;

  private Filters(Map<String, Set<String>> values) {
    this.values = values;
  }

  /** Reads filters in either form of the API; a key that is not known is refused. */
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

  /** Whether there is no such filter, or one of its values satisfies {@code test}. */
  public boolean any(String key, Predicate<String> test) {
    Set<String> wanted = values.get(key);
    return wanted == null || wanted.isEmpty() || wanted.stream().anyMatch(test);
  }

  /** Whether one of the values of a key is the given one. */
  public boolean is(String key, String value) {
    return any(key, value::equals);
  }

  /**
   * Whether one of the values of a key is the given one, or a regular expression that is found in
   * it.
   */
  public boolean matches(String key, String value) {
    return any(key, wanted -> wanted.equals(value) || isFoundIn(wanted, value));
  }

  private static boolean isFoundIn(String expression, String value) {
    try {
      return Pattern.compile(expression).matcher(new Rationed(value, expression)).find();
    } catch (PatternSyntaxException malformed) {
      return false; // as with Docker, where it fits nothing
    }
  }

  /** A text that ends a search which backtracks without end, and would hold a thread for hours. */
  private static final class Rationed implements CharSequence {
    private final String text;
    private final String expression;
    private int reads = 100_000;

    Rationed(String text, String expression) {
      this.text = text;
      this.expression = expression;
    }

    @Override
    public char charAt(int index) {
      if (reads-- < 0) {
        throw new ApiException(400, "the filter '" + expression + "' takes too long; simplify it");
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
   * Refuses values of a key that it can not have.
   *
   * @throws ApiException with the status and the words of Docker
   */
  public void check(String key, Predicate<String> possible) {
    for (String value : get(key)) {
      if (!possible.test(value)) {
        throw new ApiException(500, "Invalid " + key + " filter: '" + value + "'");
      }
    }
  }

  /**
   * Refuses values of a key beside those that it can have.
   *
   * @throws ApiException 400, as Docker's engine does
   */
  public void allow(String key, Set<String> known) {
    for (String value : get(key)) {
      if (!known.contains(value)) {
        throw new ApiException(
            400,
            "invalid filter '" + key + "=" + value + "': it is one of " + new TreeSet<>(known));
      }
    }
  }

  public boolean prefix(String key, String value) {
    return any(key, wanted -> value.startsWith(wanted));
  }

  /** Whether all wanted labels, {@code key} or {@code key=value}, are in one of the maps. */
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

  /** A filter that is true or false; {@code fallback} if absent. */
  public boolean truth(String key, boolean fallback) {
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
