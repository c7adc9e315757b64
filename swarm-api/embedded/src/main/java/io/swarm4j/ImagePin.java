package io.swarm4j;

import org.jspecify.annotations.Nullable;

/**
 * The image tag of a service, the digest to which its tasks are pinned, and the digest that the tag
 * refers to now. {@link Services#image} returns it.
 *
 * @param tag the tag in the spec, such as {@code team/app:1.2}
 * @param digest the digest that the tag had when the spec was stored, or null if it was unknown, in
 *     which case each node pulls the tag itself
 * @param current the digest that the tag refers to now, or null if it is unknown
 */
public record ImagePin(String tag, @Nullable String digest, @Nullable String current) {

  /**
   * Returns whether the tag now refers to a different image from the one that the tasks run.
   *
   * @return true if both digests are known and they differ
   */
  public boolean hasMoved() {
    return digest != null && current != null && !digest.equals(current);
  }
}
