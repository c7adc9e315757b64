package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.ImageSupport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler filter that accepts only the nodes that can best obtain a task's image, as ranked
 * by {@link ImageSupport}. For example, a node that would have to pull the image is rejected if
 * another eligible node has it registered. Unlike with other filters, the result for one node can
 * therefore depend on the other nodes. If all nodes support the same images, the filter accepts
 * them all.
 */
final class ImageCensus {
  private static final Images ANY = new Images(List.of(), true);

  private final Map<NodeId, Node> nodes = new HashMap<>();
  private final Map<Images, Integer> offers = new HashMap<>();
  private final Map<Needs, ImageSupport> best = new HashMap<>();

  /**
   * Records which images a node supports, after the node has changed.
   *
   * @param now the node, or null if it was removed
   * @return whether the change may also alter the result of {@link #accepts} for other nodes
   */
  boolean update(NodeId id, @Nullable Node now) {
    Node before = now == null ? nodes.remove(id) : nodes.put(id, now);
    if (before != null && now != null && !NodeTable.differsInProperties(before, now)) {
      return false;
    }
    boolean wasMixed = isMixed();
    if (before != null) {
      offers.computeIfPresent(offer(before), (_, count) -> count == 1 ? null : count - 1);
    }
    if (now != null) {
      offers.merge(offer(now), 1, Integer::sum);
    }
    best.clear();
    return wasMixed || isMixed();
  }

  boolean accepts(Needs needs, Node node, Predicate<Node> eligible) {
    return !isMixed()
        || best.computeIfAbsent(
                needs, _ -> ImageSupport.best(nodes.values(), eligible, needs.image()))
            .isMetBy(node, needs.image());
  }

  /**
   * Removes the cache entry that records how well the best eligible nodes support the image in
   * {@code needs}. Called when no task has these placement requirements any more.
   */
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
