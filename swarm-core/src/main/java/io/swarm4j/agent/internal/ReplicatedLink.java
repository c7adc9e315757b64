package io.swarm4j.agent.internal;

import io.swarm4j.agent.protocol.Managers;

/**
 * A connection to a leader that another manager may replace without the agent being notified. The
 * agent has to give up such a connection in time if the leader goes silent.
 */
public interface ReplicatedLink extends Managers.Link {

  /** Returns whether the node knows of other managers, which can elect a new leader. */
  boolean hasOtherManagers();
}
