package io.swarm4j.model;

/** A reference that makes a secret or config available to a task as a file. */
public sealed interface PayloadReference permits SecretReference, ConfigReference {

  /**
   * {@return the name or id of the secret or config} A plain name follows the latest version, and
   * {@code name@version} pins a version.
   */
  String target();

  /** {@return the path, owner and permissions of the file inside the task} */
  FileTarget file();

  /** {@return the policy that specifies how a new version affects running tasks} */
  ChangePolicy onChange();

  /** {@return whether this reference is to a secret rather than a config} */
  default boolean isSecret() {
    return this instanceof SecretReference;
  }

  /**
   * {@return the absolute path of the file inside the task} A relative name is resolved against
   * {@code /run/secrets/} for a secret, and against {@code /} for a config.
   */
  default String path() {
    return file().pathIn(isSecret() ? FileTarget.SECRETS : "/");
  }

  /**
   * {@return whether this reference follows new versions of the given secret or config} This is the
   * case if the reference names that secret or config and is not pinned to a version.
   *
   * @param news a new version of a secret or config
   */
  default boolean follows(PayloadVersion news) {
    return isSecret() == news.secret() && target().equalsIgnoreCase(news.name());
  }
}
