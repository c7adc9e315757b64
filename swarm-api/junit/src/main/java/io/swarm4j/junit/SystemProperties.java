package io.swarm4j.junit;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** System properties that are set for the duration of a test or a test class. */
final class SystemProperties {
  private final Map<String, @Nullable String> former = new HashMap<>();

  /** Sets the properties, and remembers their former values. */
  SystemProperties(Map<String, String> properties) {
    properties.forEach((name, value) -> former.put(name, System.setProperty(name, value)));
  }

  /** Restores the former values. Idempotent. */
  synchronized void restore() {
    former.forEach(
        (name, value) -> {
          if (value == null) {
            System.clearProperty(name);
          } else {
            System.setProperty(name, value);
          }
        });
    former.clear();
  }
}
