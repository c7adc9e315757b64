package io.swarm4j.engine.internal.routes;

import io.swarm4j.model.StoreObject;
import java.util.function.Function;

/**
 * Keeps Docker's rule that any unique prefix names an object. The Java API takes no short prefix
 * for a change.
 */
final class ShortIds {
  private static final int SHORTEST_FOR_JAVA = 4;

  private ShortIds() {}

  /**
   * Returns a reference that the Java API accepts for a change.
   *
   * @param find reads the object, or throws
   */
  static String expand(String reference, Function<String, ? extends StoreObject> find) {
    return reference.length() >= SHORTEST_FOR_JAVA
        ? reference
        : find.apply(reference).id().toString();
  }
}
