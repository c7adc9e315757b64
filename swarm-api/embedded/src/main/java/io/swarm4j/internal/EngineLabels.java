package io.swarm4j.internal;

import java.util.Map;
import java.util.TreeMap;

/**
 * The labels that carry those settings of a compose file to {@link ContainerRuntimes} for which
 * specs have no field. The name of such a label is a prefix followed by the path of the compose
 * key, as in {@code io.swarm4j.engine.build.context}. The containers of tests read them as {@link
 * EngineOptions}, and all other runtimes ignore these labels.
 *
 * @param values the settings by the path of their key
 */
public record EngineLabels(Map<String, String> values) {
  public static final String PREFIX = "io.swarm4j.engine.";

  /** Returns the settings in the labels of a service or network. */
  public static EngineLabels in(Map<String, String> labels) {
    return withPrefix(labels, PREFIX);
  }

  private static EngineLabels withPrefix(Map<String, String> all, String prefix) {
    Map<String, String> found = new TreeMap<>();
    all.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        found.put(name.substring(prefix.length()), value);
      }
    });
    return new EngineLabels(found);
  }

  /** Returns the settings below a key, with paths that are relative to that key. */
  public EngineLabels under(String key) {
    return withPrefix(values, key + ".");
  }

  /** Returns the value of a key, or an empty string if the key is not set. */
  public String get(String key) {
    return values.getOrDefault(key, "");
  }

  boolean has(String key) {
    return !get(key).isEmpty();
  }
}
