package io.swarm4j.store.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.store.Transaction;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a swarm's feature level. A higher level ends the way back to earlier versions, so an
 * operation asks only for the level that it needs, and each raise is logged with its cause.
 */
public final class LevelRaise {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureLevel.class);

  private LevelRaise() {}

  /**
   * Raises the swarm to the given level, unless the swarm has that level already.
   *
   * @param operation what needs the level, as the subject of a sentence
   * @param refusal the beginning of the error's message if some nodes do not support the level
   * @throws ConflictException if some nodes do not support the level
   */
  public static void require(Transaction tx, int level, String operation, String refusal) {
    if (tx.cluster().featureLevel() < level) {
      requireSupport(tx.nodes(), level, refusal);
      // The transaction can still fail or be a dry run, so the message states a condition.
      LOG.warn(
          "{} raises the feature level from {} to {}; once that is stored, no node can return to a"
              + " version with a lower level",
          operation,
          tx.cluster().featureLevel(),
          level);
      tx.put(tx.cluster().withFeatureLevel(level));
    }
  }

  private static void requireSupport(Collection<Node> nodes, int level, String refusal) {
    List<String> lagging = FeatureLevel.lagging(nodes, level);
    if (!lagging.isEmpty()) {
      throw new ConflictException(
          refusal
              + ": these nodes do not support feature level "
              + level
              + " yet, or are down: "
              + String.join(", ", lagging)
              + "; upgrade them, or start those that are down, or remove those that will not"
              + " return, and try again");
    }
  }
}
