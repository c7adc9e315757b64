package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.Managers;

/**
 * A connection to a leader that another manager may replace without the agent being notified. The
 * agent has to give up such a connection in time if the leader goes silent.
 */
public interface ReplicatedLink extends Managers.Link {

  /** Returns whether the node knows of other managers, which can elect a new leader. */
  boolean hasOtherManagers();

  /**
   * Asks the other managers who leads, because the manager of this link does not answer. The link
   * is closed if one of them names another leader, and otherwise stays open, since its manager may
   * only be slow.
   */
  default void seekOtherLeader() {}

  /**
   * Checks whether the manager has completed the handshake, and so has received the first message.
   */
  default boolean isEstablished() {
    return false;
  }

  /**
   * Makes the next connection go to the same manager, if that is the presumed leader and was merely
   * too busy for a handshake.
   */
  default void retryBusyLeader() {}
}
