package io.swarm4j.internal.network;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.store.State;
import java.time.Duration;

/**
 * A manager's interface to the data plane. The manager uses it to configure address allocation, and
 * to delay stopping a task until the task no longer receives traffic. Implementations are
 * thread-safe.
 */
public interface ManagerNetwork extends NetworkAccess, AutoCloseable {
  /**
   * The assumed maximum time that a data plane in another process needs to apply a committed
   * change.
   */
  Duration PROPAGATION_DELAY = Duration.ofMillis(250);

  /**
   * Determines how long the leader collects further network changes after it has sent an update.
   * The pause is this duration multiplied by the number of nodes that received the update.
   */
  Duration PAUSE_PER_NODE = Duration.ofNanos(200_000);

  /**
   * Returns the extra time to allow for a network change to reach every node, which grows with the
   * number of nodes. One half covers the pause in which the leader collects changes, and the other
   * half covers sending them.
   */
  static Duration fanOut(State state) {
    return PAUSE_PER_NODE.multipliedBy(2L * state.nodes().size());
  }

  /** Returns the address allocator's options that this data plane requires. */
  AllocatorOptions allocation();

  /** Returns the address ranges that a new swarm should use. */
  default AddressPlan plan() {
    return AddressPlan.none();
  }

  /**
   * Connects the data plane to the manager in this process. Must be called before the manager is
   * opened.
   */
  default void follow(Manager manager) {}

  @Override
  default void close() {}
}
