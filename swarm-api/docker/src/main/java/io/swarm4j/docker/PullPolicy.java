package io.swarm4j.docker;

/**
 * Determines when a node pulls an image from its registry. An image that is referenced by digest or
 * id cannot change, so it is never pulled again once the node has it.
 */
public enum PullPolicy {
  /** Pulls an image only if the node does not have it. */
  MISSING,
  /**
   * Pulls the image before each task, as Docker does. If the pull fails, the node uses its local
   * copy.
   */
  ALWAYS,
  /** Never pulls an image. The node's operator must provide the images. */
  NEVER
}
