package io.swarm4j;

import io.swarm4j.model.JobRun;
import java.util.List;
import java.util.Map;

/**
 * Lets an operator inspect and control the {@linkplain Workers declared workers} of an application.
 * Obtain an instance from {@link Swarm#workers()} on any member.
 *
 * <pre>{@code
 * swarm.workers().pause("report");
 * System.out.println(swarm.workers().get("report").lastError());
 * swarm.workers().resume("report");
 * }</pre>
 *
 * <p>The methods throw {@link io.swarm4j.model.NotFoundException} if there is no such worker or the
 * run is no longer kept, and {@link io.swarm4j.model.UnavailableException} if the cluster has no
 * majority. The methods for runs throw {@link io.swarm4j.model.InvalidSpecException} for a
 * singleton or a sharded worker. Implementations are thread-safe. See {@code
 * docs/operating-workers.md} in the manual.
 *
 * @since 0.8.0
 */
public interface WorkerOperations {

  /** {@return the status of all workers, sorted by name} */
  List<WorkerStatus> list();

  /**
   * {@return the status of one worker}
   *
   * @param worker the name of the worker
   */
  WorkerStatus get(String worker);

  /**
   * Pauses a worker until it is resumed, whatever is restarted or deployed meanwhile. A singleton
   * or shard loses its lease, a schedule starts no runs, and the calls of a job wait. Active runs
   * continue. Pausing a paused worker has no effect.
   *
   * <p>This method does not wait for the code to end, which it has when {@link
   * WorkerStatus#members} is empty.
   *
   * @param worker the name of the worker
   */
  void pause(String worker);

  /**
   * Resumes a worker without the runs that were due during its pause. Resuming a worker that is not
   * paused has no effect.
   *
   * @param worker the name of the worker
   */
  void resume(String worker);

  /**
   * Resumes a worker, and makes up all runs that were due during its pause. For a worker without a
   * schedule, this is the same as {@link #resume}.
   *
   * @param worker the name of the worker
   */
  void resumeAndMakeUp(String worker);

  /**
   * Starts a run without a due time, even if the worker is paused.
   *
   * @param worker the name of a scheduled worker or a job
   * @param parameters the parameters of the run, by name
   * @return the new run
   * @throws io.swarm4j.model.InvalidSpecException if no member declares these parameters
   * @throws io.swarm4j.model.ConflictException if the worker has reached its limit of active runs
   */
  JobRun start(String worker, Map<String, String> parameters);

  /**
   * Cancels a run. A run that has already ended is not changed. The run's code loses its lease at
   * once, but is interrupted only after its stop grace period, so it {@linkplain
   * WorkerStatus.Run#completed may still complete}.
   *
   * @param worker the name of a scheduled worker or a job
   * @param run the number of the run
   * @return the run after the cancellation
   */
  JobRun cancel(String worker, int run);

  /**
   * Repeats a run that has failed, timed out or was cancelled, even if the worker is paused. The
   * new run has its own number, and the due time, parameters and {@linkplain Call#key key} of that
   * run. If the code of a scheduled run is still stopping, this method first waits for its end.
   *
   * @param worker the name of a scheduled worker or a job
   * @param run the number of the run to repeat
   * @return the new run
   * @throws io.swarm4j.model.ConflictException if the run or a retry of it is active, is still
   *     stopping or {@linkplain WorkerStatus.Run#completed has completed}, or if the worker has
   *     reached its limit of active runs
   */
  JobRun retry(String worker, int run);
}
