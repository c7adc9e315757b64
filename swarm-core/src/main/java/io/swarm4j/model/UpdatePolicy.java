package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How an update or a rollback replaces the tasks of a service.
 *
 * @param parallelism number of slots that are updated at the same time; 0 for all
 * @param delay pause after each replaced slot
 * @param failureAction what happens when too many new tasks fail
 * @param monitor time after a task's start during which its end counts as a failure
 * @param maxFailureRatio share of slots, 0 to 1, that may fail before {@code failureAction}
 * @param order whether the old task ends before the new one starts
 * @param progressDeadline the update fails if no slot is finished for this long; null for no limit
 * @param whilePaused whether a slot gets a new task when its task ends while the update is paused
 * @param before names of jobs that run once for each release, one after the other, before its first
 *     task starts; within a stack, their names in the stack will do
 * @param canaries number of extra tasks that run a new release beside the old one until it is
 *     promoted; see {@link #canariesOf}
 * @param canaryShare percentage of new connections that the canaries get together, 0 to 100; null
 *     gives each of them as many as any other task
 * @param promoteAfter a release is promoted when its canaries have been ready for this long; null
 *     for promotion by hand
 * @param approval whether a release waits for its promotion even if it has no canaries
 */
@RecordBuilder
public record UpdatePolicy(
    int parallelism,
    Duration delay,
    FailureAction failureAction,
    Duration monitor,
    double maxFailureRatio,
    UpdateOrder order,
    @Nullable Duration progressDeadline,
    WhilePaused whilePaused,
    @SinceLevel(3) List<String> before,
    @SinceLevel(3) int canaries,
    @SinceLevel(3) @Nullable Integer canaryShare,
    @SinceLevel(3) @Nullable Duration promoteAfter,
    @SinceLevel(3) boolean approval)
    implements UpdatePolicyBuilder.With {

  /** The most canaries there can be: a whole second set of tasks, as for blue/green. */
  public static final int ALL_CANARIES = 1000;

  /** What happens when too many new tasks fail. */
  public enum FailureAction {
    PAUSE,
    CONTINUE,
    ROLLBACK
  }

  /** Whether the old task ends before the new one starts. */
  public enum UpdateOrder {
    STOP_FIRST,
    START_FIRST
  }

  /** What happens to a slot when its task ends while an update is paused. */
  public enum WhilePaused {
    /** It gets a task with the new spec, under the restart policy, as in Docker. */
    REFILL,
    /** It stays empty until the update continues or the service gets another spec. */
    HOLD
  }

  /** Docker's defaults: one slot at a time, no delay, pause on the first failure within 5 s. */
  public static final UpdatePolicy DEFAULT =
      new UpdatePolicy(
          1,
          Duration.ZERO,
          FailureAction.PAUSE,
          Duration.ofSeconds(5),
          0,
          UpdateOrder.STOP_FIRST,
          null,
          WhilePaused.REFILL);

  /** A policy that holds no release. */
  public UpdatePolicy(
      int parallelism,
      Duration delay,
      FailureAction failureAction,
      Duration monitor,
      double maxFailureRatio,
      UpdateOrder order,
      @Nullable Duration progressDeadline,
      WhilePaused whilePaused) {
    this(
        parallelism,
        delay,
        failureAction,
        monitor,
        maxFailureRatio,
        order,
        progressDeadline,
        whilePaused,
        List.of(),
        0,
        null,
        null,
        false);
  }

  public UpdatePolicy {
    before = Copies.list(before);
    delay = Copies.or(delay, Duration.ZERO);
    failureAction = Copies.or(failureAction, FailureAction.PAUSE);
    monitor = Copies.or(monitor, Duration.ofSeconds(5));
    order = Copies.or(order, UpdateOrder.STOP_FIRST);
    whilePaused = Copies.or(whilePaused, WhilePaused.REFILL);
    Check.of("UpdatePolicy")
        .that(parallelism >= 0, "parallelism", parallelism, "0 (all at once) or more")
        .duration(delay, "delay")
        .duration(monitor, "monitor")
        .duration(progressDeadline, "progressDeadline")
        .that(
            maxFailureRatio >= 0 && maxFailureRatio <= 1,
            "maxFailureRatio",
            maxFailureRatio,
            "0 to 1")
        .unique(before, job -> job.toLowerCase(Locale.ROOT), "before")
        .that(
            before.stream().allMatch(job -> job.matches("[^,\\s]+")),
            "before",
            before,
            "names of jobs")
        .that(
            canaries >= 0 && canaries <= ALL_CANARIES, "canaries", canaries, "0 to " + ALL_CANARIES)
        .that(
            canaryShare == null || (canaryShare >= 0 && canaryShare <= 100),
            "canaryShare",
            canaryShare,
            "0 to 100 percent")
        .duration(promoteAfter, "promoteAfter")
        .orThrow();
  }

  /** Whether a new release waits for jobs or for its promotion before it replaces any task. */
  public boolean holdsReleases() {
    return !before.isEmpty() || canaries > 0 || approval;
  }

  /** The number of canaries beside a number of tasks: never more than these. */
  public int canariesOf(int tasks) {
    return Math.min(canaries, tasks);
  }

  /** Returns a builder with default values. */
  public static UpdatePolicyBuilder builder() {
    return UpdatePolicyBuilder.builder(DEFAULT);
  }
}
