package io.swarm4j.examples.terminal;

/** Shortens the error messages of tasks for display in a terminal. */
public final class Reasons {
  private static final String OTHER_IMAGES =
      " \\(registered: [^)]*\\)(; register .*? swarm-docker)?";

  private Reasons() {}

  /** Returns an error message without the list of registered images that it may contain. */
  public static String brief(String reason) {
    return reason.replaceAll(OTHER_IMAGES, "");
  }
}
