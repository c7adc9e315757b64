package io.swarm4j.store.internal.codec;

import io.swarm4j.model.ConflictException;

/**
 * Thrown when a value contains something that the swarm's current feature level does not support.
 */
public final class FeatureLevelException extends ConflictException {
  private static final long serialVersionUID = 1L;

  private final int needed;

  FeatureLevelException(String what, int needed, int level) {
    super(what + " needs feature level " + needed + ", and the swarm is at level " + level);
    this.needed = needed;
  }

  /**
   * Returns the feature level that the swarm would need in order to support the data that caused
   * this exception.
   */
  public int needed() {
    return needed;
  }
}
