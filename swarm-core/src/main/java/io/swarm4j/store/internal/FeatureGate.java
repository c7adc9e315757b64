package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.codec.FeatureLevelException;
import io.swarm4j.store.internal.codec.RecordCodec;
import org.jspecify.annotations.Nullable;

/**
 * Prevents writes that some node of the swarm could not read. The feature level is the version of
 * the stored data format. When a write needs a higher level and all nodes support that level, this
 * class raises the swarm's level in the same transaction.
 *
 * @since 0.2.0
 */
public final class FeatureGate {
  /**
   * Creates the {@link RecordCodec} lazily, on first use. The codec is needed only while a swarm
   * still stores its data in the format of an older Swarm4J version.
   */
  private static final class Older {
    private static final RecordCodec CODEC = RecordCodec.create();
  }

  private FeatureGate() {}

  /**
   * Returns the object in a form that can be stored at the swarm's feature level. If there is no
   * such form, raises the feature level first.
   *
   * @param before the currently stored version of the object, or null if the object is new
   * @throws ConflictException if the object needs a level that some nodes do not support; the
   *     message names those nodes
   */
  static <T extends StoreObject> T admit(Transaction tx, T object, @Nullable StoreObject before) {
    int level = tx.cluster().featureLevel();
    if (level == FeatureLevel.LATEST) {
      return object;
    }

    try {
      return older(object, before, level);
    } catch (FeatureLevelException unknown) {
      String why = String.valueOf(unknown.getMessage());
      LevelRaise.require(tx, unknown.needed(), "a write (" + why + ")", why);
      return older(object, null, unknown.needed());
    }
  }

  @SuppressWarnings("unchecked") // An older form of an object has the same type.
  private static <T extends StoreObject> T older(
      T object, @Nullable StoreObject before, int level) {
    T form = (T) Older.CODEC.atLevel(StoreObject.class, object, before, level);
    return form instanceof Cluster cluster && cluster.featureLevel() < level
        ? (T) cluster.withFeatureLevel(level)
        : form;
  }

  /**
   * Raises the swarm's feature level to the latest level. Afterwards, nodes that support only an
   * earlier level can no longer be members.
   *
   * @throws ConflictException if some nodes do not support the latest level; the message names
   *     those nodes
   */
  public static void finishUpgrade(Transaction tx) {
    LevelRaise.require(
        tx, FeatureLevel.LATEST, "finishing the upgrade", "the upgrade cannot be finished");
  }
}
