package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.Service;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RestartSupervisor;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.BalancingMoves.Move;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Performs the rebalancing that is recorded in the cluster's state. It moves tasks until no move
 * improves the balance, and stops early if a moved task fails. If automatic rebalancing is enabled,
 * it also starts a rebalancing when a node becomes available.
 *
 * @since 0.2.0
 */
public final class Rebalancer implements Reconciler {
  private final RestartSupervisor restarts;
  private final PlacementOptions options;

  /** The tasks that are queued for a move or being moved, and have not been ordered to stop yet. */
  private final Set<TaskId> leaving = new HashSet<>();

  /** The new tasks of the moves in progress that are not ready yet. */
  private final Set<TaskId> arriving = new HashSet<>();

  /**
   * The tasks whose move was rejected or cancelled. They are not tried again in this rebalancing.
   */
  private final Set<TaskId> settled = new HashSet<>();

  private boolean active;

  /** Whether the rebalancing has no moves left, and is only waiting for roll-outs to finish. */
  private boolean waits;

  /**
   * The start of the last rebalancing that only a node's return from a crash has caused. Such a
   * rebalancing moves no containers, because the crash has displaced none.
   */
  private @Nullable Instant afterCrash;

  /**
   * Creates a rebalancer that moves tasks through {@code restarts}, and chooses their nodes
   * according to {@code options}.
   */
  public Rebalancer(RestartSupervisor restarts, PlacementOptions options) {
    this.restarts = restarts;
    this.options = options;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    end();
    Rebalancing present = tx.cluster().rebalancing();
    if (present != null && present.isUnderWay()) {
      tx.tasks().stream()
          .filter(task -> isMovedBy(present, task) && isArriving(task))
          .forEach(task -> arriving.add(task.id()));
      // Let the moves of an earlier leader finish before planning new moves.
      active = !arriving.isEmpty();
    }
  }

  private static boolean isArriving(Task task) {
    return task.isDesiredAlive() && !task.state().isTerminal() && !task.status().isReady();
  }

  /**
   * Checks whether a task was created by the given run of the rebalancer to replace a task on
   * another node. Tasks that an earlier run created do not count.
   */
  private static boolean isMovedBy(Rebalancing present, Task task) {
    Takeover takeover = task.takeover();
    return takeover != null
        && takeover.cause() == Cause.REBALANCE
        && !task.meta().createdAt().isBefore(present.since());
  }

