package io.swarm4j.model.internal;

import io.swarm4j.model.Id;
import java.util.Locale;

/**
 * The names under which an engine keeps the images that the swarm has built for a scope. Their host
 * can never resolve, so no tenant can choose such a name for a pull, and no node asks a registry
 * for it.
 */
public final class BuiltImages {
  private static final String HOST = "swarm4j.invalid/";

  private BuiltImages() {}

  /**
   * Returns the repository for an image.
   *
   * @param owner the id of the scope, or of the swarm for the default scope
   * @param given the name that the user has given, whose last part stays readable
   */
  public static String repository(Id owner, String given) {
    String last =
        new ImageReference(given).repository().replaceFirst(".*/", "").toLowerCase(Locale.ROOT);
    String words = String.join("-", last.replaceAll("[^a-z0-9]+", " ").strip().split(" ", -1));
    return HOST + owner + "/" + (words.isEmpty() ? "image" : words);
  }

  public static boolean includes(String image) {
    return image.startsWith(HOST);
  }

  public static boolean belongsTo(String image, Id owner) {
    return image.startsWith(HOST + owner + "/");
  }
}
