package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Images;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How a node can get an image, from worst to best.
 *
 * <p>Of the nodes that a service allows, those with the best support get its new tasks. So a name
 * that is registered as Java code is never asked of a registry. If no node has the image, all are
 * equal: the task is placed, and its node rejects it with the reason, which also fails an update.
 */
public enum ImageSupport {
  LACKS,
  PULLS,
  REGISTERED;

  /** {@code name:tag} without a digest and the prefixes of the default registry. */
  public static String normalized(String reference) {
    int digest = reference.indexOf('@');
    String text = digest < 0 ? reference : reference.substring(0, digest);
    text = without("library/", without("docker.io/", text));
    return text.lastIndexOf(':') > text.lastIndexOf('/') ? text : text + ":latest";
  }

  private static String without(String prefix, String text) {
    return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
  }

  /**
   * The support of one node; one that did not say is taken to pull.
   *
   * @param image a normalized reference
   */
  public static ImageSupport of(@Nullable Images offered, String image) {
    if (offered == null) {
      return PULLS;
    } else if (offered.registered().contains(image)) {
      return REGISTERED;
    }
    return offered.pulls() ? PULLS : LACKS;
  }

  /** The best support among the allowed nodes, also those that are down or drained for now. */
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

  /** Whether a node is as good as this. One that did not say is: it is of an earlier version. */
  public boolean isMetBy(Node node, String image) {
    Images offered = node.description().images();
    return offered == null || of(offered, image).compareTo(this) >= 0;
  }
}
