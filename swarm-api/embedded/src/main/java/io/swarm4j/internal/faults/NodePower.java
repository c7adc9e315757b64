package io.swarm4j.internal.faults;

import io.swarm4j.store.View;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Stops and starts the nodes of an embedded swarm for fault injection, without involving a manager.
 * Nodes are identified by host name.
 */
public interface NodePower {

  /** Stops the node's agent and all of its tasks, and returns whether the node was powered on. */
  boolean powerOff(String node);

  /** Stops the node's agent but not its tasks, and returns whether the agent was running. */
  boolean killAgent(String node);

  /**
   * Restarts a node that was powered off or whose agent was killed. The node keeps its identity and
   * address.
   */
  void powerOn(String node);

  /** Returns whether the node's agent is running. */
  boolean hasAgent(String node);

  /**
   * Waits until the committed cluster state satisfies the condition, and returns false if the time
   * limit expires first.
   */
  boolean await(Predicate<View> condition, Duration limit);
}
