package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.TaskSpec;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a node's access to a spec's image qualifies the node for new tasks. A node
 * qualifies if no node that the spec's placement allows has a better way to obtain the image.
 * {@link ImageSupport} ranks those ways.
 */
public final class ImageNodes implements Predicate<Node> {
  private final Iterable<Node> nodes;
  private final TaskSpec spec;
  private final String image;
  private @Nullable ImageSupport best;

  /**
   * Creates a predicate for the image of the given spec. The nodes are scanned at most once, and
   * only if a tested node has not registered the image.
   */
  public ImageNodes(Iterable<Node> nodes, TaskSpec spec) {
    this.nodes = nodes;
    this.spec = spec;
    this.image = ImageSupport.normalized(spec.container().image());
  }

  @Override
  public boolean test(Node node) {
    if (ImageSupport.REGISTERED.isMetBy(node, image)) {
      return true;
    }
    if (best == null) {
      best = ImageSupport.best(nodes, spec.placement()::allows, image);
    }
    return best.isMetBy(node, image);
  }
}
