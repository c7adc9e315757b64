package io.swarm4j.model;

/**
 * Identifies one version of a secret or config, such as the version that a task currently has.
 *
 * @param secret whether the object is a secret rather than a config
 * @param name the name of the secret or config
 * @param version the number of the version, starting at 1
 */
public record PayloadVersion(boolean secret, String name, int version) {

  /**
   * {@return whether both versions belong to the same secret or config, regardless of their
   * numbers}
   *
   * @param other the version to compare with
   */
  public boolean isVersionOf(PayloadVersion other) {
    return secret == other.secret && name.equalsIgnoreCase(other.name);
  }

  @Override
  public String toString() {
    return (secret ? "secret " : "config ") + name + "@" + version;
  }
}
