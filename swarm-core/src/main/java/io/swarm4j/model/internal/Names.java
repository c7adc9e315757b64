package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the names of services, networks, secrets and configs by Docker's rules. */
public final class Names {
  private static final Pattern DNS = Pattern.compile("[a-zA-Z0-9](?:[-_]*[A-Za-z0-9]+)*");
  private static final Pattern OBJECT =
      Pattern.compile("[a-zA-Z0-9]+(?:[a-zA-Z0-9-_.]*[a-zA-Z0-9])?");
  private static final int DNS_LABEL_LENGTH = 63;
  private static final int OBJECT_LENGTH = 64;

  private Names() {}

  /**
   * Records a fault unless the name is valid for a service or network, as defined by {@link
   * #isDnsLabel}.
   *
   * @param check the check that collects the faults
   * @param name the name to validate; null is invalid
   * @param component the path of the field that holds the name
   * @return the given check
   */
  public static Check dnsLabel(Check check, @Nullable String name, String component) {
    return check.that(
        name != null && isDnsLabel(name),
        component,
        name,
        "a DNS name component: 1 to 63 letters, digits, '-' or '_', starting and ending with a letter or digit");
  }

  /**
   * {@return whether the name is valid for a service or network} A valid name has 1 to 63 letters,
   * digits, hyphens or underscores, and starts and ends with a letter or digit.
   *
   * @param name the name to test
   */
  public static boolean isDnsLabel(String name) {
    return name.length() <= DNS_LABEL_LENGTH && DNS.matcher(name).matches();
  }

  /**
   * Records a fault unless the name is valid for a secret or config. A valid name has 1 to 64
   * letters, digits, hyphens, underscores or dots, and starts and ends with a letter or digit.
   *
   * @param check the check that collects the faults
   * @param name the name to validate; null is invalid
   * @param component the path of the field that holds the name
   * @return the given check
   */
  public static Check objectName(Check check, @Nullable String name, String component) {
    return check.that(
        name != null && name.length() <= OBJECT_LENGTH && OBJECT.matcher(name).matches(),
        component,
        name,
        "1 to 64 of [a-zA-Z0-9-_.], starting and ending with [a-zA-Z0-9]");
  }
}
