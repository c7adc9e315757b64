package io.swarm4j.model.internal;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.SwarmException;

/**
 * Thrown when the state of a swarm has a {@link FeatureLevel} that is too high for this version of
 * Swarm4J.
 *
 * @since 0.2.0
 */
public final class UnknownLevelException extends SwarmException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception whose message names the swarm's level and the highest supported level.
   *
   * @param level the feature level of the swarm
   */
  public UnknownLevelException(int level) {
    super(
        "the swarm is at feature level "
            + level
            + ", and this version knows levels up to "
            + FeatureLevel.LATEST
            + " only; run the newer Swarm4J version that raised the level");
  }
}
