package io.swarm4j.examples.containers;

import org.jspecify.annotations.Nullable;

/** What a user has chosen for the next start of the application. */
final class Setup {
  /** The name of the working directory below {@code /srv/user}. */
  String folder = "terminal";

  /** The name of the database's service. */
  String database = "db";

  String databaseImage = "localhost/shop/postgres:latest";
  String webImage = "localhost/shop/adminer:latest";
  String design = "nette";

  /** The content of the secret. The database keeps the password with which it was created. */
  String secret = "tutorial";

  /** Whether the application gets an empty {@code /tmp} of its own. */
  boolean privateTmp;

  /** Whether this start follows the advice to prune the services that have left the file. */
  boolean prunes;

  /** The release of Swarm4J that the application uses, or null for this checkout. */
  @Nullable String release;

  String directory() {
    return "/srv/user/" + folder;
  }
}
