package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.TaskSpec;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes that get new tasks of a spec as far as its image goes; see {@link ImageSupport}. */
public final class ImageNodes implements Predicate<Node> {
  private final Iterable<Node> nodes;
  private final TaskSpec spec;
  private final String image;
  private @Nullable ImageSupport best;

  /** Looks at the other nodes once, and only when a node has not registered the image itself. */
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
