package io.swarm4j.docker.internal.helper;

import org.jspecify.annotations.Nullable;

/** Names the image of helper containers. */
public final class HelperImage {
  private static final String PROPERTY = "swarm4j.helper-image";
  private static final String VARIABLE = "SWARM4J_HELPER_IMAGE";

  public static final String DEFAULT = "python:3.13-alpine";

  /** The remedy for a helper image that is missing or does not work. */
  public static final String CHOOSE =
      "name an image that has python3 with -D" + PROPERTY + " or " + VARIABLE;

  private HelperImage() {}

  /** Returns the image that the user has chosen, or null if there is none. */
  public static @Nullable String chosen() {
    return System.getProperty(PROPERTY, System.getenv(VARIABLE));
  }
}
