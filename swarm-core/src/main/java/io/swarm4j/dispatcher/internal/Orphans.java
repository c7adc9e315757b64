package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.volume.internal.StorageClaims;

/**
 * Moves the tasks of a node to the final state {@code ORPHANED} when the node is not expected to
 * report their status again. The swarm can then replace the tasks, although they may still be
 * running.
 *
 * <p>A fenced task is a task that must never run at the same time as its replacement. Such a task
 * is orphaned here only if the caller forces it.
 *
 * <p>This class is stateless. It runs on the caller's thread, and writes only to the caller's
 * transaction.
 */
public final class Orphans {
  private Orphans() {}

  /**
   * Marks all non-terminal tasks of a node as orphaned. This includes fenced tasks, which normally
   * must have stopped before they are replaced. The replacement of such a task then starts
   * immediately, although the old task may still be running.
   */
  public static void orphanAll(Transaction tx, NodeId node, String why) {
    String forced = why + "; by force, so its successor does not wait for its lease";
    tx.tasksOn(node).forEach(task -> orphan(tx, task, node, hasLease(tx, task) ? forced : why));
  }

  /**
   * Marks the unfinished tasks of a node as orphaned, except for tasks that need a {@linkplain
   * Leases lease} to run. Those tasks terminate when their lease expires.
   */
  static void orphanUnheld(Transaction tx, NodeId node, String why) {
    tx.tasksOn(node).stream()
        .filter(task -> !hasLease(tx, task))
        .forEach(task -> orphan(tx, task, node, why));
  }

  private static boolean hasLease(Transaction tx, Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED) && tx.specOf(task).isFenced();
  }

  /**
   * Marks the tasks of a node that has been down for too long as orphaned. Fenced tasks are
   * skipped, because they must never overlap with their replacement. Tasks that are configured to
   * be kept until their node returns are skipped too.
   */
  static void orphanLost(Transaction tx, NodeId node, String why) {
    for (Task task : tx.tasksOn(node)) {
      if (!hasLease(tx, task) && (!task.isDesiredAlive() || !isKept(tx.specOf(task)))) {
        StorageClaims.keep(tx, task);
        orphan(tx, task, node, why);
      }
    }
  }

  private static boolean isKept(ServiceSpec spec) {
    return FenceLabels.policy(spec) instanceof DisconnectPolicy.Keep || GuestServices.isGuest(spec);
  }

  private static void orphan(Transaction tx, Task task, NodeId node, String why) {
    if (!task.state().isTerminal()) {
      LanClaims.keep(tx, task);
      tx.put(
          task.withStatus(
              new TaskStatus(
                  TaskState.ORPHANED,
                  tx.now(),
                  why,
                  "",
                  new Reason.NodeLost(node, why),
                  task.status().container())));
    }
  }
}
