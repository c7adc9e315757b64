package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reader for the fields of a JSON object in a request. As in Docker, field names are
 * case-insensitive.
 *
 * <p>Reading a field consumes it. {@link #end} then adds a warning for each field that was not
 * read, unless its value is empty (null, false, 0, an empty string, or a container of only such
 * values), because clients routinely send empty fields. Unknown fields are not rejected, because
 * Docker ignores them and clients send fields of newer versions. A value of the wrong type is
 * rejected with the field's path.
 *
 * <p>An instance owns the unread fields of one object, and shares a {@link ReadingNotes} with the
 * readers of nested objects. It is used by the thread that handles the request, and is not
 * thread-safe.
 */
public final class Fields {
  private final String path;
  private final Map<String, JsonNode> unread = new HashMap<>();
  private final Map<String, String> spelling = new HashMap<>();
  private final ReadingNotes notes;

  private Fields(JsonNode object, String path, ReadingNotes notes) {
    this.path = path;
    this.notes = notes;
    if (!object.isObject()) {
      throw wrong(path, object, "a JSON object");
    }
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      String key = field.getKey().toLowerCase(Locale.ROOT);
      unread.put(key, field.getValue());
      spelling.put(key, field.getKey());
    }
  }

  static Fields root(JsonNode tree) {
    return new Fields(tree, "", new ReadingNotes());
  }

  /**
   * Returns the warnings collected so far, such as those about unknown fields, for inclusion in the
   * response.
   */
  public List<String> warnings() {
    return notes.warnings();
  }

  void warn(String text) {
    notes.warn(text);
  }

  /**
   * Returns the paths of the fields that the request omitted. Omitted nested objects are included
   * automatically. Other fields are included only if they were passed to {@link #leftOut(String)}.
   */
  Set<String> leftOut() {
    return notes.leftOut();
  }

  /**
   * Records that the request omitted a field. Omitted nested objects are recorded automatically
   * when they are read.
   */
  void leftOut(String name) {
    notes.leftOut(at(name));
  }

  /**
   * Reads this object with the given function, and collects the faults of all nested objects
   * instead of stopping at the first.
   *
   * @throws InvalidSpecException with all faults that were found
   */
  <T> T readCollectingFaults(Function<Fields, T> reader) {
    notes.collect();
    return notes.complete(() -> toEnd(reader));
  }

  private <T> T toEnd(Function<Fields, T> reader) {
    T result = reader.apply(this);
    end();
    return result;
  }

  /** Sets a default string for a field that is absent or empty, and returns this reader. */
  public Fields orText(String name, Supplier<String> text) {
    if (!hasValue(name)) {
      unread.put(name.toLowerCase(Locale.ROOT), JsonNodeFactory.instance.textNode(text.get()));
    }
    return this;
  }

  /**
   * Treats fields with the given names as unknown at any depth, for an API version that does not
   * have them. Returns this reader.
   */
  public Fields without(Set<String> names) {
    notes.unknown(names);
    return this;
  }

  /** Discards a field without a warning, whatever its value. */
  public void skip(String name) {
    take(name);
  }

  /**
   * Returns whether the JSON object has a field with this name and a value that is not {@linkplain
   * #isEmpty empty}. Reading a field consumes it, so the result is false for a field that has
   * already been read.
   */
  boolean hasValue(String name) {
    JsonNode value = unread.get(name.toLowerCase(Locale.ROOT));
    return value != null && !isEmpty(value);
  }

  /** Reads a string field. Returns null if the field is absent or empty. */
  public @Nullable String text(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return null;
    }
    if (!value.isTextual()) {
      throw wrong(at(name), value, "a string");
    }
    return value.textValue().isEmpty() ? null : value.textValue();
  }

  /** Reads a string field. Returns {@code fallback} if the field is absent or empty. */
  public String text(String name, String fallback) {
    String value = text(name);
    return value == null ? fallback : value;
  }

  /** Reads a boolean field. Returns false if the field is absent. */
  public boolean flag(String name) {
    Boolean value = maybeFlag(name);
    return value != null && value;
  }

  @Nullable Boolean maybeFlag(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return null;
    }
    if (!value.isBoolean()) {
      throw wrong(at(name), value, "true or false");
    }
    return value.booleanValue();
  }

  /** Reads a 64-bit integer field. Returns 0 if the field is absent. */
  public long number(String name) {
    Long value = maybeNumber(name);
    return value == null ? 0 : value;
  }

  int integer(String name) {
    Integer value = maybeInteger(name);
    return value == null ? 0 : value;
  }

  @Nullable Integer maybeInteger(String name) {
    Long value = maybeNumber(name);
    if (value == null) {
      return null;
    }
    if (value != value.intValue()) {
      throw Json.refuse(at(name), Long.toString(value), "a 32-bit integer");
    }
    return value.intValue();
  }

  @Nullable Long maybeNumber(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return null;
    }
    if (!value.isIntegralNumber() || !value.canConvertToLong()) {
      throw wrong(at(name), value, "a 64-bit integer");
    }
    return value.longValue();
  }

  double fraction(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return 0;
    }
    if (!value.isNumber()) {
      throw wrong(at(name), value, "a number");
    }
    return value.doubleValue();
  }

  /** Reads a duration that is given in nanoseconds. Returns null if the field is absent. */
  @Nullable Duration nanos(String name) {
    Long value = maybeNumber(name);
    return value == null ? null : Duration.ofNanos(value);
  }

  /** Reads an array of strings. Returns an empty list if the field is absent. */
  public List<String> texts(String name) {
    return items(
        name,
        (value, at) -> {
          if (!value.isTextual()) {
            throw wrong(at, value, "a string");
          }
          return value.textValue();
        });
  }

  /** Reads an array of string arrays. Returns an empty list if the field is absent. */
  List<List<String>> lists(String name) {
    return items(
        name,
        (value, at) -> {
          if (!value.isArray()) {
            throw wrong(at, value, "an array of strings");
          }
          List<String> texts = new ArrayList<>();
          value.forEach(text -> texts.add(text.asText()));
          return texts;
        });
  }

  /** Reads an array of 64-bit integers. Returns an empty list if the field is absent. */
  public List<Long> numbers(String name) {
    return items(
        name,
        (value, at) -> {
          if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw wrong(at, value, "a 64-bit integer");
          }
          return value.longValue();
        });
  }

  Map<String, String> map(String name) {
    JsonNode value = take(name);
    if (value == null) {
      return Map.of();
    }
    if (!value.isObject()) {
      throw wrong(at(name), value, "an object of strings");
    }
    Map<String, String> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : value.properties()) {
      if (!entry.getValue().isTextual() && !entry.getValue().isNull()) {
        throw wrong(at(name) + "." + entry.getKey(), entry.getValue(), "a string");
      }
      map.put(entry.getKey(), entry.getValue().asText(""));
    }
    return map;
  }

  byte[] base64(String name) {
    String text = text(name);
    try {
      return text == null ? new byte[0] : java.util.Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException malformed) {
      throw Json.refuse(at(name), text.length() + " characters", "base64 with padding");
    }
  }

  /**
   * Reads a nested JSON object with the given function, and warns about the fields that the
   * function does not read. Returns null if the object is absent. Within a call of {@link
   * #readCollectingFaults}, an invalid object also yields null, because its errors are collected
   * instead of thrown.
   */
  <T> @Nullable T object(String name, Function<Fields, T> reader) {
    JsonNode value = take(name);
    if (value == null) {
      notes.leftOut(at(name));
      return null;
    }
    return read(value, at(name), reader);
  }

  /**
   * Reads a nested object with the given function. Returns {@code fallback} if the object is
   * absent.
   */
  <T> T object(String name, Function<Fields, T> reader, T fallback) {
    T value = object(name, reader);
    return value == null ? fallback : value;
  }

  /**
   * Reads an array of objects with the given function. Returns an empty list if the field is
   * absent.
   */
  <T> List<T> objects(String name, Function<Fields, T> reader) {
    return items(name, (value, at) -> read(value, at, reader));
  }

  private <T> @Nullable T read(JsonNode value, String at, Function<Fields, T> reader) {
    return notes.part(() -> new Fields(value, at, notes).toEnd(reader));
  }

  private <T> List<T> items(String name, BiFunction<JsonNode, String, @Nullable T> reader) {
    JsonNode value = take(name);
    if (value == null) {
      return List.of();
    }
    if (!value.isArray()) {
      throw wrong(at(name), value, "an array");
    }
    List<T> items = new ArrayList<>();
    int index = 0;
    for (JsonNode part : value) {
      T item = reader.apply(part, at(name) + "[" + index++ + "]");
      if (item != null) {
        items.add(item);
      }
    }
    return items;
  }

  /**
   * Reads an enum constant by its Engine API name, ignoring case. Returns {@code fallback} if the
   * field is absent.
   */
  <E extends Enum<E>> E constant(String name, E fallback) {
    String text = text(name);
    if (text == null) {
      return fallback;
    }
    Class<E> type = fallback.getDeclaringClass();
    return Constants.find(type, text)
        .orElseThrow(() -> Json.refuse(at(name), text, "one of " + Constants.texts(type)));
  }

  /**
   * Consumes a string field that has no effect, and rejects the request if the field has a value
   * other than the accepted ones.
   */
  void requireOneOf(String name, String... accepted) {
    String value = text(name);
    if (value != null && !List.of(accepted).contains(value)) {
      throw new MalformedRequestException(
          List.of(
              new Fault(
                  Fault.Code.UNSUPPORTED,
                  at(name),
                  value,
                  "use " + String.join(" or ", accepted) + ", or omit the field")));
    }
  }

  /**
   * Consumes a known field that has no effect in this implementation, and adds a warning if its
   * value is not empty.
   */
  void ignore(String name, String why) {
    if (hasValue(name)) {
      warn(at(name) + " has no effect: " + why);
    }
    take(name);
  }

  /**
   * Rejects the request if an unsupported field has a value that is not empty. This is for fields
   * that cannot be ignored without changing the result that the client expects.
   *
   * @param remedy what the client should do instead, for the error message
   */
  void rejectIfSet(String name, String remedy) {
    JsonNode value = unread.get(name.toLowerCase(Locale.ROOT));
    if (value != null && !isEmpty(value)) {
      throw new MalformedRequestException(
          List.of(new Fault(Fault.Code.UNSUPPORTED, at(name), excerpt(value), remedy)));
    }
    take(name);
  }

  /**
   * Finishes reading this object, and adds a warning for each unread field whose value is not
   * empty.
   */
  public void end() {
    unread.entrySet().stream()
        .filter(field -> !isEmpty(field.getValue()))
        .map(field -> at(spelling.getOrDefault(field.getKey(), field.getKey())))
        .sorted()
        .forEach(field -> warn(field + " is not a known field, and has no effect"));
    unread.clear();
  }

  private @Nullable JsonNode take(String name) {
    if (notes.isUnknown(name)) {
      return null;
    }
    JsonNode value = unread.remove(name.toLowerCase(Locale.ROOT));
    return value == null || value.isNull() ? null : value;
  }

  private String at(String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  /**
   * Returns whether a value is null, false, 0 or an empty string, or is an object or array that
   * contains only such values.
   */
  static boolean isEmpty(JsonNode value) {
    if (value.isObject() || value.isArray()) {
      for (JsonNode part : value) {
        if (!isEmpty(part)) {
          return false;
        }
      }
      return true;
    }
    return value.isNull()
        || (value.isBoolean() && !value.booleanValue())
        || (value.isNumber() && value.doubleValue() == 0)
        || (value.isTextual() && value.textValue().isEmpty());
  }

  private static MalformedRequestException wrong(String path, JsonNode value, String wanted) {
    return Json.refuse(path.isEmpty() ? "body" : path, excerpt(value), wanted);
  }

  private static String excerpt(JsonNode value) {
    String text = value.toString();
    return text.length() <= 80 ? text : text.substring(0, 77) + "...";
  }
}
