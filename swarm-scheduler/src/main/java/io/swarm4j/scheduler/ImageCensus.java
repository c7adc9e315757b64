package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.ImageSupport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes get the tasks of an image; see {@link ImageSupport}. Unlike other filters, the answer
 * for one node depends on the others, but only in a swarm whose nodes offer different images.
 */
final class ImageCensus {
  private static final Images ANY = new Images(List.of(), true);

  private final Map<NodeId, Node> nodes = new HashMap<>();
  private final Map<Images, Integer> offers = new HashMap<>();
  private final Map<Needs, ImageSupport> best = new HashMap<>();

  /**
   * Takes in a node as it is now, or null for one that is gone.
   *
   * @return whether the answers for other nodes may have changed
   */
  boolean update(NodeId id, @Nullable Node now) {
    Node before = now == null ? nodes.remove(id) : nodes.put(id, now);
    if (before != null && now != null && !NodeTable.differsInNature(before, now)) {
      return false;
    }
    boolean wasMixed = isMixed();
    if (before != null) {
      offers.computeIfPresent(offer(before), (offer, count) -> count == 1 ? null : count - 1);
    }
    if (now != null) {
      offers.merge(offer(now), 1, Integer::sum);
    }
    best.clear();
    return wasMixed || isMixed();
  }

  boolean accepts(Needs needs, Node node) {
    return !isMixed()
        || best.computeIfAbsent(
                needs, any -> ImageSupport.best(nodes.values(), needs::allow, needs.image()))
            .isMetBy(node, needs.image());
  }

  /** Drops what is known for needs that no task has any more. */
  void forget(Needs needs) {
    best.remove(needs);
  }

  private boolean isMixed() {
    return offers.size() > 1;
  }

  private static Images offer(Node node) {
    Images said = node.description().images();
    return said == null ? ANY : said;
  }
}
