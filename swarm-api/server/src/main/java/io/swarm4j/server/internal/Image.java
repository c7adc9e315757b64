package io.swarm4j.server.internal;

/** Detects whether this program runs in its own container image. */
final class Image {
  private Image() {}

  /**
   * Returns whether this process runs in the swarm4j container image. In that case the container
   * engine stores the process's output, and few external commands are available.
   */
  static boolean runsThisProcess() {
    return System.getenv("SWARM4J_IMAGE") != null;
  }
}
