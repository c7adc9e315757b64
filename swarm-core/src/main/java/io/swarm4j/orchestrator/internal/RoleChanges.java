package io.swarm4j.orchestrator.internal;

import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes and demotes nodes to the role in their spec.
 *
 * <p>A new manager first gets the role, then a manager certificate, and joins the Raft group when
 * it asks to. A demoted manager is first removed from the Raft group, and only then loses its role
 * and certificate. This order ensures that only managers vote.
 */
public final class RoleChanges implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(RoleChanges.class);

  /**
   * The delay before a failed removal from the Raft group is retried. Docker uses the same delay.
   */
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final Function<NodeId, CompletionStage<Void>> remove;

  /**
   * The managers that are being demoted, each with the version that its node record had when its
   * removal from the Raft group began.
   */
  private final Map<NodeId, Long> leaving = new HashMap<>();

  private @Nullable Control control;

  /**
   * Creates the reconciler.
   *
   * @param remove removes a manager from the Raft group; must not block
   */
  public RoleChanges(Function<NodeId, CompletionStage<Void>> remove) {
    this.remove = remove;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.nodes().forEach(node -> consider(tx, node));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Node changed) {
        Node newest = tx.node(changed.id());
        if (newest != null) {
          consider(tx, newest);
        }
      }
    }
  }

  private void consider(Transaction tx, Node node) {
    if (control != null && MemberReplacement.hasSuccessor(node)) {
      ReplacedNodes.consider(tx, node.id());
      return;
    }
    if (node.spec().role() == node.role() || leaving.containsKey(node.id())) {
      return;
    }
    if (node.spec().role() == NodeRole.MANAGER) {
      LOG.info("node {} ({}) becomes a manager", node.hostname(), node.id());
      tx.put(node.withRole(NodeRole.MANAGER).withManager(new ManagerStatus(false, false, "")));
    } else {
      removeFromGroup(node);
    }
  }

  private void removeFromGroup(Node node) {
    Control asked = control;
    if (asked == null) {
      return;
    }
    NodeId id = node.id();
    leaving.put(id, node.meta().version());
    // Removes the node from the Raft group only after the current transaction has been committed.
    // This orders the removal after any earlier addition of the node to the group.
    asked
        .committed()
        .thenCompose(_ -> remove.apply(id))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            asked.after(Duration.ZERO, tx -> demote(tx, id));
          } else {
            LOG.warn(
                "manager {} could not be removed from the Raft group, so its demotion will be"
                    + " retried: {}",
                id,
                failure.getMessage());
            asked.after(RETRY, tx -> again(tx, id));
          }
        });
  }

  private void again(Transaction tx, NodeId id) {
    leaving.remove(id);
    Node node = tx.node(id);
    if (node != null) {
      consider(tx, node);
    }
  }

  /**
   * Completes a demotion by changing the node's role to worker. Called after the node has been
   * removed from the Raft group.
   *
   * <p>If the stored node has changed since that removal began, the node may have rejoined the
   * group. In that case, this method starts another removal instead, so that a worker never remains
   * in the group.
   *
   * <p>If a user has promoted the node again in the meantime, the demotion is still committed
   * first, so that all nodes can observe it.
   */
  private void demote(Transaction tx, NodeId id) {
    Long version = leaving.remove(id);
    Control asked = control;
    Node node = tx.node(id);
    if (asked == null || node == null || node.role() != NodeRole.MANAGER) {
      return;
    }
    if (version == null || node.meta().version() != version) {
      removeFromGroup(node);
      return;
    }
    LOG.info("node {} ({}) is a worker now", node.hostname(), id);
    leaving.put(id, version);
    tx.put(node.withRole(NodeRole.WORKER).withManager(null));
    asked.committed().thenRun(() -> asked.after(Duration.ZERO, later -> again(later, id)));
  }

  @Override
  public void end() {
    control = null;
    leaving.clear();
  }
}
