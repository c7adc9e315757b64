package io.swarm4j.model;

import io.swarm4j.model.internal.Printable;
import io.swarm4j.model.internal.RecordText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field whose value differs between two specs.
 *
 * @param path the path of the field, such as {@code task.container.env.MODE} or {@code
 *     endpoint.ports[1]}
 * @param before the value in the first spec as text, or null if the field is not set there
 * @param after the value in the second spec as text, or null if the field is not set there
 */
public record FieldChange(String path, @Nullable String before, @Nullable String after) {

  /**
   * Compares two specs of the same type. Nested records, maps and lists are compared element by
   * element, and any other value is compared as a whole. Sensitive values are not hidden in the
   * result.
   *
   * @param <T> the type of the specs
   * @param before the first spec
   * @param after the second spec
   * @return the fields that differ, in the order of their declaration
   */
  public static <T extends Record> List<FieldChange> between(T before, T after) {
    return RecordText.allChanges(before, after);
  }

  @Override
  public String toString() {
    return Printable.line(path + ": " + before + " -> " + after);
  }
}
