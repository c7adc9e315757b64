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
   *     allow one more
   */
  JobRun run(String job, Map<String, String> parameters);

  /** Asynchronous version of {@link #run}. */
  CompletionStage<JobRun> runAsync(String job, Map<String, String> parameters);

  /**
   * Runs a job once and returns its {@linkplain #result result}, on any manager. A call waits for
   * its turn if the job has as many runs as it may. It starts one run, also if the leader changes
   * meanwhile; if the node of its task is lost, the task is repeated on another.
   *
   * @param parameters parameters by name, 4 KiB in all; their values are no templates
   * @return the result; an empty string if the job has left none
   * @throws io.swarm4j.model.InvalidSpecException as {@link #run} does
   * @throws io.swarm4j.model.ConflictException if the run has failed, was cancelled or has passed
   *     its deadline, with the error of its task
   * @throws io.swarm4j.model.UnavailableException if the time is up. The run is then cancelled as
   *     far as a leader can be reached, but may have done its work
   */
  default String call(String job, Map<String, String> parameters, Duration timeout) {
    throw new UnsupportedOperationException("call");
  }

  /** Asynchronous version of {@link #call}. */
  default CompletionStage<String> callAsync(
      String job, Map<String, String> parameters, Duration timeout) {
    throw new UnsupportedOperationException("callAsync");
  }

  /**
   * What a run has {@linkplain io.swarm4j.agent.jvm.JvmTask#result answered}; of several tasks, the
   * one in the first slot that has. Empty until then.
   *
   * @throws io.swarm4j.model.NotFoundException if the swarm no longer keeps the run
   */
  default Optional<String> result(String job, int iteration) {
    throw new UnsupportedOperationException("result");
  }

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
