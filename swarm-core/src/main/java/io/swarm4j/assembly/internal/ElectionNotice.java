package io.swarm4j.assembly.internal;

import io.swarm4j.store.internal.Store;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Notifies the agent on a manager's node when a new leader is elected, because the local manager
 * learns of the election before the agent does.
 *
 * <p>The notification matters if the swarm has a failover time, which limits how long work may take
 * to move off a lost node. The agent must then register with the new leader before its lease
 * expires.
 *
 * @param agent receives the term of the new leader
 * @param awaited returns whether the agent must be notified even if the swarm has no failover time
 */
public record ElectionNotice(Store store, LongConsumer agent, BooleanSupplier awaited)
    implements Store.Leadership {

  @Override
  public void gained() {
    termBegan();
  }

  @Override
  public void lost() {
    // The agent needs no notification, because a manager that loses its leadership closes the
    // connections of all agents.
  }

  @Override
  public void termBegan() {
    if (!store.view().nodes().isEmpty()
        && (store.view().cluster().spec().failover() != null || awaited.getAsBoolean())) {
      agent.accept(store.term());
    }
  }
}
