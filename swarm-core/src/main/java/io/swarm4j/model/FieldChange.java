package io.swarm4j.model;

import io.swarm4j.model.internal.RecordText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field in which two specs differ.
 *
 * @param path the field, as in {@link Fault#path}: {@code task.container.image}, {@code
 *     task.container.env.MODE} or {@code endpoint.ports[1]}
 * @param before its value in the first spec, as text; null if it has none
 * @param after its value in the second
 */
public record FieldChange(String path, @Nullable String before, @Nullable String after) {

  /**
   * All fields in which two specs of one type differ, in the order in which they are declared.
   *
   * <p>Records and maps are compared by their parts, lists element by element; whatever else
   * differs is one change.
   */
  public static <T extends Record> List<FieldChange> between(T before, T after) {
    return RecordText.allChanges(before, after);
  }

  @Override
  public String toString() {
    return path + ": " + before + " -> " + after;
  }
}
