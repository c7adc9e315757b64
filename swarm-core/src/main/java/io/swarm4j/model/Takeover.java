package io.swarm4j.model;

import io.swarm4j.model.UpdatePolicy.UpdateOrder;

/**
 * Describes how a new task replaces the previous task of its slot. The previous task keeps running
 * until the new task is prepared or ready.
 *
 * @param from the node of the previous task
 * @param cause the reason why the previous task is replaced
 * @param detail a human-readable form of the cause, such as {@code node w1 is drained}, which may
 *     be empty
 * @param order whether the previous task is stopped as soon as the new task is prepared, or only
 *     after the new task is running and ready
 * @since 0.2.0
 */
public record Takeover(NodeId from, Cause cause, String detail, UpdateOrder order) {

  /**
   * Creates a takeover. A null detail is treated as empty.
   *
   * @param from the node of the previous task
   * @param cause the reason why the previous task is replaced
   * @param detail a human-readable form of the cause, such as {@code node w1 is drained}, which may
   *     be empty
   * @param order whether the previous task is stopped as soon as the new task is prepared, or only
   *     after the new task is running and ready
   */
  public Takeover {
    detail = Copies.or(detail, "");
  }

  /** {@return whether the previous task is stopped only after the new task is running and ready} */
  public boolean startsFirst() {
    return order == UpdateOrder.START_FIRST;
  }

  /**
   * {@return whether the task is replaced in order to move it to another node, rather than to
   * update its spec}
   */
  public boolean isMove() {
    return cause != Cause.UPDATE;
  }

  /** The reason why a running task is replaced. */
  public enum Cause {
    /** The service has a new spec, which a rolling update is applying. */
    UPDATE,
    /** The task's node is being drained. */
    DRAIN,
    /** The task's node no longer satisfies the constraints, or has too few resources. */
    PLACEMENT,
    /** The swarm is being rebalanced, and another node has fewer tasks. */
    REBALANCE
  }
}
