package io.swarm4j.model;

/**
 * Makes a config available to the tasks of a service as a file. See {@code docs/secrets.md} in the
 * manual.
 *
 * @param config the name or id of the config. A plain name follows the latest version, and {@code
 *     name@version} pins a version
 * @param file the path, owner and permissions of the file inside the task
 * @param onChange how a new version affects running tasks; null means {@link ChangePolicy#RESTART}
 */
public record ConfigReference(String config, FileTarget file, ChangePolicy onChange)
    implements PayloadReference {

  /**
   * Creates and validates a reference to a config.
   *
   * @param config the name or id of the config
   * @param file the path, owner and permissions of the file inside the task
   * @param onChange how a new version affects running tasks; null means {@link
   *     ChangePolicy#RESTART}
   * @throws InvalidSpecException if the config name or the file is missing
   */
  public ConfigReference {
    onChange = Copies.or(onChange, ChangePolicy.RESTART);
    Check.of("ConfigReference")
        .that(
            config != null && !config.isBlank(),
            Fault.Code.MISSING,
            "config",
            config,
            "the name of a config")
        .present(file, "file")
        .orThrow();
  }

  /**
   * {@return a reference that provides the config as the file {@code /<config>}, readable by all
   * users} A new version of the config replaces the running tasks.
   *
   * @param config the name of the config
   * @throws InvalidSpecException if the name is blank or is not a valid file name
   */
  public static ConfigReference of(String config) {
    return new ConfigReference(config, FileTarget.of(config), ChangePolicy.RESTART);
  }

  @Override
  public String target() {
    return config;
  }
}
