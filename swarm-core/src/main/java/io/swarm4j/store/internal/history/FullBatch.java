package io.swarm4j.store.internal.history;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A batch of commits in the change history that accepts no further commits. The batch is packed
 * into a compact encoding lazily, by the first thread that needs that encoding. This class is
 * thread-safe.
 */
final class FullBatch {
  private final int weight;
  private final Instant at;
  private volatile @Nullable UnpackedSteps waiting;
  private @Nullable PackedSteps packed;

  FullBatch(UnpackedSteps steps) {
    this.weight = steps.weight();
    this.at = steps.at();
    this.waiting = steps;
  }

  /** Returns the time of the last commit in this batch. */
  Instant at() {
    return at;
  }

  /**
   * Returns the estimated space that this batch of commits takes in the change history. A weight of
   * 1 corresponds to the size of one task update.
   */
  int weight() {
    return weight;
  }

  boolean isPacked() {
    return waiting == null;
  }

  synchronized PackedSteps pack() {
    UnpackedSteps steps = waiting;
    if (steps != null) {
      packed = steps.pack();
      waiting = null;
    }
    return Objects.requireNonNull(packed);
  }
}
