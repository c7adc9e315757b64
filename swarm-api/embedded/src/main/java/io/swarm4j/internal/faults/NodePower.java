package io.swarm4j.internal.faults;

import io.swarm4j.store.View;
import java.time.Duration;
import java.util.function.Predicate;

/** Stops and starts the nodes of a swarm, by host name, without asking a manager. */
public interface NodePower {

  /** Ends a node's agent and tasks; returns whether it was on. */
  boolean powerOff(String node);

  /** Ends a node's agent; returns whether it ran. */
  boolean killAgent(String node);

  /** Starts what has been ended of a node, with its former identity and address. */
  void powerOn(String node);

  /** Whether a node's agent runs. */
  boolean hasAgent(String node);

  /** Waits for a condition on the committed state; returns whether it held in time. */
  boolean await(Predicate<View> condition, Duration limit);
}
