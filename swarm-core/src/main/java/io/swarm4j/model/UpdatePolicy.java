package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Specifies how a rolling update or rollback replaces the tasks of a service.
 *
 * <pre>{@code
 * UpdatePolicy policy =
 *     UpdatePolicy.builder()
 *         .parallelism(2)
 *         .order(UpdatePolicy.UpdateOrder.START_FIRST)
 *         .failureAction(UpdatePolicy.FailureAction.ROLLBACK)
 *         .build();
 * swarm.services().update("web", spec -> spec.withImage("shop:2").withUpdate(policy));
 * }</pre>
 *
 * <p>Start from {@link #builder()} or {@link #DEFAULT}, which have the defaults given below. See
 * {@code docs/updates.md} in the manual.
 *
 * <p>A change to what the tasks run is called a release. The components from {@code before} onwards
 * hold a release back until jobs have completed, canary tasks are ready, or a user has approved it.
 * See {@code docs/held-releases.md} in the manual.
 *
 * @param parallelism the number of slots that are updated at the same time, or 0 for all slots. The
 *     default is 1
 * @param delay the pause after each updated slot; null means no pause
 * @param failureAction the action to take when too many new tasks fail; null means {@link
 *     FailureAction#PAUSE}
 * @param monitor the time after a new task's start during which its exit counts as a failure of the
 *     update; null means 5 seconds
 * @param maxFailureRatio the fraction of slots, from 0 to 1, that may fail without triggering
 *     {@code failureAction}. The default is 0
 * @param order whether the old task stops before the new task starts; null means {@link
 *     UpdateOrder#STOP_FIRST}
 * @param progressDeadline the time after which the update fails if no slot has been completed
 *     meanwhile, or null for no limit
 * @param whilePaused whether a task that exits during a paused update is replaced; null means
 *     {@link WhilePaused#REFILL}
 * @param before the names of the jobs that run in this order before the first task of each release
 *     starts. A service in a stack may use the jobs' short names. There are none by default
 * @param canaries the number of extra tasks that run a new release alongside the old tasks until it
 *     is promoted, from 0 to 1000. The default is 0. See {@link #canariesOf}
 * @param canaryShare the percentage of new connections that all canaries together receive, from 0
 *     to 100, or null to treat each canary like any other task
 * @param promoteAfter the time for which all canaries must be ready before the release is promoted
 *     automatically, or null for manual promotion
 * @param approval whether a release waits for its promotion even if it has no canaries. The default
 *     is false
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
    List<String> before,
    int canaries,
    @Nullable Integer canaryShare,
    @Nullable Duration promoteAfter,
    boolean approval)
    implements UpdatePolicyBuilder.With {

  /**
   * The maximum number of canaries. Use this value to run a complete second set of tasks, as in a
   * blue/green deployment.
   *
   * @since 0.3.0
   */
  public static final int ALL_CANARIES = 1000;

  /** The action to take when more new tasks fail during an update than the policy tolerates. */
  public enum FailureAction {
    /** The update is paused until a user resumes or replaces it. This is the default. */
    PAUSE,
    /** The update continues despite the failures. */
    CONTINUE,
    /**
     * The service is rolled back to the last release that was rolled out completely. A rollback
     * that fails is paused instead.
     */
    ROLLBACK
  }

  /** The order in which an update stops the old task and starts the new task of a slot. */
  public enum UpdateOrder {
    /** The old task is stopped before the new task starts. This is the default. */
    STOP_FIRST,
    /** The new task starts first, and the old task is stopped once the new task is ready. */
    START_FIRST
  }

  /** Specifies whether a task that exits while an update is paused is replaced. */
  public enum WhilePaused {
    /**
     * The slot receives a task with the new spec according to the restart policy, as in Docker.
     * This is the default.
     */
    REFILL,
    /** The task is not replaced until the update resumes or the service receives another spec. */
    HOLD
  }

  /**
   * The default policy, which is the same as Docker's. It updates one slot at a time without a
   * delay, stops the old task first, and pauses as soon as a new task fails within 5 seconds of its
   * start.
   */
  public static final UpdatePolicy DEFAULT =
      new UpdatePolicy(
          1,
          Duration.ZERO,
          FailureAction.PAUSE,
          Duration.ofSeconds(5),
          0,
          UpdateOrder.STOP_FIRST,
          null,
          WhilePaused.REFILL,
          List.of(),
          0,
          null,
          null,
          false);

  /**
   * Creates and validates an update policy.
   *
   * @param parallelism the number of slots that are updated at the same time, or 0 for all slots
   * @param delay the pause after each updated slot; null means no pause
   * @param failureAction the action to take when too many new tasks fail; null means {@link
   *     FailureAction#PAUSE}
   * @param monitor the time after a new task's start during which its exit counts as a failure of
   *     the update; null means 5 seconds
   * @param maxFailureRatio the fraction of slots, from 0 to 1, that may fail without triggering
   *     {@code failureAction}
   * @param order whether the old task stops before the new task starts; null means {@link
   *     UpdateOrder#STOP_FIRST}
   * @param progressDeadline the time after which the update fails if no slot has been completed
   *     meanwhile, or null for no limit
   * @param whilePaused whether a task that exits during a paused update is replaced; null means
   *     {@link WhilePaused#REFILL}
   * @param before the names of the jobs that run in this order before the first task of each
   *     release starts
   * @param canaries the number of extra tasks that run a new release alongside the old tasks until
   *     it is promoted, from 0 to 1000
   * @param canaryShare the percentage of new connections that all canaries together receive, from 0
   *     to 100, or null to treat each canary like any other task
   * @param promoteAfter the time for which all canaries must be ready before the release is
   *     promoted automatically, or null for manual promotion
   * @param approval whether a release waits for its promotion even if it has no canaries
   * @throws InvalidSpecException if a value is out of range, or a job name is malformed or repeated
   * @since 0.3.0
   */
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
            "job names without commas or white space")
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

  /**
   * {@return whether a new spec must wait for jobs, canaries or approval before it replaces any
   * task}
   *
   * @since 0.3.0
   */
  public boolean holdsReleases() {
    return !before.isEmpty() || canaries > 0 || approval;
  }

  /**
   * {@return the number of canary tasks for a service of the given size, which never exceeds that
   * size}
   *
   * @param tasks the number of regular tasks of the service
   * @since 0.3.0
   */
  public int canariesOf(int tasks) {
    return Math.min(canaries, tasks);
  }

  /** {@return a new builder that has the values of {@link #DEFAULT}} */
  public static UpdatePolicyBuilder builder() {
    return UpdatePolicyBuilder.builder(DEFAULT);
  }
}
