package io.swarm4j.examples.terminal;

/** Why tasks do not run, in words for a user at a terminal. */
public final class Reasons {
  private static final String OTHER_IMAGES = " \\(registered: [^)]*\\)";

  private Reasons() {}

  /** A reason without the names of all images that would have been there. */
  public static String brief(String reason) {
    return reason.replaceAll(OTHER_IMAGES, "");
  }
}
