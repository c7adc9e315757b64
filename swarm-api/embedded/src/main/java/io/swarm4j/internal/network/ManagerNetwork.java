package io.swarm4j.internal.network;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.NetworkAccess;
import io.swarm4j.network.allocator.AllocatorOptions;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.store.State;
import java.time.Duration;

/** The data plane as a manager uses it: to allocate for it, and to hold back stops. Thread-safe. */
public interface ManagerNetwork extends NetworkAccess, AutoCloseable {
  /** How long another process takes at most to follow what is committed here. */
  Duration FOLLOWED_AFTER = Duration.ofMillis(250);

  /** How long the leader gathers changes after it has sent some, for each node that it sent to. */
  Duration PAUSE_PER_NODE = Duration.ofNanos(200_000);

  /** How much later the last of many nodes may follow: a pause, and as much for the sending. */
  static Duration fanOut(State state) {
    return PAUSE_PER_NODE.multipliedBy(2L * state.nodes().size());
  }

  /** What the swarm's allocator has to know of it. */
  AllocatorOptions allocation();

  /** The addresses that a new swarm shall use. */
  default AddressPlan plan() {
    return AddressPlan.none();
  }

  /** Takes notice of {@code manager}, whose process this is; before it is opened. */
  default void follow(Manager manager) {}

  @Override
  default void close() {}
}