  @Override
  public void end() {
    leaving.clear();
    arriving.clear();
    settled.clear();
    active = false;
    waits = false;
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    Rebalancing present = tx.cluster().rebalancing();
    if (present == null || !present.isUnderWay()) {
      if (tx.cluster().spec().rebalance()
          && changes.stream()
              .anyMatch(change -> makesNodeAvailable(change) || wasPassedOver(change, present))) {
        boolean spares =
            changes.stream()
                .noneMatch(change ->
                    addsRoom(change)
                        || (wasPassedOver(change, present) && !sparesContainers(present)));
        afterCrash = spares ? tx.now() : null;
        tx.put(tx.cluster().withRebalancing(Rebalancing.begun(tx.now())));
      }
      end();
      return;
    }
    if (changes.stream().anyMatch(Rebalancer::addsRoom)) {
      afterCrash = null;
    }
    int moved = present.moved();
    String failure = null;
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        boolean isMoved = isMovedBy(present, task);
        moved += follow(change, task, isMoved, tx);
        failure = failure == null && isMoved ? failureOf(change, task, tx) : failure;
      }
    }
    waits &= changes.stream().noneMatch(change -> change.latest() instanceof Service);
    boolean dropped = leaving.removeIf(id -> wasCancelled(tx, id));
    if (failure != null) {
      tx.put(
          tx.cluster().withRebalancing(present.withProgress(moved, "").ended(tx.now(), failure)));
      end();
    } else if (!active || isDue(changes, dropped)) {
      active = true;
      next(tx, present, moved);
    } else if (moved != present.moved()) {
      tx.put(tx.cluster().withRebalancing(present.withProgress(moved, present.message())));
    }
  }

  private boolean isDue(List<Change> changes, boolean dropped) {
    return leaving.isEmpty() && arriving.isEmpty() && (dropped || (!waits && !changes.isEmpty()));
  }

  /**
   * Checks whether a task that was chosen for moving to another node is no longer being moved. If
   * so, the current rebalancing will not choose that task again.
   */
  private boolean wasCancelled(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    boolean stays = task == null || !restarts.isMoving(tx, task);
    if (stays) {
      settled.add(id);
    }
    return stays;
  }

  /** Checks whether a change makes a node available for new tasks. */
  private static boolean makesNodeAvailable(Change change) {
    return change.after() instanceof Node after
        && after.isSchedulable()
        && !(change.before() instanceof Node before && before.isSchedulable());
  }

  /** Checks whether a change makes a node available that does not return from a crash. */
  private static boolean addsRoom(Change change) {
    return makesNodeAvailable(change) && !CrashNotice.isAwaited((Node) change.before());
  }

  private boolean sparesContainers(@Nullable Rebalancing rebalancing) {
    return rebalancing != null && rebalancing.since().equals(afterCrash);
  }

  private void settleContainers(Transaction tx) {
    for (Node node : tx.nodes()) {
      tx.tasksOn(node.id()).stream()
          .filter(task -> task.isDesiredAlive() && CrashNotice.isContainer(node, tx.specOf(task)))
          .forEach(task -> settled.add(task.id()));
    }
  }

  /**
   * Checks whether {@code change} makes a task ready that was still starting during the last
   * rebalancing. That rebalancing had to skip the task, so another rebalancing may be needed.
   */
  private static boolean wasPassedOver(Change change, @Nullable Rebalancing last) {
    Instant ended = last == null || !last.message().isEmpty() ? null : last.ended();
    return ended != null
        && change.before() instanceof Task before
        && change.after() instanceof Task after
        && !before.status().isReady()
        && (before.state() != TaskState.RUNNING
            || before.status().reason() instanceof Reason.AwaitingHealth)
        && after.status().isReady()
        && !after.meta().createdAt().isAfter(ended);
  }

  /**
   * Updates the sets of tasks that are being moved between nodes, after one task has changed. A
   * move is complete when its replacement task becomes ready.
   *
   * @param isMoved whether the changed task is a replacement that this rebalancing has created
   * @return 1 if the change completes a move, and 0 otherwise
   */
  private int follow(Change change, Task task, boolean isMoved, Transaction tx) {
    boolean over = change.after() == null || !task.isDesiredAlive();
    if (over) {
      leaving.remove(task.id());
    }
    if (!isMoved) {
      return 0;
    }
    if (over || task.state().isTerminal()) {
      arriving.remove(task.id());
      Takeovers.predecessors(tx, task)
          .forEach(earlier -> {
            leaving.remove(earlier.id());
            settled.add(earlier.id());
          });
      return 0;
    }
    if (task.status().isReady()) {
      return arriving.remove(task.id()) ? 1 : 0;
    }
    arriving.add(task.id());
    return 0;
  }

  private static @Nullable String failureOf(Change change, Task task, Transaction tx) {
    boolean failed = change.after() != null && TaskEnds.isOwnFailure(task);
    Node node = task.nodeId() == null ? null : tx.node(task.nodeId());
    return failed
        ? tx.nameOf(task)
            + " failed on "
            + (node == null ? "its new node" : node.hostname())
            + ": "
            + Disclosure.summary(task.status()).err()
        : null;
  }

  private void begin(Transaction tx, Move move) {
    Task task = tx.task(move.task());
    Node to = tx.node(move.to());
    boolean begun = task != null && to != null && restarts.rebalance(tx, task, to);
    (begun ? leaving : settled).add(move.task());
  }

  /**
   * Starts the next batch of moves. Ends the rebalancing if no move is left and no service is being
   * rolled out.
   */
  private void next(Transaction tx, Rebalancing present, int moved) {
    if (sparesContainers(present)) {
      settleContainers(tx);
    }
    List<Move> moves;
    do {
      moves = BalancingMoves.find(tx, options, settled, tx.now());
      moves.forEach(move -> begin(tx, move));
    } while (!moves.isEmpty() && leaving.isEmpty());
    String busy =
        tx.services().stream()
            .filter(BalancingMoves::isRollingOut)
            .map(Service::name)
            .sorted()
            .collect(Collectors.joining(", "));
    Rebalancing progress =
        present.withProgress(moved, busy.isEmpty() ? "" : "waits for the roll-out of " + busy);
    waits = moves.isEmpty() && !busy.isEmpty();
    if (moves.isEmpty() && busy.isEmpty()) {
      progress = progress.ended(tx.now(), "");
    }
    if (!progress.equals(present)) {
      tx.put(tx.cluster().withRebalancing(progress));
    }
  }
}
