package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The status of a release that is on hold. A release is a change to what a service's tasks run,
 * such as a new image. The service's {@link UpdatePolicy} can put a release on hold, so that no
 * task is replaced until jobs have completed, canary tasks are ready, or a user has approved it.
 *
 * <p>During the hold, all tasks except the canaries run the previous, stable spec. This includes
 * replacement tasks and the tasks of new slots. See {@code docs/held-releases.md} in the manual.
 *
 * @param stage the event that the release is waiting for
 * @param since the time at which the current stage began
 * @param stableVersion the version of the spec that runs during the hold, or 0 if the service is
 *     new and has no tasks yet
 * @param version the lowest spec version that canaries may run
 * @param firstRuns maps the name of each job to a run number. Runs with lower numbers do not count
 *     for this release
 * @param completedJobs the names of the jobs that have completed a run for this release
 * @param promoted whether a user has approved the release. The approval takes effect once the jobs
 *     and canaries have succeeded
 * @since 0.3.0
 */
public record Hold(
    Stage stage,
    Instant since,
    long stableVersion,
    long version,
    Map<String, Integer> firstRuns,
    List<String> completedJobs,
    boolean promoted) {

  /**
   * The stages of a service update that must wait before it replaces any tasks. Such an update is
   * called a held release. Each stage names what the update is waiting for.
   */
  public enum Stage {
    /** The release is waiting for the jobs in {@link UpdatePolicy#before()} to complete. */
    JOBS,
    /** The release is waiting for its canary tasks to become ready. */
    CANARIES,
    /**
     * The release is waiting to be promoted, either by a user or automatically after {@link
     * UpdatePolicy#promoteAfter()}.
     */
    READY,
    /**
     * A job or a canary task has failed, and the release is waiting for a user to retry or abort
     * it.
     */
    FAILED
  }

  /**
   * Creates the status of a service update that is waiting for jobs, canary tasks or approval. Such
   * an update is called a held release. Null collections are treated as empty.
   *
   * @param stage the event that the release is waiting for
   * @param since the time at which the current stage began
   * @param stableVersion the version of the spec that runs while the release is held, or 0 if the
   *     service is new and has no tasks yet
   * @param version the lowest spec version that canaries may run
   * @param firstRuns the number of the first run that counts for this release, for each job by name
   * @param completedJobs the names of the jobs that have completed a run for this release
   * @param promoted whether a user has approved the release
   */
  public Hold {
    firstRuns = Copies.map(firstRuns);
    completedJobs = Copies.list(completedJobs);
  }

  /**
   * {@return a copy of this status in the given stage, or this status if it is already in that
   * stage}
   *
   * @param next the stage to enter
   * @param now the current time, which is recorded as the start of the new stage
   */
  public Hold in(Stage next, Instant now) {
    return next == stage
        ? this
        : new Hold(next, now, stableVersion, version, firstRuns, completedJobs, promoted);
  }

  /**
   * {@return a copy of this status with new progress data for the jobs that the update waits for}
   *
   * @param first maps each job's name to the number of its first run that counts for this update.
   *     Earlier runs are ignored
   * @param completed the names of the jobs that have completed a run for this update
   */
  public Hold withJobs(Map<String, Integer> first, List<String> completed) {
    return new Hold(stage, since, stableVersion, version, first, completed, promoted);
  }
}
