package io.swarm4j.assembly.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records in the store which manager leads and which are reachable, as the leader sees it. */
public final class ManagerRoster implements Reconciler {
  /** How often reachability is checked. */
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final Function<Node, @Nullable ManagerStatus> observation;
  private @Nullable Control control;

  /** Asks {@code observation} about each manager, on the leader's loop; null changes nothing. */
  public ManagerRoster(Function<Node, @Nullable ManagerStatus> observation) {
    this.observation = observation;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    look(tx);
  }

  private void look(Transaction tx) {
    Control present = control;
    if (present != null) {
      tx.nodes().forEach(node -> keep(tx, node));
      present.after(PERIOD, this::look);
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Node node) {
        Node newest = tx.node(node.id());
        if (newest != null) {
          keep(tx, newest);
        }
      }
    }
  }

  private void keep(Transaction tx, Node node) {
    ManagerStatus now = node.manager() == null ? null : observation.apply(node);
    if (now != null && !now.equals(node.manager())) {
      tx.put(node.withManager(now));
    }
  }

  @Override
  public void end() {
    control = null;
  }
}
