package io.swarm4j.sim;

import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.function.Consumer;

/**
 * Wraps a reconciler and reports its exceptions as invariant violations. Without the wrapper, the
 * manager would only log the exception and restart all reconcilers.
 */
record WatchedComponent(Reconciler component, Consumer<String> breach) implements Reconciler {

  @Override
  public void begin(Control control, Transaction tx) {
    watch(() -> component.begin(control, tx));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    watch(() -> component.reconcile(changes, tx));
  }

  private void watch(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error fault) {
      breach.accept(component.getClass().getSimpleName() + ": " + fault);
      throw fault;
    }
  }

  @Override
  public void end() {
    component.end();
  }
}
