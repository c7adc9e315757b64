package io.swarm4j.orchestrator;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Drain;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.OnDrain;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Moves tasks away from nodes that they have to leave: each one that does its work gets a successor
 * elsewhere, which takes over when it is ready. A service moves no more tasks at a time than its
 * {@link MovePolicy} allows.
 *
 * <p>A task stays where it is as long as its successor finds no place or fails; once the drain of
 * its node has timed out, it ends all the same.
 */
final class Moves {
  /** Time after which a successor that has failed is followed by another one. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final RestartSupervisor restarts;

  /** Tasks that have to leave and have no successor yet, in the order in which that was noted. */
  private final Map<ServiceId, Map<TaskId, Departure>> leaving = new LinkedHashMap<>();

  /** Successors that have not taken over yet, or do not do their work yet. */
  private final Map<ServiceId, Set<TaskId>> underWay = new LinkedHashMap<>();

  /** Tasks whose successors have failed, and that wait for their time to get another one. */
  private final Set<TaskId> retries = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // set by begin, before anything else is called
  private Control control;

  /**
   * Why a task has to leave its node.
   *
   * @param to the only node that it may move to; null for any
   */
  record Departure(Cause cause, String detail, @Nullable NodeId to) {
    Departure(Cause cause, String detail) {
      this(cause, detail, null);
    }

    private Takeover from(Task task, UpdateOrder order) {
      return new Takeover(Objects.requireNonNull(task.nodeId()), cause, detail, order);
    }
  }

