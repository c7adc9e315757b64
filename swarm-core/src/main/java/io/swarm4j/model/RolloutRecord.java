package io.swarm4j.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The history entry for one rolling update or rollback of a service. Unlike {@link UpdateStatus},
 * it is kept when the service changes again.
 *
 * @param kind whether this was an update or a rollback
 * @param fromVersion the version of the spec before the rollout
 * @param toVersion the version of the spec that was rolled out
 * @param startedAt the time at which the rollout started
 * @param endedAt the time at which the rollout reached its outcome, or null while it is in progress
 * @param outcome the result of the rollout
 * @param cause the reason why the rollout paused or failed. For a rollback that is in progress or
 *     has succeeded, this is the reason for the rollback. Otherwise it is empty
 */
public record RolloutRecord(
    Kind kind,
    long fromVersion,
    long toVersion,
    Instant startedAt,
    @Nullable Instant endedAt,
    Outcome outcome,
    String cause) {

  /** Distinguishes updates from requested and automatic rollbacks. */
  public enum Kind {
    /** An update to a spec that a user submitted. */
    UPDATE,
    /** A rollback to an earlier spec that a user requested. */
    ROLLBACK,
    /** A rollback to an earlier spec that the swarm started because an update failed. */
    AUTOMATIC_ROLLBACK
  }

  /** The result of a rolling update or rollback. */
  public enum Outcome {
    /** The rollout is in progress. */
    UNDER_WAY,
    /** The rollout has finished, and all tasks run the new spec. */
    COMPLETED,
    /** The rollout failed and is paused until a user resumes or replaces it. */
    PAUSED,
    /** The rollout failed, and the service was rolled back to an earlier spec. */
    FAILED,
    /** The spec changed again before the rollout finished. */
    SUPERSEDED
  }

  /**
   * {@return a copy of this record with the given outcome}
   *
   * @param newOutcome the result of the rollout
   * @param at the time at which the rollout reached the outcome
   * @param newCause the reason for the outcome, or an empty string
   */
  public RolloutRecord ended(Outcome newOutcome, Instant at, String newCause) {
    return new RolloutRecord(kind, fromVersion, toVersion, startedAt, at, newOutcome, newCause);
  }

  /**
   * {@return a copy of this record that marks the rollout as in progress again} This is used when a
   * paused rollout resumes.
   */
  public RolloutRecord resumed() {
    return new RolloutRecord(kind, fromVersion, toVersion, startedAt, null, Outcome.UNDER_WAY, "");
  }
}
