package io.swarm4j.node.internal;

import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.internal.MonotonicTime;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the agent of a manager from connecting at the beginning of an election. No manager could
 * accept its session, and the handshakes would take processor time from the election.
 *
 * <p>The pause is brief, because the other managers may have a leader that this manager does not
 * know. A swarm with a failover time has no pause, because its leases are short. This class is
 * confined to the agent's loop.
 */
final class ElectionPause {
  private static final int PARTS_OF_HEARTBEAT = 5;

  private boolean knewLeader;
  private @Nullable MonotonicTime end;

  /** Checks whether the agent should skip the attempt that it is about to make. */
  boolean skipsAttempt(boolean knowsLeader, NodeTiming timing, MonotonicTime now) {
    if (knowsLeader || timing.hasFailoverTime()) {
      end = null;
    } else if (knewLeader) {
      end = now.plus(timing.heartbeat().dividedBy(PARTS_OF_HEARTBEAT));
    }
    knewLeader = knowsLeader;
    return end != null && end.isAfter(now);
  }
}
