package io.swarm4j.assembly.internal;

import io.swarm4j.store.Store;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Tells the agent of a manager's node of each new leader, in a swarm with a failover time. The
 * manager knows of it first, and the agent has to register before its lease expires.
 *
 * @param agent gets the leader's term
 * @param awaited whether the agent is told without a failover time, too
 */
public record ElectionNotice(Store store, LongConsumer agent, BooleanSupplier awaited)
    implements Store.Leadership {

  @Override
  public void gained() {
    termBegan();
  }

  @Override
  public void lost() {
    // the dispatcher ends its sessions
  }

  @Override
  public void termBegan() {
    if (store.view().revision() > 0
        && (store.view().cluster().spec().failover() != null || awaited.getAsBoolean())) {
      agent.accept(store.term());
    }
  }
}
