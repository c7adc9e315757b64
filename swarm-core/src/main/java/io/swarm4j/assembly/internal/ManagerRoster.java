package io.swarm4j.assembly.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records in the store which manager is the leader and which managers are reachable, as observed by
 * the leader.
 */
public final class ManagerRoster implements Reconciler {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private final Function<Node, @Nullable ManagerStatus> observation;
  private final Set<NodeId> managers = new LinkedHashSet<>();
  private @Nullable Control control;

  /**
   * Creates the reconciler.
   *
   * @param observation returns the current status of a manager, or null to keep the stored status;
   *     called on the leader's loop
   */
  public ManagerRoster(Function<Node, @Nullable ManagerStatus> observation) {
    this.observation = observation;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.nodes().stream().filter(node -> node.manager() != null).map(Node::id).forEach(managers::add);
    check(tx);
  }

  private void check(Transaction tx) {
    Control present = control;
    if (present != null) {
      List.copyOf(managers).forEach(id -> updateStatus(tx, id));
      present.after(CHECK_INTERVAL, this::check);
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Node node) {
        updateStatus(tx, node.id());
      }
    }
  }

  private void updateStatus(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null || node.manager() == null) {
      managers.remove(id);
      return;
    }
    managers.add(id);
    ManagerStatus now = observation.apply(node);
    if (now != null && !now.equals(node.manager())) {
      tx.put(node.withManager(now));
    }
  }

  @Override
  public void end() {
    control = null;
    managers.clear();
  }
}
