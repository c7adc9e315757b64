package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a node's access to a spec's image qualifies the node for new tasks. A node
 * qualifies if no node that the constraints and filters allow has a better way to obtain the image.
 * {@link ImageSupport} ranks those ways.
 */
public final class ImageNodes implements Predicate<Node> {
  private final Iterable<Node> nodes;
  private final Predicate<Node> allowed;
  private final String image;
  private @Nullable ImageSupport best;

  /**
   * Creates a predicate that tests whether a node qualifies to run the spec's image. A node that
   * has registered the image as local code always qualifies. Any other node must be compared with
   * all {@code nodes}, which are scanned once, when the first such node is tested.
   */
  public ImageNodes(
      Iterable<Node> nodes, ServiceSpec spec, BiPredicate<ServiceSpec, Node> eligibility) {
    this.nodes = nodes;
    this.allowed = node -> eligibility.test(spec, node);
    this.image = ImageSupport.normalized(spec.task().container().image());
  }

  @Override
  public boolean test(Node node) {
    if (ImageSupport.REGISTERED.isMetBy(node, image)) {
      return true;
    }
    if (best == null) {
      best = ImageSupport.best(nodes, allowed, image);
    }
    return best.isMetBy(node, image);
  }
}
