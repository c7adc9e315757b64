package io.swarm4j.compose;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps the fields of a spec to the positions in the compose file from which they were read. When
 * the spec's constructor rejects a field, this lets the error be reported at the line that the user
 * wrote.
 */
final class Origins {
  private final Value whole;
  private final Map<String, Supplier<Value>> components = new HashMap<>();
  private final Map<String, List<Value>> elements = new HashMap<>();

  private Origins(Value whole) {
    this.whole = whole;
  }

  /**
   * Creates an instance that maps a field of a spec to the key of {@code whole} that has its name
   * in snake case, or else to {@code whole} itself. Other positions can be added.
   */
  static Origins at(Value whole) {
    return new Origins(whole);
  }

  /**
   * Returns whether {@code place} is the position of the whole section in the compose file. An
   * error in a spec field is reported at that position if no more precise position is known for the
   * field.
   */
  @SuppressWarnings("ReferenceEquality") // Equal values can stand at different places.
  boolean isWhole(Value place) {
    return place == whole;
  }

  /** Builds a spec, or returns null after recording each of its errors at its position. */
  <T> @Nullable T build(Supplier<T> supplier) {
    return whole.reading().build(this, supplier);
  }

  /** Records that the spec field {@code component} was read from {@code origin}. */
  Origins put(String component, Value origin) {
    components.put(component, () -> origin);
    return this;
  }

  /**
   * Records where in the compose file the spec field {@code component} was read from, so that a
   * validation error can point there. The supplier {@code origin} is called only if the field is
   * invalid.
   */
  Origins put(String component, Supplier<Value> origin) {
    components.put(component, origin);
    return this;
  }

  /** Records that the spec field {@code component} was read from the given key of a section. */
  Origins put(String component, ComposeFields section, String key) {
    return put(component, () -> section.at(key));
  }

  /**
   * Records the position of each element of the list field {@code component}, in the order of the
   * list.
   */
  Origins putAll(String component, List<Value> origins) {
    elements.put(component, List.copyOf(origins));
    return this;
  }

  /**
   * Returns the position in the file for the path of a validation error, such as {@code
   * ContainerSpec.mounts[1]}. Falls back to the nearest enclosing field that has a position.
   */
  Value of(String faultPath) {
    String rest = faultPath.substring(faultPath.indexOf('.') + 1);
    while (true) {
      int bracket = rest.matches("(?s).*\\[[0-9]{1,9}]") ? rest.lastIndexOf('[') : rest.length();
      String component = rest.substring(0, bracket);
      List<Value> known = elements.getOrDefault(component, List.of());
      if (bracket < rest.length()) {
        int index = Integer.parseInt(rest.substring(bracket + 1, rest.length() - 1));
        if (index < known.size()) {
          return known.get(index);
        }
      }
      Supplier<Value> origin = components.get(component);
      String key = component.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
      if (origin != null) {
        return origin.get();
      } else if (whole.isMapping() && Tree.get(whole.node(), key) != null) {
        return Objects.requireNonNull(whole.mapping().get(key));
      }
      int dot = rest.lastIndexOf('.');
      if (dot < 0) {
        return whole;
      }
      rest = rest.substring(0, dot);
    }
  }
}
