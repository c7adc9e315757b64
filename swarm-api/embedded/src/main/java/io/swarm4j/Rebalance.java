package io.swarm4j;

import io.swarm4j.model.Rebalancing;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Moves running tasks from nodes with many tasks to nodes with few, for example after a node has
 * joined. Obtain an instance from {@link Swarm#rebalance()}.
 *
 * <pre>{@code
 * swarm.rebalance().start();
 * boolean done = swarm.rebalance().await(Duration.ofMinutes(5));
 * }</pre>
 *
 * <p>The tasks of each service move according to the service's {@link io.swarm4j.model.MovePolicy}.
 * Tasks that have data in a local volume do not move, and neither do the tasks of global services
 * and jobs. To rebalance automatically whenever a node joins, set {@link
 * io.swarm4j.model.ClusterSpec#rebalance}.
 *
 * <p>Implementations are thread-safe. See {@code docs/updates.md} in the manual.
 *
 * @since 0.2.0
 */
public interface Rebalance {

  /**
   * Predicts which tasks a rebalancing would move now. This method changes nothing.
   *
   * @return the plan, which you can pass to {@link #apply}
   */
  RebalancePlan plan();

  /**
   * Starts a rebalancing, unless one is already in progress. The rebalancing continues in the
   * background until no further move would improve the balance, or until a moved task fails.
   *
   * @return the rebalancing that was started or was already in progress
   */
  Rebalancing start();

  /**
   * Starts a rebalancing asynchronously. See {@link #start} for the details and the possible
   * failures.
   *
   * @return a stage that completes with the rebalancing that was started or was already in progress
   */
  CompletionStage<Rebalancing> startAsync();

  /**
   * Starts a rebalancing, provided that it would still move the tasks that a plan lists.
   *
   * @param plan a plan from {@link #plan}
   * @return the rebalancing that was started or was already in progress
   * @throws io.swarm4j.model.ConflictException if the swarm has changed so that different tasks
   *     would move now
   */
  Rebalancing apply(RebalancePlan plan);

  /**
   * Starts a planned rebalancing asynchronously. See {@link #apply} for the details and the
   * possible failures.
   *
   * @param plan a plan from {@link #plan}
   * @return a stage that completes with the rebalancing that was started or was already in progress
   * @since 0.3.0
   */
  default CompletionStage<Rebalancing> applyAsync(RebalancePlan plan) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Cancels the rebalancing that is in progress. Tasks that have already moved stay on their new
   * nodes.
   *
   * @return the cancelled rebalancing
   * @throws io.swarm4j.model.ConflictException if no rebalancing is in progress
   */
  Rebalancing cancel();

  /**
   * Cancels the current rebalancing asynchronously. See {@link #cancel} for the details and the
   * possible failures.
   *
   * @return a stage that completes with the cancelled rebalancing
   */
  CompletionStage<Rebalancing> cancelAsync();

  /**
   * {@return the most recent rebalancing, which may still be in progress, or empty if there has
   * been none}
   */
  Optional<Rebalancing> last();

  /**
   * Waits until no rebalancing is in progress. If the timeout expires, a warning in the log names
   * the problems of the services.
   *
   * @param timeout how long to wait
   * @return true if no rebalancing is in progress, or false if the timeout has expired
   */
  @CheckReturnValue
  boolean await(Duration timeout);

  /**
   * Waits asynchronously until no rebalancing is in progress. See {@link #await} for the details
   * and the possible failures.
   *
   * @param timeout how long to wait
   * @return a stage that completes with true if no rebalancing is in progress, or false if the
   *     timeout has expired
   * @since 0.3.0
   */
  @CheckReturnValue
  default CompletionStage<Boolean> awaitAsync(Duration timeout) {
    throw new UnsupportedOperationException("awaitAsync");
  }
}
