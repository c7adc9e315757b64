package io.swarm4j.store;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Internal;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.codec.FeatureLevelException;
import io.swarm4j.store.codec.RecordCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps out of the state what some node of the swarm does not understand, and raises the swarm's
 * feature level when something needs it and all nodes know it.
 */
@Internal
public final class FeatureGate {
  /** Made at first use: only a swarm below the latest level needs it. */
  private static final class Older {
    private static final RecordCodec CODEC = RecordCodec.create();
  }

  private FeatureGate() {}

  /**
   * The form in which an object may be written.
   *
   * @param before what is stored of it; null if it is new
   * @throws ConflictException if it needs a level that some nodes do not know, naming them
   */
  static <T extends StoreObject> T admit(Transaction tx, T object, @Nullable StoreObject before) {
    int level = tx.cluster().featureLevel();
    if (level == FeatureLevel.LATEST) {
      return object;
    }
    try {
      return older(object, before, level);
    } catch (FeatureLevelException unknown) {
      raise(tx, unknown.needed(), String.valueOf(unknown.getMessage()));
      return older(object, null, unknown.needed());
    }
  }

  @SuppressWarnings("unchecked") // an older form of an object has the same type
  private static <T extends StoreObject> T older(
      T object, @Nullable StoreObject before, int level) {
    T form = (T) Older.CODEC.atLevel(StoreObject.class, object, before, level);
    return form instanceof Cluster cluster && cluster.featureLevel() < level
        ? (T) cluster.withFeatureLevel(level)
        : form;
  }

  /**
   * Raises the swarm's level to the newest one: no node of an earlier version can be a member any
   * more.
   *
   * @throws ConflictException if some nodes do not know it, naming them
   */
  public static void finishUpgrade(Transaction tx) {
    if (tx.cluster().featureLevel() < FeatureLevel.LATEST) {
      raise(tx, FeatureLevel.LATEST, "the upgrade is not finished");
    }
  }

  private static void raise(Transaction tx, int level, String why) {
    List<String> lagging = FeatureLevel.lagging(tx.nodes(), level);
    if (!lagging.isEmpty()) {
      throw new ConflictException(
          why
              + ": these nodes do not know feature level "
              + level
              + " yet, or cannot be asked: "
              + String.join(", ", lagging)
              + "; upgrade them, or start those that are down, and try again");
    }
    tx.put(tx.cluster().withFeatureLevel(level));
  }
}
