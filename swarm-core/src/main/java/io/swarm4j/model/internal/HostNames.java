package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import java.util.regex.Pattern;

/**
 * Validates the host names of nodes. The rules are deliberately loose, to accept the names that
 * real machines have. A name has at most 253 letters, digits, dots, hyphens and underscores, and
 * does not start with a dot or hyphen.
 *
 * @since 0.2.0
 */
public final class HostNames {
  private static final Pattern FORM = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}._-]{0,252}");

  private HostNames() {}

  /**
   * {@return whether the text is a valid host name for a node} The empty string is valid, because a
   * node without a name is identified by its id.
   *
   * @param name the host name to check
   */
  public static boolean isValid(String name) {
    return name.isEmpty() || FORM.matcher(name).matches();
  }

  /**
   * Checks that the text is a valid host name for a node.
   *
   * @param name the host name to check
   * @return the given name
   * @throws InvalidSpecException if the name is not valid
   */
  public static String require(String name) {
    Check.of("Node")
        .that(
            isValid(name),
            "hostname",
            name.length() > 300 ? name.substring(0, 300) + "..." : name,
            "at most 253 letters, digits, '.', '-' and '_', not starting with '.' or '-'")
        .orThrow();
    return name;
  }
}
