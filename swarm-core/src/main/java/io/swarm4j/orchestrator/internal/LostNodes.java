package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.DisconnectPolicy.Survivor;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the tasks of a drained, down or removed node are replaced. For a node that is down,
 * the service's {@link DisconnectPolicy} chooses between immediately, after a delay and never. The
 * cluster's storm limit caps the number of simultaneous replacements. A node with a {@link
 * CrashNotice} counts as down for its Java tasks and fenced tasks.
 */
final class LostNodes {
  /**
   * How long a replacement task may take to start before it stops counting against the cluster's
   * limit on simultaneous replacements.
   */
  private static final Duration MAX_MOVE = Duration.ofMinutes(1);

  private final Consumer<NodeId> recheck;
  private final Map<TaskId, Instant> moving = new LinkedHashMap<>();
  private final Set<NodeId> throttledNodes = new LinkedHashSet<>();
  private final Set<Due> planned = new HashSet<>();
  private int limit;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  private record Due(NodeId node, Instant at) {}

  /**
   * Creates the tracker.
   *
   * @param recheck called with a node whose tasks must be evaluated again
   */
  LostNodes(Consumer<NodeId> recheck) {
    this.recheck = recheck;
  }

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    moving.clear();
    throttledNodes.clear();
    planned.clear();
  }

  /**
   * Updates the set of replacement tasks that are still starting. The cluster limits the size of
   * that set, so tasks of lost nodes may be waiting for their turn to be replaced. This method then
   * checks those nodes again.
   */
  void reconcile(List<Change> changes, Transaction tx) {
    limit = 0;
    if (moving.isEmpty()) {
      return;
    }
    for (Change change : changes) {
      if (change.latest() instanceof Task task && hasArrived(change, task)) {
        moving.remove(task.id());
      }
    }
    letOthersMove();
  }

  private static boolean hasArrived(Change change, Task task) {
    return change.after() == null
        || !task.state().isBefore(TaskState.RUNNING)
        || !task.isDesiredAlive()
        || TaskWaits.isUnschedulable(task);
  }

  private void letOthersMove() {
    if (!throttledNodes.isEmpty()) {
      List<NodeId> waiting = List.copyOf(throttledNodes);
      throttledNodes.clear();
      waiting.forEach(recheck);
    }
  }

  /**
   * Checks whether a task is assigned to a node that is drained, down or removed. {@link #mustGo}
   * decides whether such a task has to leave the node now.
   */
  static boolean holds(Transaction tx, Task task) {
    if (task.nodeId() == null) {
      return false;
    }
    Node node = tx.node(task.nodeId());
    return node == null
        || ((node.mustBeEmpty() || LostTasks.includes(tx, task, node))
            && !task.state().isBefore(TaskState.ASSIGNED)
            && !GuestServices.isGuest(tx.specOf(task)));
  }

  /** Checks whether the status of a task says that its node was lost. */
  static boolean isCutOff(Task task) {
    return task.status().reason() instanceof Reason.NodeLost;
  }

  /**
   * Checks whether a task must be replaced now, given that its node is drained, down or removed. If
   * the task may stay, this method writes the reason to the task's status. If the replacement is
   * only postponed, it also arranges a later check.
   */
  boolean mustGo(Transaction tx, Service service, Task task, NodeId id) {
    Node node = tx.node(id);
    if (node == null
        || !LostTasks.includes(tx, task, node)
        || node.spec().availability() == Availability.DRAIN) {
      return true;
    }
    DisconnectPolicy policy = FenceLabels.policy(service.spec());
    if (policy instanceof DisconnectPolicy.Keep) {
      note(tx, task, node, "the task is kept until the node returns");
      return false;
    }
    if (policy instanceof DisconnectPolicy.ReplaceAfter later) {
      Instant due = ClockSteps.adjust(control, node.status().since()).plus(later.after());
      if (tx.now().isBefore(due)) {
        note(tx, task, node, "the task will be replaced at " + due);
        recheck(new Due(id, due));
        return false;
      }
    }
    if (isStormLimitReached(tx)) {
      throttledNodes.add(id);
      note(
          tx,
          task,
          node,
          "the replacement of the task is delayed, because the swarm's storm limit allows no more"
              + " simultaneous replacements");
      return false;
    }
    return true;
  }

  private void recheck(Due due) {
    if (planned.add(due)) {
      control.after(
          Duration.between(control.now(), due.at()),
          _ -> {
            planned.remove(due);
            recheck.accept(due.node());
          });
    }
  }

  private static void note(Transaction tx, Task task, Node node, String what) {
    Reason why =
        new Reason.NodeLost(
            node.id(),
            "node " + node.hostname() + " is down since " + node.status().since() + ": " + what);
    if (!why.equals(task.status().reason())) {
      tx.put(task.withStatus(task.status().because(why, task.status().err())));
    }
  }

  private boolean isStormLimitReached(Transaction tx) {
    double share = tx.cluster().spec().stormLimit();
    if (share == 0) {
      return false;
    }
    if (limit == 0) {
      limit = Math.max(1, (int) (share * wantedTasks(tx)));
    }
    return moving.size() >= limit;
  }

  private static long wantedTasks(Transaction tx) {
    long wanted = 0;
    long nodes = tx.nodes().size();
    for (Service service : tx.services()) {
      wanted += wantedTasks(service.spec().mode(), nodes);
    }
    return wanted;
  }

  /** Returns the number of tasks that a service with the given mode runs at the same time. */
  private static long wantedTasks(ServiceMode mode, long nodes) {
    if (mode instanceof ServiceMode.Replicated replicated) {
      return replicated.replicas();
    }
    return mode instanceof ServiceMode.ReplicatedJob job ? job.maxConcurrent() : nodes;
  }

  /**
   * Records that {@code successor} replaces a task on the given node, if that node is down. The
   * cluster limits how many such replacements may be in progress at once.
   */
  void moves(Transaction tx, NodeId node, @Nullable Task successor) {
    Node from = tx.node(node);
    if (successor != null
        && from != null
        && (from.status().state() == NodeState.DOWN || CrashNotice.isAwaited(from))) {
      TaskId id = successor.id();
      moving.put(id, control.now());
      control.after(
          MAX_MOVE,
          _ -> {
            if (moving.remove(id) != null) {
              letOthersMove();
            }
          });
    }
  }

  /**
   * Records that {@code standIn} temporarily replaces {@code task}, whose node is unreachable. The
   * replacement counts against the cluster's limit on simultaneous replacements.
   */
  void standsIn(Transaction tx, Task task, NodeId node, Task standIn) {
    moves(tx, node, standIn);
    Node from = tx.node(node);
    if (from != null) {
      note(
          tx,
          task,
          from,
          "task " + standIn.id() + " runs as a temporary replacement until the node returns");
    }
  }

  /**
   * Checks whether the service's task on the given node should be kept although the node is down.
   * The task still gets a replacement. It is kept if the service's disconnect policy prefers the
   * original task when the node returns.
   */
  static boolean survives(Transaction tx, Service service, NodeId id) {
    Node node = tx.node(id);
    return node != null
        && (node.status().state() == NodeState.DOWN || CrashNotice.isAwaited(node))
        && node.spec().availability() != Availability.DRAIN
        && prefersOriginal(service);
  }

  static boolean prefersOriginal(Service service) {
    return FenceLabels.policy(service.spec()) instanceof DisconnectPolicy.ReplaceAfter later
        && later.onReturn() == Survivor.ORIGINAL;
  }

  /** Returns the reason to record for a task that must leave a removed, drained or down node. */
  static Reason reason(@Nullable Node node, NodeId id) {
    if (node == null) {
      return new Reason.NodeLost(id, "node was removed");
    }
    return node.spec().availability() == Node.Availability.DRAIN
        ? new Reason.Stopped("node " + node.hostname() + " is drained")
        : new Reason.NodeLost(
            id, "node " + node.hostname() + " is down: " + node.status().message());
  }
}
