package io.swarm4j.store.history;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sealed batch of history entries, compressed lazily by the first thread that needs it.
 * Thread-safe.
 */
final class FullBatch {
  private final int weight;
  private final Instant at;
  private volatile @Nullable Recent waiting;
  private @Nullable PackedSteps packed;

  FullBatch(Recent steps) {
    this.weight = steps.weight();
    this.at = steps.at();
    this.waiting = steps;
  }

  /** When the last of them was made. */
  Instant at() {
    return at;
  }

  /** The room that they take, in changes of tasks. */
  int weight() {
    return weight;
  }

  boolean isPacked() {
    return waiting == null;
  }

  synchronized PackedSteps pack() {
    Recent steps = waiting;
    if (steps != null) {
      packed = steps.pack();
      waiting = null;
    }
    return Objects.requireNonNull(packed);
  }
}
