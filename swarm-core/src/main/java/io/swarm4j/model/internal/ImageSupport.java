package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Images;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which a node can obtain an image, ordered from worst to best. A node either lacks the
 * image, can pull it from a registry, or has it registered locally.
 *
 * <p>Among the nodes on which a service may run, only the nodes with the best value receive the
 * service's new tasks. If one of them has the image name registered as Java code, the image is
 * therefore never pulled from a registry. If no node can obtain the image, the task is scheduled
 * anyway. Its node then rejects the task with an explanation, which also makes a rolling update
 * fail.
 */
public enum ImageSupport {
  LACKS,
  PULLS,
  REGISTERED;

  /**
   * Normalizes an image reference to {@code name:tag}. This removes any digest and the default
   * registry's prefixes, and adds the tag {@code latest} if there is none.
   */
  public static String normalized(String reference) {
    return new ImageReference(reference).asRegistered();
  }

  /**
   * Returns how a node can obtain an image.
   *
   * @param offered the images that the node has reported, or null if it has reported none, in which
   *     case it is assumed to pull images
   * @param image a normalized image reference
   */
  public static ImageSupport of(@Nullable Images offered, String image) {
    if (offered == null) {
      return PULLS;
    } else if (offered.registered().contains(image)) {
      return REGISTERED;
    }
    return offered.pulls() ? PULLS : LACKS;
  }

  /**
   * Returns the best image support that any node accepted by {@code allowed} offers. Having the
   * image registered is better than pulling it, and pulling it is better than lacking it. Nodes
   * that are currently down or drained count too.
   */
  public static ImageSupport best(Iterable<Node> nodes, Predicate<Node> allowed, String image) {
    ImageSupport best = LACKS;
    for (Node node : nodes) {
      ImageSupport own = of(node.description().images(), image);
      if (own.compareTo(best) > 0 && allowed.test(node)) {
        if (own == REGISTERED) {
          return own;
        }
        best = own;
      }
    }
    return best;
  }

  /**
   * Returns whether the node's way of obtaining the image ranks at least as high as this constant.
   * For example, {@code PULLS} is met by a node that pulls images or has the image registered.
   *
   * <p>A node that has not reported its images always qualifies.
   */
  public boolean isMetBy(Node node, String image) {
    Images offered = node.description().images();
    return offered == null || of(offered, image).compareTo(this) >= 0;
  }
}
