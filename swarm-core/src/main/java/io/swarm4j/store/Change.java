package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.StoreObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The creation, update or deletion of one stored object. At least one of the two components is
 * non-null.
 *
 * @param before the object before the change, or null if it was created
 * @param after the object after the change, or null if it was deleted
 */
public record Change(@Nullable StoreObject before, @Nullable StoreObject after) {

  /** Returns the id of the changed object. */
  public Id id() {
    return Objects.requireNonNull(
            after != null ? after : before, "a change must have a before or an after object")
        .id();
  }

  /** Returns the object after the change or, if it was deleted, the object before the change. */
  public StoreObject latest() {
    return Objects.requireNonNull(
        after != null ? after : before, "a change must have a before or an after object");
  }
}