  Moves(RestartSupervisor restarts) {
    this.restarts = restarts;
  }

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    leaving.clear();
    underWay.clear();
    retries.clear();
  }

  /** Takes note of a move that an earlier leader has begun. */
  void recall(State state, Task successor) {
    Takeover takeover = successor.takeover();
    if (takeover == null || !takeover.isMove()) {
      return;
    }
    if (isUnderWay(state, successor)) {
      follow(successor);
    } else if (!Takeovers.predecessors(state, successor).isEmpty()) {
      limitStay(successor);
    }
  }

  private void follow(Task successor) {
    underWay
        .computeIfAbsent(successor.serviceId(), any -> new LinkedHashSet<>())
        .add(successor.id());
    limitStay(successor);
  }

  /** A task waits only so long for its successor; a drain has a time limit of its own. */
  private void limitStay(Task successor) {
    Takeover takeover = successor.takeover();
    if (takeover != null && takeover.cause() != Cause.DRAIN) {
      control.after(
          ClockSteps.remaining(control, successor.meta().createdAt(), Drain.USUAL_TIMEOUT),
          later -> timedOut(later, successor.id()));
    }
  }

  /**
   * The task before a successor has waited long enough: it ends if it is no longer allowed on its
   * node, and stays if it was to move for the sake of balance.
   */
  private static void timedOut(Transaction tx, TaskId id) {
    Task successor = tx.task(id);
    Takeover takeover = successor == null ? null : successor.takeover();
    if (successor == null || takeover == null || !successor.isDesiredAlive()) {
      return;
    }
    List<Task> earlier = Takeovers.predecessors(tx, successor);
    if (takeover.cause() == Cause.PLACEMENT) {
      earlier.forEach(task -> Takeovers.end(tx, task, takeover));
    } else if (!earlier.isEmpty()) {
      giveUpRebalancing(tx, successor);
    }
  }

  /** The other tasks of its service would each wait as long, one after the other. */
  private static void giveUpRebalancing(Transaction tx, Task successor) {
    String err = Disclosure.summary(successor.status()).err();
    String why =
        tx.nameOf(successor)
            + " could not move in time: "
            + (err.isEmpty() ? "it was not ready, or its service may miss no more tasks" : err);
    TaskWrites.remove(tx, successor, "it could not take over in time");
    Rebalancing present = tx.cluster().rebalancing();
    if (present != null && present.isUnderWay()) {
      tx.put(tx.cluster().withRebalancing(present.ended(tx.now(), why)));
    }
  }

  /** One without a place holds up no other. */
  private static boolean isUnderWay(State state, @Nullable Task successor) {
    return successor != null
        && successor.isDesiredAlive()
        && !successor.state().isTerminal()
        && !(successor.status().reason() instanceof Reason.NoSuitableNode)
        && !(successor.status().isServing() && Takeovers.predecessors(state, successor).isEmpty());
  }

  /**
   * Has a task leave its node: at once if it does not do its work or its service wants no delay,
   * otherwise in its turn.
   */
  void leave(Transaction tx, Service service, Task task, Departure departure) {
    if (mustGoNow(tx, service, task, departure)) {
      Takeover takeover = departure.from(task, UpdateOrder.STOP_FIRST);
      Reason why =
          task.status().reason() instanceof Reason.NodeLost gone && isConnected(tx, task)
              ? gone // it has ended with a previous incarnation of its node
              : Takeovers.reason(takeover);
      restarts.restart(tx, service, task, why, Takeovers.error(takeover));
      return;
    }
    if (ServiceWrites.isPaused(service)) {
      Takeovers.successors(tx, task).stream()
          .filter(next -> !Takeovers.isMove(next))
          .forEach(
              next -> TaskWrites.remove(tx, next, "the update is paused, and the node leaves"));
    }
    if (mayBegin(tx, task)) {
      leaving
          .computeIfAbsent(service.id(), any -> new LinkedHashMap<>())
          .putIfAbsent(task.id(), departure);
      advance(tx, service);
    }
  }

  private static boolean isConnected(State state, Task task) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  /** Whether a task has no successor, and need not wait for the time of another one. */
  boolean mayBegin(State state, Task task) {

    return !Takeovers.hasSuccessor(state, task) && !retries.contains(task.id());
  }

  /** Whether a task has a successor, or gets one in its turn. */
  boolean isMoving(State state, Task task) {
    return leaving.getOrDefault(task.serviceId(), Map.of()).containsKey(task.id())
        || Takeovers.hasSuccessor(state, task);
  }

  private boolean mustGoNow(Transaction tx, Service service, Task task, Departure departure) {
    if (!task.status().isReady()) {
      return departure.cause() != Cause.REBALANCE;
    }
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    if (departure.cause() == Cause.PLACEMENT) {
      return policy.onPlacementChange() == OnPlacementChange.AT_ONCE;
    }
    Node node = tx.node(Objects.requireNonNull(task.nodeId()));
    Drain drain = node == null ? null : node.drain();
    return departure.cause() == Cause.DRAIN
        && (policy.onDrain() == OnDrain.AT_ONCE
            || (drain != null && Drains.isOver(control, drain)));
  }

  /** Follows successors and nodes, and begins with further moves where there is leave for them. */
  void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        Takeover takeover = task.takeover();
        if (takeover != null && takeover.isMove()) {
          if (hasEnded(change, task)) {
            ended(tx, task, takeover);
          } else if (takeover.cause() == Cause.REBALANCE
              && task.status().reason() instanceof Reason.NoSuitableNode) {
            TaskWrites.remove(tx, task, "its node has no room any more");
          }
        }
      } else if (change.before() instanceof Node && change.after() instanceof Node after) {
        cancelNeedless(tx, after);
      } else if (change.before() instanceof Cluster && !isRebalancing(tx)) {
        cancelRebalancing(tx);
      }
    }
    for (ServiceId id : List.copyOf(leaving.keySet())) {
      Service service = tx.service(id);
      if (service == null || service.isRemoved()) {
        leaving.remove(id);
      } else {
        advance(tx, service);
      }
    }
  }

  private static boolean hasEnded(Change change, Task task) {
    boolean ended = change.after() == null || !task.isDesiredAlive() || task.state().isTerminal();
    return ended
        && change.before() instanceof Task before
        && before.isDesiredAlive()
        && !before.state().isTerminal();
  }

  private static boolean isRebalancing(State state) {
    Rebalancing rebalancing = state.cluster().rebalancing();
    return rebalancing != null && rebalancing.isUnderWay();
  }

  private void cancelRebalancing(Transaction tx) {
    for (Set<TaskId> successors : underWay.values()) {
      for (TaskId id : successors) {
        Task successor = tx.task(id);
        Takeover takeover = successor == null ? null : successor.takeover();
        if (successor != null
            && takeover != null
            && takeover.cause() == Cause.REBALANCE
            && !Takeovers.predecessors(tx, successor).isEmpty()) {
          TaskWrites.remove(tx, successor, "the rebalancing has ended");
        }
      }
    }
  }

  /** A successor has ended, so that those before it need another one. */
  private void ended(Transaction tx, Task successor, Takeover takeover) {
    if (takeover.cause() == Cause.REBALANCE) {
      return;
    }
    Departure departure = new Departure(takeover.cause(), takeover.detail());
    Duration pause = RestartHistory.endedByItself(successor) ? RETRY : Duration.ZERO;
    for (Task task : Takeovers.predecessors(tx, successor)) {
      if (!pause.isZero()) {
        retries.add(task.id());
      }
      control.after(pause, later -> tryAgain(later, task.id(), departure));
    }
  }

  private void tryAgain(Transaction tx, TaskId id, Departure departure) {
    retries.remove(id);
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (task != null
        && service != null
        && task.isDesiredAlive()
        && !service.isRemoved()
        && isCalledFor(tx, service, task, departure.cause())) {
      leave(tx, service, task, departure);
    }
  }

  /** Ends moves from a node that its tasks need not leave any more. */
  private static void cancelNeedless(Transaction tx, Node node) {
    for (Task task : tx.tasksOn(node.id())) {
      Service service = task.isDesiredAlive() ? tx.service(task.serviceId()) : null;
      if (service == null) {
        continue;
      }
      for (Task successor : Takeovers.movesOf(tx, task)) {
        Takeover takeover = successor.takeover();
        if (takeover != null && !isCalledFor(tx, service, task, takeover.cause())) {
          TaskWrites.remove(tx, successor, "the task before it may stay");
        }
      }
    }
  }

  private static boolean isCalledFor(State state, Service service, Task task, Cause cause) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    if (node == null) {
      return false; // the replacement of lost tasks sees to it
    }
    return switch (cause) {
      case DRAIN -> node.spec().availability() == Availability.DRAIN;
      case PLACEMENT ->
          !service.forSlot(task.slot()).spec().task().placement().allows(node)
              || NodeLoad.of(state, node.id()).exceeds(node.capacity());
      case REBALANCE -> isRebalancing(state);
      default -> true;
    };
  }

  /** Begins with as many moves of a service as may be under way. */
  private void advance(Transaction tx, Service service) {
    Map<TaskId, Departure> waiting = leaving.get(service.id());
    if (waiting == null) {
      return;
    }
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    int free = mostMoves(service, policy, Takeovers.wanted(tx, service)) - movesOf(tx, service);
    for (Iterator<Map.Entry<TaskId, Departure>> i = waiting.entrySet().iterator();
        i.hasNext() && free > 0; ) {
      if (tx.isFull()) {
        control.again();
        return;
      }
      Map.Entry<TaskId, Departure> next = i.next();
      i.remove();
      Task task = tx.task(next.getKey());
      if (task != null
          && task.isDesiredAlive()
          && !Takeovers.hasSuccessor(tx, task)
          && isCalledFor(tx, service, task, next.getValue().cause())) {
        follow(begin(tx, service, task, next.getValue()));
        free--;
      }
    }
    if (waiting.isEmpty()) {
      leaving.remove(service.id());
    }
  }

  /** Where none may be missing, all wait together for the time at which they have to go. */
  private static int mostMoves(Service service, MovePolicy policy, int wanted) {
    boolean stuck =
        policy.maxMissing().of(wanted) == 0
            && service.spec().effectiveUpdate().order() == UpdateOrder.STOP_FIRST;
    return stuck ? Integer.MAX_VALUE : policy.mostMoves(wanted);
  }

  private int movesOf(State state, Service service) {
    Set<TaskId> moves = underWay.get(service.id());
    if (moves == null) {
      return 0;
    }
    moves.removeIf(id -> !isUnderWay(state, state.task(id)));
    if (moves.isEmpty()) {
      underWay.remove(service.id());
    }
    return moves.size();
  }

  private Task begin(Transaction tx, Service present, Task task, Departure departure) {
    Service service = ServiceWrites.forSuccessorOf(tx, present, task);
    UpdateOrder order = // the stable release of a hold may be fenced though the current one is not
        service.spec().isFenced()
            ? UpdateOrder.STOP_FIRST
            : present.spec().effectiveUpdate().order();
    return restarts.succeed(
        tx, service, List.of(task), departure.from(task, order), departure.to());
  }
}
