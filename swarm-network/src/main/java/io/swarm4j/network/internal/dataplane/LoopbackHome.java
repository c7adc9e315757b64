package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Network;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reserves a block of loopback addresses for the networks of a swarm whose nodes all run in one
 * JVM. A restarted swarm gets its previous block. If another swarm on the machine has taken that
 * block, this class moves all of the swarm's addresses to a free block.
 *
 * <p>This class must be first in each manager's list of reconcilers. The other reconcilers cache
 * addresses, so the addresses must have moved before they start. This class is thread-safe.
 *
 * @since 0.2.0
 */
public final class LoopbackHome implements Reconciler, AutoCloseable {
  private final Time time;
  private @Nullable AddressPlan plan;

  /**
   * Creates an instance that has not leased any loopback addresses yet.
   *
   * @param time supplies the random number that selects the block of loopback addresses for a new
   *     swarm
   */
  public LoopbackHome(Time time) {
    this.time = time;
  }

  /**
   * Returns the layout of the loopback addresses that this swarm uses. If the swarm has no block of
   * loopback addresses yet, this method first reserves a block that no other swarm on the machine
   * uses.
   */
  public synchronized AddressPlan plan() {
    AddressPlan present = plan;
    if (present == null) {
      present = AddressPlan.lease(time);
      plan = present;
    }
    return present;
  }

  @Override
  public synchronized void begin(Control control, Transaction tx) {
    Network ingress = NetworkLookup.ingress(tx);
    if (ingress == null) {
      return; // A new swarm has no addresses to preserve yet.
    }
    Subnet mine = ingress.spec().pools().getFirst().subnet();
    if (plan == null) {
      plan = AddressPlan.leaseNear(mine.first());
    }
    plan.moveIntoBlock(tx, mine);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    // Does nothing, because the swarm's block of loopback addresses does not change while the swarm
    // runs.
  }

  @Override
  public void end() {
    // Does not release the swarm's block of loopback addresses when this manager stops leading,
    // because the next leader uses the same block.
  }

  /** Releases the address block, so that other swarms can lease it. */
  @Override
  public synchronized void close() {
    if (plan != null) {
      plan.close();
    }
  }
}
