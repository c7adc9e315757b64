package io.swarm4j;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.internal.RecordText;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a declared worker, as returned by {@link WorkerOperations#list}.
 *
 * @param name the name of the worker
 * @param kind {@code singleton}, {@code sharded}, {@code scheduled} or {@code job}
 * @param pausedSince when the worker was paused, or null if it is not paused
 * @param members the names of the members that currently have a task of the worker, sorted
 * @param schedule the schedule, or null if the worker has none
 * @param nextDue the next due time, or null if none is known or the worker is paused
 * @param runs the runs that the swarm keeps, newest first. Singletons and shards have none
 * @param lastError the exception of the latest failure that the swarm keeps, or an empty string
 * @param waitingCalls the number of calls that wait for a free run or for the end of a pause
 * @since 0.8.0
 */
public record WorkerStatus(
    String name,
    String kind,
    @Nullable Instant pausedSince,
    List<String> members,
    @Nullable JobSchedule schedule,
    @Nullable Instant nextDue,
    List<Run> runs,
    String lastError,
    int waitingCalls) {

  /**
   * Creates a status with immutable copies of the lists.
   *
   * @param name the name of the worker
   * @param kind {@code singleton}, {@code sharded}, {@code scheduled} or {@code job}
   * @param pausedSince when the worker was paused, or null if it is not paused
   * @param members the names of the members that currently have a task of the worker, sorted
   * @param schedule the schedule, or null if the worker has none
   * @param nextDue the next due time, or null if none is known or the worker is paused
   * @param runs the runs that the swarm keeps, newest first. Singletons and shards have none
   * @param lastError the exception of the latest failure that the swarm keeps, or an empty string
   * @param waitingCalls the number of calls that wait for a free run or for the end of a pause
   * @since 0.9.0
   */
  public WorkerStatus {
    members = List.copyOf(members);
    runs = List.copyOf(runs);
  }

  /**
   * A run of a worker, with the outcome of its latest attempt.
   *
   * @param run the number, state, times and arguments of the run
   * @param member the name of the member that has received the attempt, or an empty string
   * @param error the exception or other reason of a failed run, the exception of the last failed
   *     attempt of an active run, or an empty string
   * @param result the result of a run whose code has completed, or an empty string
   * @param completed whether the run's code has returned without an interrupt, and without having
   *     learned that its lease had ended. This can be true for a run that was cancelled or has
   *     timed out. A completed run cannot be retried
   */
  public record Run(JobRun run, String member, String error, String result, boolean completed) {
    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }
}
