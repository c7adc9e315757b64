package io.swarm4j.os.internal;

import io.swarm4j.model.UnavailableException;

/**
 * Rejects the features that cannot work on this operating system, before they fail with an error
 * that does not name the cause.
 */
public final class OperatingSystems {

  private OperatingSystems() {}

  /** Checks whether this JVM runs on Windows. */
  public static boolean isWindows() {
    return System.getProperty("os.name", "").startsWith("Windows");
  }

  /**
   * Rejects a feature that needs a shell, signals and POSIX permissions, if this is Windows.
   *
   * @param feature the subject of the error message, in the plural, such as {@code programs}
   * @throws UnavailableException if this JVM runs on Windows
   */
  public static void requireLinuxOrMacOs(String feature) {
    if (isWindows()) {
      throw new UnavailableException(
          feature
              + " need Linux or macOS, but this JVM runs on Windows; run it in WSL 2, or use tasks"
              + " that are Java code or containers");
    }
  }
}
