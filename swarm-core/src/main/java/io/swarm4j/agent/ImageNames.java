package io.swarm4j.agent;

import io.swarm4j.model.internal.ImageSupport;

/** Image references of the runtimes that have a registry of their own. */
public final class ImageNames {
  private ImageNames() {}

  /**
   * {@code name:tag} without what does not tell images apart there: a digest, and the prefixes
   * {@code docker.io/} and {@code library/}; the tag {@code latest} where there is none.
   */
  public static String normalized(String reference) {
    return ImageSupport.normalized(reference);
  }

  /** The normalized reference without its tag. */
  public static String repository(String reference) {
    String text = normalized(reference);
    return text.substring(0, text.lastIndexOf(':'));
  }
}
