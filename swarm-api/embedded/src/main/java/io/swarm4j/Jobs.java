package io.swarm4j;

import io.swarm4j.model.JobRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs of the services that are jobs.
 *
 * <p>You create, change and remove a job like any other service, see {@link Services}. Its mode
 * makes it a job, and its {@link io.swarm4j.model.JobPolicy} says when it runs. Thread-safe.
 */
public interface Jobs {

  /**
   * Starts a run now.
   *
   * @param parameters parameters by name; the others have the job's defaults
   * @return the run, which continues in the background
   * @throws io.swarm4j.model.InvalidSpecException if the service is no job, or if parameters are
   *     unknown or missing
   * @throws io.swarm4j.model.ConflictException if another run has not ended and the job does not
   *     allow two
   */
  JobRun run(String job, Map<String, String> parameters);

  /** Asynchronous version of {@link #run}. */
  CompletionStage<JobRun> runAsync(String job, Map<String, String> parameters);

  /**
   * Stops a run with all its tasks. A run that has ended does not change.
   *
   * @param iteration number of the run
   */
  JobRun cancel(String job, int iteration);

  /** Asynchronous version of {@link #cancel}. */
  CompletionStage<JobRun> cancelAsync(String job, int iteration);

  /** The runs that the swarm still keeps, newest first, including skipped ones. */
  List<JobRun> runs(String job);

  /** The time of the next scheduled run; empty if there is none. */
  Optional<Instant> next(String job);

  /**
   * Waits until a run has ended.
   *
   * @return the run; it has not ended yet if the timeout was too short
   */
  @CheckReturnValue
  JobRun await(String job, int iteration, Duration timeout);

  /** Asynchronous version of {@link #await}. */
  @CheckReturnValue
  CompletionStage<JobRun> awaitAsync(String job, int iteration, Duration timeout);
}
