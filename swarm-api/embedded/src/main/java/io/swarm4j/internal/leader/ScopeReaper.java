package io.swarm4j.internal.leader;

import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.volume.internal.PendingDeletions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Cleans up removed scopes. It first removes a scope's services, then deletes the remaining objects
 * once the last task has stopped, and finally deletes the scope itself.
 */
final class ScopeReaper implements Reconciler {
  private final Set<String> removed = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // Initialized by begin, which is called first.
  private Control control;

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.scopes().stream().filter(Scope::isRemoved).forEach(scope -> removed.add(scope.name()));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Scope scope && scope.isRemoved()) {
        removed.add(scope.name());
      }
    }
    removed.removeIf(name -> isReaped(tx, name));
    if (!removed.isEmpty() && tx.isFull()) {
      control.again();
    }
  }

  /**
   * Performs the next cleanup step for a removed scope, and returns whether the cleanup is
   * complete.
   */
  private static boolean isReaped(Transaction tx, String name) {
    Scope scope = tx.scopeNamed(name);
    if (scope == null || !scope.isRemoved()) {
      return true;
    }
    List<Service> services = tx.in(name).services();
    for (Service service : services) {
      if (!service.isRemoved() && !tx.isFull()) {
        tx.put(service.withRemoved(tx.now()));
      }
    }
    if (!services.isEmpty()) {
      // Waits before deleting the scope's other objects, because the remaining tasks still need
      // their networks and secrets.
      return false;
    }
    for (StoreObject object : Confinement.members(tx, name)) {
      if (tx.isFull()) {
        return false;
      }
      tx.delete(object.id());
    }
    // Ask every node to delete the scope's data, because any node may still have the data of a
    // volume that the swarm no longer tracks.
    if (scope.deletesData()) {
      tx.nodes().forEach(node -> PendingDeletions.add(tx, node.id(), name, ""));
    }
    tx.delete(scope.id());
    return true;
  }

  @Override
  public void end() {
    removed.clear();
  }
}
