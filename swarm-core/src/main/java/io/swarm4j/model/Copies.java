package io.swarm4j.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates immutable copies of collections with a deterministic iteration order. A null collection,
 * which builders pass for a field that was not set, becomes an empty one.
 */
final class Copies {
  private Copies() {}

  /**
   * {@return an immutable copy of the list}
   *
   * @param <T> the type of the elements
   * @param list the list to copy, or null for an empty list
   */
  static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : List.copyOf(list);
  }

  /**
   * {@return an immutable copy of the map, sorted by key} {@code Map.copyOf} is not used because
   * its iteration order differs between JVM runs.
   *
   * @param <V> the type of the values
   * @param map the map to copy, or null for an empty map
   */
  static <V> Map<String, V> map(@Nullable Map<String, V> map) {
    return map == null || map.isEmpty()
        ? Map.of()
        : Collections.unmodifiableMap(new TreeMap<>(map));
  }

  /**
   * {@return the value, or the fallback if the value is null}
   *
   * @param <T> the type of the value
   * @param value the value that the caller supplied, or null
   * @param fallback the default value
   */
  static <T> T or(@Nullable T value, T fallback) {
    return value == null ? fallback : value;
  }
}
