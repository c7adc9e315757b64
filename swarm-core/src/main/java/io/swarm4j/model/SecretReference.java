package io.swarm4j.model;

/**
 * Makes a secret available to the tasks of a service as a file. See {@code docs/secrets.md} in the
 * manual.
 *
 * @param secret the name or id of the secret. A plain name follows the latest version, and {@code
 *     name@version} pins a version
 * @param file the path, owner and permissions of the file inside the task
 * @param onChange how a new version affects running tasks; null means {@link ChangePolicy#RESTART}
 */
public record SecretReference(String secret, FileTarget file, ChangePolicy onChange)
    implements PayloadReference {

  /**
   * Creates and validates a reference to a secret.
   *
   * @param secret the name or id of the secret
   * @param file the path, owner and permissions of the file inside the task
   * @param onChange how a new version affects running tasks; null means {@link
   *     ChangePolicy#RESTART}
   * @throws InvalidSpecException if the secret name or the file is missing
   */
  public SecretReference {
    onChange = Copies.or(onChange, ChangePolicy.RESTART);
    Check.of("SecretReference")
        .that(
            secret != null && !secret.isBlank(),
            Fault.Code.MISSING,
            "secret",
            secret,
            "the name of a secret")
        .present(file, "file")
        .orThrow();
  }

  /**
   * {@return a reference that provides the secret as the file {@code /run/secrets/<secret>},
   * readable by all users} A new version of the secret replaces the running tasks.
   *
   * @param secret the name of the secret
   * @throws InvalidSpecException if the name is blank or is not a valid file name
   */
  public static SecretReference of(String secret) {
    return new SecretReference(secret, FileTarget.of(secret), ChangePolicy.RESTART);
  }

  @Override
  public String target() {
    return secret;
  }
}
