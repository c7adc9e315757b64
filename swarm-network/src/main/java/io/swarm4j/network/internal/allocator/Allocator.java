package io.swarm4j.network.internal.allocator;

import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reconciler that allocates subnets to networks, published ports and virtual addresses to
 * services, and addresses to tasks. A task moves from NEW to PENDING once it has its addresses.
 *
 * <p>A task whose addresses cannot be allocated stays NEW, with the reason in its status. Waiting
 * tasks are retried in order of arrival when the missing resource becomes free. A task keeps its
 * addresses until it terminates. A service keeps its ports and addresses until it is removed and
 * its last task is gone.
 *
 * <p>The allocator runs on the leader's control loop. It keeps an in-memory index of all
 * allocations, so that an allocation does not have to scan the store. In return, each new leader
 * must rebuild the index from the stored objects.
 */
public final class Allocator implements Reconciler {
  private final AllocatorOptions options;
  private @Nullable Session session;

  /** Creates an allocator that is inactive until its manager becomes the leader. */
  public Allocator(AllocatorOptions options) {
    this.options = options;
  }

  private record Session(Control control, AllocatorState allocations) {}

  @Override
  public void begin(Control control, Transaction tx) {
    session = new Session(control, new AllocatorState(options, control, tx, this::work));
    work(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (session != null) {
      for (Change change : changes) {
        session.allocations.recordChange(change, tx);
      }
      work(tx);
    }
  }

  private void work(Transaction tx) {
    if (session != null && !session.allocations.work(tx)) {
      session.control.again();
    }
  }

  @Override
  public void end() {
    session = null;
  }

  /**
   * Compares the allocator's in-memory allocations with those in the store. This method is for
   * tests and simulations, which must call it between turns of the control loop, when no work is
   * pending.
   *
   * @return a description of each difference; empty if there is none, or if this manager is not the
   *     leader
   */
  public List<String> differences(State state) {
    return session == null ? List.of() : AllocationCheck.differences(session.allocations, state);
  }
}
