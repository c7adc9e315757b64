package io.swarm4j.junit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * System properties that are set for the duration of a test or a test class.
 *
 * <p>Tests that run in parallel may hold the same property if they agree on its value. The former
 * value returns when the last of them ends. A nested class or a method may override the value of an
 * enclosing class. This class is thread-safe.
 */
final class SystemProperties {
  /** The holders of properties in this JVM, oldest first. The list is also the lock. */
  private static final List<SystemProperties> HOLDERS = new ArrayList<>();

  /** The value that each held property had before its first holder, or null if it had none. */
  private static final Map<String, @Nullable String> FORMER = new HashMap<>();

  private final Map<String, String> properties;
  private final String testId;
  private final String testName;

  private SystemProperties(Map<String, String> properties, String testId, String testName) {
    this.properties = properties;
    this.testId = testId;
    this.testName = testName;
  }

  /**
   * Sets all the properties, or none if a running test needs another value for one of them.
   *
   * @param testId JUnit's unique id of the test or class, which begins with that of its parent
   * @param testName the name of the test or class for an error message
   */
  static SystemProperties set(Map<String, String> properties, String testId, String testName) {
    SystemProperties added = new SystemProperties(properties, testId, testName);
    synchronized (HOLDERS) {
      HOLDERS.forEach(added::requireAgreement);
      HOLDERS.add(added);
      properties.forEach((name, value) -> {
        String former = System.setProperty(name, value);
        if (!FORMER.containsKey(name)) {
          FORMER.put(name, former);
        }
      });
    }
    return added;
  }

  private void requireAgreement(SystemProperties other) {
    if (testId.startsWith(other.testId + "/")) {
      return;
    }
    properties.forEach((name, value) -> {
      if (!other.properties.getOrDefault(name, value).equals(value)) {
        throw new ExtensionConfigurationException(
            testName
                + " and "
                + other.testName
                + " run at the same time, and their swarms set the system property "
                + name
                + " to different values, so one test would use the services of the other."
                + " Give both the same @SwarmTest(shared = true), or annotate both with"
                + " @ResourceLock(Resources.SYSTEM_PROPERTIES)");
      }
    });
  }

  /** Releases the properties. Idempotent. */
  void restore() {
    synchronized (HOLDERS) {
      if (HOLDERS.remove(this)) {
        properties.keySet().forEach(SystemProperties::release);
      }
    }
  }

  private static void release(String name) {
    String held = null;
    for (SystemProperties holder : HOLDERS) {
      held = holder.properties.containsKey(name) ? holder.properties.get(name) : held;
    }
    String value = held == null ? FORMER.remove(name) : held;
    if (value == null) {
      System.clearProperty(name);
    } else {
      System.setProperty(name, value);
    }
  }
}
