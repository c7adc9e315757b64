package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an update or rollback.
 *
 * @param state its state
 * @param startedAt when it began
 * @param completedAt when it ended; null while it is in progress
 * @param message text as in Docker
 */
public record UpdateStatus(
    State state, Instant startedAt, @Nullable Instant completedAt, String message) {

  /** The states of an update or rollback, with Docker's names. */
  public enum State {
    UPDATING,
    PAUSED,
    COMPLETED,
    ROLLBACK_STARTED,
    ROLLBACK_PAUSED,
    ROLLBACK_COMPLETED
  }
}
