package io.swarm4j.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a job across its runs.
 *
 * @param iteration the number of the most recently started run, or 0 if no run has started
 * @param lastExecution the start time of the most recent run, or the job's creation time if no run
 *     has started
 * @param specVersion the latest version of the job's spec that the orchestrator has processed
 * @param scheduledUpTo the time up to which the schedule has been processed, or null if the job has
 *     no schedule
 * @param waiting the due times of the next runs, at most 100, that will start after the active run
 *     has finished
 * @param runs the most recent runs, newest first
 */
public record JobStatus(
    int iteration,
    Instant lastExecution,
    long specVersion,
    @Nullable Instant scheduledUpTo,
    List<Instant> waiting,
    List<JobRun> runs) {

  /**
   * Creates the status of a job. Null lists are treated as empty.
   *
   * @param iteration the number of the most recently started run, or 0 if no run has started
   * @param lastExecution the start time of the most recent run, or the job's creation time if no
   *     run has started
   * @param specVersion the latest version of the job's spec that the orchestrator has processed
   * @param scheduledUpTo the time up to which the schedule has been processed, or null if the job
   *     has no schedule
   * @param waiting the due times of the next runs, at most 100, that will start after the active
   *     run has finished
   * @param runs the most recent runs, newest first
   */
  public JobStatus {
    waiting = Copies.list(waiting);
    runs = Copies.list(runs);
  }

  /** {@return the runs that are in progress, newest first} */
  public List<JobRun> active() {
    return runs.stream().filter(JobRun::isActive).toList();
  }

  /**
   * {@return the run with the given number, or null if no such run is retained} Skipped runs are
   * never returned.
   *
   * @param number the {@linkplain JobRun#iteration() number} of the run
   */
  public @Nullable JobRun run(int number) {
    for (JobRun run : runs) {
      if (run.iteration() == number && run.state() != JobRun.State.SKIPPED) {
        return run;
      }
    }
    return null;
  }

  /**
   * {@return the most recently started run, or null if no run has started or that run is no longer
   * retained}
   */
  public @Nullable JobRun latest() {
    return run(iteration);
  }

  /**
   * {@return a copy of this status with the given run added as the newest} Unless the run was
   * skipped, it also determines {@link #iteration()} and {@link #lastExecution()}.
   *
   * @param run the run to add
   */
  public JobStatus adding(JobRun run) {
    List<JobRun> all = new ArrayList<>();
    all.add(run);
    all.addAll(runs);
    boolean started = run.state() != JobRun.State.SKIPPED;
    return new JobStatus(
        started ? run.iteration() : iteration,
        started ? run.startedAt() : lastExecution,
        specVersion,
        scheduledUpTo,
        waiting,
        all);
  }

  /**
   * {@return a copy of this status with the given runs}
   *
   * @param newRuns the runs that replace the current ones, newest first
   */
  public JobStatus withRuns(List<JobRun> newRuns) {
    return new JobStatus(iteration, lastExecution, specVersion, scheduledUpTo, waiting, newRuns);
  }

  /**
   * {@return a copy of this status with updated progress of the schedule}
   *
   * @param upTo the time up to which the schedule has been processed, or null if there is no
   *     schedule
   * @param newWaiting the due times of the runs that have yet to start
   */
  public JobStatus withSchedule(@Nullable Instant upTo, List<Instant> newWaiting) {
    return new JobStatus(iteration, lastExecution, specVersion, upTo, newWaiting, runs);
  }

  /**
   * {@return a copy of this status that records the given spec version as processed}
   *
   * @param version the version of the job's spec
   */
  public JobStatus withSpecVersion(long version) {
    return new JobStatus(iteration, lastExecution, version, scheduledUpTo, waiting, runs);
  }
}
