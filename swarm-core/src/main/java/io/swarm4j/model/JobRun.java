package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.RecordText;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a job.
 *
 * @param iteration the number of the run, starting at 1. The run's tasks have the same {@link
 *     Task#iteration()}
 * @param specVersion the version of the job's spec that the run uses
 * @param firstSlot the number of the run's first slot, if the job is replicated rather than global
 * @param due the time for which the run was scheduled, or null if it was not started by a schedule
 * @param startedAt the time at which the run started
 * @param endedAt the time at which the run finished, or null while it is active
 * @param state the progress or outcome of the run
 * @param message a human-readable description of the state
 * @param parameters the parameters that were passed to the run, without the policy's defaults
 * @param reachesLaterNodes whether nodes that join after this run of a global job has finished also
 *     execute it. The value is false while the run is active, and for runs that finished under
 *     version 0.1.0
 */
@RecordBuilder
public record JobRun(
    int iteration,
    long specVersion,
    int firstSlot,
    @Nullable Instant due,
    Instant startedAt,
    @Nullable Instant endedAt,
    State state,
    String message,
    Map<String, String> parameters,
    boolean reachesLaterNodes)
    implements JobRunBuilder.With {

  /**
   * Creates a job run. A null map of parameters is treated as empty.
   *
   * @param iteration the number of the run, starting at 1
   * @param specVersion the version of the job's spec that the run uses
   * @param firstSlot the number of the run's first slot, if the job is replicated rather than
   *     global
   * @param due the time for which the run was scheduled, or null if it was not started by a
   *     schedule
   * @param startedAt the time at which the run started
   * @param endedAt the time at which the run finished, or null while it is active
   * @param state the progress or outcome of the run
   * @param message a human-readable description of the state
   * @param parameters the parameters that were passed to the run, without the policy's defaults
   * @param reachesLaterNodes whether nodes that join after this run of a global job has finished
   *     also execute it
   * @since 0.2.0
   */
  public JobRun {
    parameters = Copies.map(parameters);
  }

  /** The progress or outcome of a job run. */
  public enum State {
    /** The run is in progress. */
    RUNNING,
    /** All required tasks of the run have completed successfully. */
    COMPLETED,
    /** A task of the run has failed and will not be retried. */
    FAILED,
    /** The run was stopped because it exceeded its deadline. */
    TIMED_OUT,
    /** The run was stopped on request, or was replaced by a newer run. */
    CANCELLED,
    /**
     * The run was due, but did not start because another run was active, or because it was missed.
     * One entry stands for all missed runs of an outage.
     */
    SKIPPED
  }

  /** {@return whether this run is still in progress} */
  public boolean isActive() {
    return state == State.RUNNING;
  }

  /**
   * {@return a copy of this run that is marked as finished}
   *
   * @param how the outcome of the run
   * @param at the time at which the run finished
   * @param why a human-readable description of the outcome
   */
  public JobRun ended(State how, Instant at, String why) {
    return with(run -> run.state(how).endedAt(at).message(why).reachesLaterNodes(true));
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
