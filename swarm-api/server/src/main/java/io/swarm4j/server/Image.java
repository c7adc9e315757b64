package io.swarm4j.server;

/** The image of this program for container engines. */
final class Image {
  private Image() {}

  /** Whether this process runs in it: the engine keeps its output, and it has few commands. */
  static boolean runsThisProcess() {
    return System.getenv("SWARM4J_IMAGE") != null;
  }
}
