package io.swarm4j.agent.internal;

import io.swarm4j.model.internal.ImageSupport;

/**
 * Normalizes image references for runtimes that look images up in their own table instead of
 * pulling them.
 */
public final class ImageNames {
  private ImageNames() {}

  /**
   * Returns a reference in the form {@code name:tag}. A digest and the prefixes {@code docker.io/}
   * and {@code library/} are removed, and the tag {@code latest} is added if there is no tag.
   */
  public static String normalized(String reference) {
    return ImageSupport.normalized(reference);
  }

  /** Returns the normalized reference without its tag. */
  public static String repository(String reference) {
    String text = normalized(reference);
    return text.substring(0, text.lastIndexOf(':'));
  }
}
