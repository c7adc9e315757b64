package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the term of the leader that a node last accepted, and decides whether the node accepts
 * the next one. This class is confined to the agent's loop.
 *
 * <p>A leader with a lower term is usually deposed, and may not know that its successor has moved
 * the node's tasks. However, a restore or a forced new cluster creates a Raft group whose terms
 * begin at 1. A majority never confirms a deposed leader after the election of its successor. A
 * leader that was confirmed after the node refused a lower term therefore leads another group.
 */
final class LeaderTerm {
  /** Allows for clocks that run at different rates, and for a leader that has just been resumed. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private long term;
  private @Nullable MonotonicTime firstRefusal;

  long get() {
    return term;
  }

  /**
   * Adopts the term of a leader and returns true, unless that leader may be deposed.
   *
   * @param sent the time at which the node sent the registration that the leader has answered
   */
  boolean accept(ToNode.Registered leader, MonotonicTime sent, MonotonicTime now) {
    if (leader.term() < term) {
      if (firstRefusal == null) {
        firstRefusal = now;
      }
      Duration unconfirmed = leader.unconfirmed();
      if (unconfirmed == null || !sent.minus(unconfirmed).isAfter(firstRefusal.plus(MARGIN))) {
        return false;
      }
    }
    term = leader.term();
    firstRefusal = null;
    return true;
  }
}
