package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages the placeholder tasks of {@link GuestServices}. Each such service represents a container
 * that a user has created directly on a node's container engine.
 *
 * <p>The container cannot move to another node. This reconciler therefore assigns the task to the
 * container's node even if the scheduler rejects that node, for example because it is drained. It
 * also removes the service when the node is removed.
 */
public final class GuestTasks implements Reconciler {

  @Override
  public void begin(Control control, Transaction tx) {
    checkAll(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    boolean nodeRemoved = false;
    for (Change change : changes) {
      if (change.after() instanceof Task task && isRefused(task)) {
        inspect(tx, tx.service(task.serviceId()));
      }
      nodeRemoved |= change.after() == null && change.before() instanceof Node;
    }
    if (nodeRemoved) {
      checkAll(tx);
    }
  }

  private static boolean isRefused(Task task) {
    return task.state() == TaskState.PENDING
        && !task.status().err().isEmpty()
        // Exclude the tasks of tenants. Otherwise a tenant could bypass its quota by labelling a
        // service as a standalone container.
        && task.scope().isEmpty();
  }

  private static void checkAll(Transaction tx) {
    List.copyOf(tx.services()).forEach(service -> inspect(tx, service));
  }

  private static void inspect(Transaction tx, @Nullable Service service) {
    NodeId node = service == null ? null : GuestServices.nodeOf(service.spec());
    if (service == null || node == null || service.isRemoved()) {
      return;
    } else if (tx.node(node) == null) {
      tx.put(service.withRemoved(tx.now()));
      return;
    }
    for (Task task : tx.tasksOf(service.id())) {
      if (isRefused(task) && task.isDesiredAlive()) {
        tx.put(
            TaskBuilder.builder(task)
                .nodeId(node)
                .status(
                    TaskStatus.of(TaskState.ASSIGNED, tx.now(), "its container is on this node"))
                .build());
      }
    }
  }

  @Override
  public void end() {}
}
