package io.swarm4j.model;

import io.swarm4j.model.internal.RecordText;
import java.util.Arrays;
import java.util.Set;

/**
 * The path, owner and permissions of the file through which a task reads a secret or config.
 *
 * @param name a file name or an absolute path. A relative name is resolved against {@code
 *     /run/secrets/} for a secret, and against {@code /} for a config
 * @param uid the id of the user that owns the file
 * @param gid the id of the group that owns the file
 * @param mode the Unix permission bits, such as {@code 0444}
 */
public record FileTarget(String name, String uid, String gid, int mode) {

  /** The default file permissions, which let all users read the file, as in Docker. */
  public static final int DEFAULT_MODE = 0444;

  /**
   * The directory inside a task that contains the secrets whose target is not an absolute path.
   *
   * @since 0.2.0
   */
  public static final String SECRETS = "/run/secrets/";

  private static final Set<String> DOT_SEGMENTS = Set.of(".", "..");
  private static final int MODE_BITS = 07777;

  /**
   * Creates and validates a file target.
   *
   * @param name a file name or an absolute path
   * @param uid the id of the user that owns the file
   * @param gid the id of the group that owns the file
   * @param mode the Unix permission bits, such as {@code 0444}
   * @throws InvalidSpecException if the name is blank, ends with a slash or has a {@code .} or
   *     {@code ..} segment, or the mode is out of range
   */
  public FileTarget {
    Check.of("FileTarget")
        .that(name != null && !name.isBlank(), Fault.Code.MISSING, "name", name, "a file name")
        .that(
            name == null
                || (!name.endsWith("/")
                    && Arrays.stream(name.split("/")).noneMatch(DOT_SEGMENTS::contains)),
            "name",
            name,
            "a file path without . and .. that does not leave its folder")
        .that(
            (mode & ~MODE_BITS) == 0,
            "mode",
            Integer.toOctalString(mode),
            "permission bits 0 to 7777 (octal)")
        .orThrow();
  }

  /**
   * {@return a target for a file that is owned by root and readable by all users}
   *
   * @param name a file name or an absolute path
   * @throws InvalidSpecException if the name is not a valid file path
   */
  public static FileTarget of(String name) {
    return new FileTarget(name, "0", "0", DEFAULT_MODE);
  }

  /**
   * {@return the absolute path of this file inside the task}
   *
   * @param folder the directory against which a relative name is resolved, with a trailing slash
   */
  public String pathIn(String folder) {
    return absolute(folder, name);
  }

  /**
   * Resolves a path inside a task, and collapses repeated slashes.
   *
   * @param folder the directory against which a relative path is resolved, with a trailing slash
   * @param path a relative or absolute path
   * @return the absolute path
   * @since 0.2.0
   */
  public static String absolute(String folder, String path) {
    return (path.startsWith("/") ? path : folder + path).replaceAll("/{2,}", "/");
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
