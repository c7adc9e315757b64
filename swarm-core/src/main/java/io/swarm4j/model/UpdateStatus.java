package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a service's rolling update or rollback.
 *
 * @param state the state of the update or rollback
 * @param startedAt the time at which it started
 * @param completedAt the time at which it finished, or null while it is in progress
 * @param message a description of the progress in Docker's wording
 */
public record UpdateStatus(
    State state, Instant startedAt, @Nullable Instant completedAt, String message) {

  /** The state of a rolling update or rollback. The names are the same as in Docker. */
  public enum State {
    /** The update is in progress. */
    UPDATING,
    /** The update is paused until a user intervenes. */
    PAUSED,
    /** The update has finished. */
    COMPLETED,
    /** A rollback is in progress. */
    ROLLBACK_STARTED,
    /** The rollback has failed and is paused until a user intervenes. */
    ROLLBACK_PAUSED,
    /** The rollback has finished. */
    ROLLBACK_COMPLETED
  }
}
