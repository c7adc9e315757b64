package io.swarm4j.model;

import java.time.Duration;

/**
 * What happens to a service's tasks while their node is unreachable.
 *
 * <p>Without a policy they are replaced as soon as the node is down, as in Docker, and the old
 * tasks stop when the node returns.
 */
public sealed interface DisconnectPolicy {

  /** They are not replaced until the node returns, is drained or is removed. */
  record Keep() implements DisconnectPolicy {}

  /**
   * They are replaced elsewhere once the node has been down for {@code after}.
   *
   * @param after time since the node is down; zero replaces at once
   * @param onReturn which task stays if the original still runs when the node returns; null for
   *     {@link Survivor#REPLACEMENT}
   */
  record ReplaceAfter(Duration after, Survivor onReturn) implements DisconnectPolicy {
    public ReplaceAfter {
      onReturn = Copies.or(onReturn, Survivor.REPLACEMENT);
      Check.of("ReplaceAfter").duration(after, "after").orThrow();
    }

    /** The replacement stays when the node returns. */
    public ReplaceAfter(Duration after) {
      this(after, Survivor.REPLACEMENT);
    }
  }

  /**
   * The node itself stops them when it has had no contact with a manager for {@code after}. They
   * are replaced as soon as the node is down, so two tasks of one slot may run for a short time.
   */
  record StopAfter(Duration after) implements DisconnectPolicy {
    public StopAfter {
      Check.of("StopAfter").duration(after, "after").orThrow();
    }
  }

  /**
   * At most one task of a slot runs at any time. The node stops it when it has had no contact with
   * a manager for {@code after}. A successor starts only when its predecessor has ended, or when
   * that time, the stop grace period and one heartbeat period have passed since the node went down;
   * the predecessor is then {@linkplain TaskState#ORPHANED orphaned}. Each task has a fencing
   * token, {@link Task#generation}, that is higher than all earlier ones. A store can refuse lower
   * tokens, for example those of a machine that was suspended.
   *
   * <p>In a swarm with {@link ClusterSpec#failover}, the node's lease takes the place of these
   * times.
   */
  record Fence(Duration after) implements DisconnectPolicy {
    public Fence {
      Check.of("Fence").duration(after, "after").orThrow();
    }
  }

  /** Which task continues when a node returns whose task was replaced. */
  enum Survivor {
    /** The new task; the one on the returned node stops. */
    REPLACEMENT,
    /** The old task if it still runs; the new one stops. */
    ORIGINAL
  }
}
