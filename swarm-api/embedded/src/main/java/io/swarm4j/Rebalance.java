package io.swarm4j;

import io.swarm4j.model.Rebalancing;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Moves running tasks from nodes with many tasks to nodes with few, for example after a node has
 * joined. Thread-safe.
 *
 * <p>Each service keeps to its {@link io.swarm4j.model.MovePolicy}. Tasks that have data in a local
 * volume stay, and so do those of global services and jobs. To rebalance whenever a node joins, set
 * {@link io.swarm4j.model.ClusterSpec#rebalance}.
 */
public interface Rebalance {

  /** What a rebalancing would do now; changes nothing. */
  RebalancePlan plan();

  /**
   * Starts a rebalancing, or returns the one that is under way. It ends when no further move would
   * gain anything, or when a task that has moved fails.
   */
  Rebalancing start();

  /** Asynchronous version of {@link #start}. */
  CompletionStage<Rebalancing> startAsync();

  /**
   * Starts a rebalancing, if the swarm has not changed since a plan for it was made in a way that
   * would move other tasks.
   *
   * @throws io.swarm4j.model.ConflictException if other tasks would move now
   */
  Rebalancing apply(RebalancePlan plan);

  /** Asynchronous version of {@link #apply}. */
  default CompletionStage<Rebalancing> applyAsync(RebalancePlan plan) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Ends the rebalancing that is under way. Tasks that have moved stay where they are.
   *
   * @throws io.swarm4j.model.ConflictException if none is under way
   */
  Rebalancing cancel();

  /** Asynchronous version of {@link #cancel}. */
  CompletionStage<Rebalancing> cancelAsync();

  /** The last rebalancing, which may be under way. */
  Optional<Rebalancing> last();

  /**
   * Waits until no rebalancing is under way.
   *
   * @return whether it ended in time
   */
  @CheckReturnValue
  boolean await(Duration timeout);

  /** Asynchronous version of {@link #await}. */
  @CheckReturnValue
  default CompletionStage<Boolean> awaitAsync(Duration timeout) {
    throw new UnsupportedOperationException("awaitAsync");
  }
}
