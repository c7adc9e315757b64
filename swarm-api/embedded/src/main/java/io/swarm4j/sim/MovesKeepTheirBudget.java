package io.swarm4j.sim;

import io.swarm4j.model.Drain;
import io.swarm4j.model.Id;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.Preemption;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that moving a task to another node does not reduce the service's availability more than
 * allowed.
 *
 * <p>The old task may stop only when its replacement is ready to take over, or when the replacement
 * needs the old task's address. In addition, the service's move policy limits how many replicas may
 * be missing at a time. All missing replicas count towards that limit, not only those that are
 * being moved.
 */
final class MovesKeepTheirBudget implements Invariant {
  /**
   * The tolerance for deadlines, which may have been set by a manager whose clock was this far
   * ahead.
   */
  private static final Duration CLOCKS_DIFFER = Duration.ofSeconds(10);

  /**
   * The deadlines of node drains, keyed by node id, and of task moves, keyed by task id. They are
   * computed from the simulation's exact commit times, because the timestamps in the state may come
   * from a leader whose clock is skewed.
   */
  private final Map<Id, Instant> deadlines = new HashMap<>();

  @Override
  public String name() {
    return "moves keep their budget";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      noteDeadline(commit, change);
      if (change.before() instanceof Task before
          && change.after() instanceof Task after
          && before.isDesiredAlive()
          && before.status().isReady()
          && !after.isDesiredAlive()
          && !(after.status().reason() instanceof Reason.NodeLost)
          && !Preemption.hasMadeRoom(after)
          && !after.state().isTerminal()
          && !isServedByOlderTask(commit.after(), after)) {
        for (Task successor : commit.after().tasksIn(after.serviceId(), after.slot())) {
          Takeover takeover = successor.takeover();
          if (takeover != null && moves(takeover, after, successor)) {
            checkMove(commit, after, successor, takeover, breach);
          }
        }
      }
    }
  }

  /**
   * Checks whether a start-first update has yet to stop the task's predecessor. Stopping the newer
   * task then costs no availability, and the predecessor's own stop is checked later.
   */
  private static boolean isServedByOlderTask(State state, Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .anyMatch(other ->
            other.generation() < task.generation()
                && other.isDesiredAlive()
                && other.status().isReady());
  }

  private void noteDeadline(Commit commit, Change change) {
    if (change.after() instanceof Node node && node.drain() != null) {
      Drain drain = node.drain();
      if (!(change.before() instanceof Node before
          && before.drain() != null
          && before.drain().until().equals(drain.until()))) {
        deadlines.put(node.id(), commit.at().plus(Duration.between(drain.since(), drain.until())));
      }
    } else if (change.after() instanceof Task task && task.takeover() != null) {
      deadlines.putIfAbsent(task.id(), commit.at().plus(Drain.USUAL_TIMEOUT));
    } else {
      deadlines.remove(change.id());
    }
  }

  private static boolean moves(Takeover takeover, Task from, Task successor) {
    return takeover.isMove()
        && successor.isDesiredAlive()
        && takeover.from().equals(from.nodeId())
        && successor.generation() > from.generation();
  }

  private void checkMove(
      Commit commit, Task from, Task successor, Takeover takeover, Consumer<String> breach) {
    State state = commit.after();
    Service service = state.service(from.serviceId());
    Node node = state.node(takeover.from());
    if (service == null
        || node == null
        || node.status().state() == NodeState.DOWN
        || isOverdue(commit, node, successor, takeover)) {
      return;
    }
    String what = "task " + state.nameOf(from) + " was stopped for a move ";
    boolean needsItsAddress = successor.status().reason() instanceof Reason.Allocation;
    boolean needsItsData = successor.status().reason() instanceof Reason.AwaitingPredecessor;
    if (takeover.startsFirst() && !needsItsAddress && !needsItsData) {
      if (!successor.status().isReady()) {
        breach.accept(what + "before its successor " + successor.id() + " was ready");
      }
      return;
    }
    if (successor.state().isBefore(TaskState.READY) && !needsItsAddress) {
      breach.accept(what + "before its successor " + successor.id() + " was prepared");
    }
    int missing = missing(state, service);
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    int allowed = policy.maxMissing().of(wanted(service));
    if (missing > allowed && service.updateStatus() == null) {
      breach.accept(
          what
              + "although "
              + missing
              + " replicas are missing and the move policy allows only "
              + allowed);
    }
  }

  /**
   * Returns whether the node's drain has timed out, or whether a move caused by a placement change
   * has timed out. In both cases the old task had to stop, regardless of the service's move policy.
   */
  private boolean isOverdue(Commit commit, Node node, Task successor, Takeover takeover) {
    Drain drain = node.drain();
    return (drain != null && isDue(commit, node.id(), drain.until()))
        || (takeover.cause() == Cause.PLACEMENT
            && isDue(
                commit, successor.id(), successor.meta().createdAt().plus(Drain.USUAL_TIMEOUT)));
  }

  private boolean isDue(Commit commit, Id id, Instant stamped) {
    Instant now = commit.at().plus(CLOCKS_DIFFER);
    return !now.isBefore(stamped) || !now.isBefore(deadlines.getOrDefault(id, stamped));
  }

  private static int wanted(Service service) {
    return service.spec().mode() instanceof ServiceMode.Replicated mode ? mode.replicas() : 0;
  }

  private static int missing(State state, Service service) {
    Set<SlotKey> served = new HashSet<>();
    for (Task task : state.tasksOf(service.id())) {
      if (task.isDesiredAlive() && task.status().isReady()) {
        served.add(task.slot());
      }
    }
    return Math.max(0, wanted(service) - served.size());
  }

  /** Does nothing, because a single state does not show which tasks have moved. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
