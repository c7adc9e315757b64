package io.swarm4j.model;

import java.time.Duration;

/**
 * Specifies what happens to the tasks of a service while their node is unreachable.
 *
 * <p>Without a policy, the swarm behaves like Docker. It replaces the tasks as soon as the node is
 * marked as down, and stops the old tasks when the node returns. See {@code
 * docs/leases-and-failover.md} in the manual.
 */
public sealed interface DisconnectPolicy {

  /**
   * Keeps the tasks of an unreachable node assigned to that node. The tasks are not replaced until
   * the node returns, is drained or is removed.
   */
  record Keep() implements DisconnectPolicy {}

  /**
   * Replaces the tasks of an unreachable node after the node has been down for a given time.
   *
   * @param after the time for which the node must be down; zero replaces the tasks immediately
   * @param onReturn the task to keep if the original is still running when the node returns; null
   *     means {@link Survivor#REPLACEMENT}
   */
  record ReplaceAfter(Duration after, Survivor onReturn) implements DisconnectPolicy {
    /**
     * Creates and validates a policy that replaces tasks after a delay.
     *
     * @param after the time for which the node must be down; zero replaces the tasks immediately
     * @param onReturn the task to keep if the original is still running when the node returns; null
     *     means {@link Survivor#REPLACEMENT}
     * @throws InvalidSpecException if the duration is negative or longer than 292 years
     */
    public ReplaceAfter {
      onReturn = Copies.or(onReturn, Survivor.REPLACEMENT);
      Check.of("ReplaceAfter").duration(after, "after").orThrow();
    }

    /**
     * Creates a policy that keeps the replacement task when the original node returns.
     *
     * @param after the time for which the node must be down; zero replaces the tasks immediately
     * @throws InvalidSpecException if the duration is negative or longer than 292 years
     */
    public ReplaceAfter(Duration after) {
      this(after, Survivor.REPLACEMENT);
    }
  }

  /**
   * Makes a node stop the service's tasks when it has had no contact with a manager for a given
   * time. The swarm replaces the tasks as soon as the node is marked as down, so two tasks of one
   * slot may briefly run at the same time.
   *
   * @param after the time without contact after which the node stops the tasks
   */
  record StopAfter(Duration after) implements DisconnectPolicy {
    /**
     * Creates and validates a policy that stops the tasks of an isolated node.
     *
     * @param after the time without contact after which the node stops the tasks
     * @throws InvalidSpecException if the duration is negative or longer than 292 years
     */
    public StopAfter {
      Check.of("StopAfter").duration(after, "after").orThrow();
    }
  }

  /**
   * Ensures that at most one task of each slot runs at any time, even during a network partition.
   *
   * <p>A node stops the task when it has had no contact with a manager for {@code after}. The
   * replacement starts only when the old task is known to have stopped, or when the node has been
   * down for the sum of {@code after}, the stop grace period and one heartbeat period. In the
   * second case, the old task is marked as {@linkplain TaskState#ORPHANED orphaned}.
   *
   * <p>Each task has a fencing token, {@link Task#generation()}, that is higher than the tokens of
   * all earlier tasks in its slot. An external store can reject writes with a lower token, such as
   * those from a machine that was suspended.
   *
   * <p>If {@link ClusterSpec#failover()} is set, the lease that is derived from the failover time
   * replaces these durations.
   *
   * @param after the time without contact after which the node stops the task
   */
  record Fence(Duration after) implements DisconnectPolicy {
    /**
     * Creates and validates a policy that fences tasks.
     *
     * @param after the time without contact after which the node stops the task
     * @throws InvalidSpecException if the duration is negative or longer than 292 years
     */
    public Fence {
      Check.of("Fence").duration(after, "after").orThrow();
    }
  }

  /** Selects which task keeps running when a node returns after its task has been replaced. */
  enum Survivor {
    /** The replacement keeps running, and the task on the returned node is stopped. */
    REPLACEMENT,
    /** The original task keeps running if it is still alive, and the replacement is stopped. */
    ORIGINAL
  }
}
