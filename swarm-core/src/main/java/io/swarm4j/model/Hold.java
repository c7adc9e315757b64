package io.swarm4j.model;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A release that replaces no task yet, as its {@link UpdatePolicy} asks. Meanwhile all tasks but
 * the canaries run the stable release, also those that replace others or fill new slots.
 *
 * @param stage what it waits for
 * @param since when that stage began
 * @param stableVersion version of the spec that runs meanwhile; 0 if the service is new, and has no
 *     tasks yet
 * @param version first version of the spec that canaries may run
 * @param firstRuns for each job, the number of its first run that counts for this release
 * @param completedJobs the jobs that have completed such a run
 * @param promoted whether it was promoted by hand, which takes effect when it is ready
 */
public record Hold(
    Stage stage,
    Instant since,
    long stableVersion,
    long version,
    Map<String, Integer> firstRuns,
    List<String> completedJobs,
    boolean promoted) {

  /** What a held release waits for. */
  public enum Stage {
    /** For its jobs to complete. */
    JOBS,
    /** For its canaries to be ready. */
    CANARIES,
    /** For its promotion, by hand or after the healthy time. */
    READY,
    /** For a user's decision, because a job or a canary has failed. */
    FAILED
  }

  public Hold {
    firstRuns = Copies.map(firstRuns);
    completedJobs = Copies.list(completedJobs);
  }

  /** The same in a stage, which begins now unless it is the current one. */
  public Hold in(Stage next, Instant now) {
    return next == stage
        ? this
        : new Hold(next, now, stableVersion, version, firstRuns, completedJobs, promoted);
  }

  /** The same with another account of its jobs. */
  public Hold withJobs(Map<String, Integer> first, List<String> completed) {
    return new Hold(stage, since, stableVersion, version, first, completed, promoted);
  }
}
