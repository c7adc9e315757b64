package io.swarm4j.orchestrator.internal;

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
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.TaskEnds;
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
 * Moves tasks to other nodes for drains, placement changes and rebalancing. Each ready task gets a
 * successor on another node, and stops only when that successor can take over. The service's {@link
 * MovePolicy} limits how many tasks move at the same time.
 *
 * <p>Moves favor availability over speed. A task stays on its node as long as its successor cannot
 * be scheduled or keeps failing, but it is stopped anyway when the drain of its node times out.
 *
 * <p>This class owns the queue of tasks that wait to move and the set of moves in progress. A new
 * leader rebuilds both from the state. It runs on the leader's loop as part of {@link
 * RestartSupervisor}.
 */
final class Moves {
  /** The delay before a move is tried again after the new task has failed. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final RestartSupervisor restarts;

  /**
   * The tasks that must move but have no successor yet, by service and in the order in which they
   * were queued.
   */
  private final Map<ServiceId, Map<TaskId, Departure>> leaving = new LinkedHashMap<>();

  /**
   * The replacement tasks of the moves in progress, by service. A move replaces a task with a task
   * on another node. It is in progress until the replacement has taken over and serves traffic.
   */
  private final Map<ServiceId, Set<TaskId>> underWay = new LinkedHashMap<>();

  /**
   * The tasks that could not move to another node because their replacement failed. Each task stays
   * in this set until the delay before its next attempt has passed.
   */
  private final Set<TaskId> retries = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * The reason why a task must leave its node.
   *
   * @param to the only node to which the task may move, or null for any node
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

  /** Resumes tracking a move that an earlier leader started. */
  void recall(State state, Task successor) {
    Takeover takeover = successor.takeover();
    if (takeover == null || !takeover.isMove()) {
      return;
    }
    if (isUnderWay(state, successor)) {
      follow(successor);
    } else if (!Takeovers.predecessors(state, successor).isEmpty()) {
      scheduleTimeout(successor);
    }
  }

  private void follow(Task successor) {
    underWay.computeIfAbsent(successor.serviceId(), _ -> new LinkedHashSet<>()).add(successor.id());
    scheduleTimeout(successor);
  }

  /**
   * Starts the timer that limits how long a task's move to another node may take. No timer is
   * started if a node drain caused the move, because the drain has its own timeout.
   */
  private void scheduleTimeout(Task successor) {
    Takeover takeover = successor.takeover();
    if (takeover != null && takeover.cause() != Cause.DRAIN) {
      control.after(
          ClockSteps.remaining(control, successor.meta().createdAt(), Drain.USUAL_TIMEOUT),
          later -> timedOut(later, successor.id()));
    }
  }

  /**
   * Handles the timeout of a move. If the old task is no longer allowed on its node, it is stopped.
   * A {@linkplain ToleratedTasks tolerated} task stays unless its successor is prepared. If the
   * move was for rebalancing, the old task stays and the rebalancing ends.
   */
  private void timedOut(Transaction tx, TaskId id) {
    Task successor = tx.task(id);
    Takeover takeover = successor == null ? null : successor.takeover();
    if (successor == null || takeover == null || !successor.isDesiredAlive()) {
      return;
    }
    List<Task> earlier = Takeovers.predecessors(tx, successor);
    if (replacesToleratedTask(tx, successor, takeover)
        && (successor.state() != TaskState.READY || Dependencies.unmet(tx, successor) != null)) {
      TaskWrites.remove(tx, successor, "the task could not take over from its predecessor in time");
    } else if (takeover.cause() == Cause.PLACEMENT) {
      earlier.forEach(task -> Takeovers.end(tx, task, takeover));
    } else if (!earlier.isEmpty()) {
      giveUpRebalancing(tx, successor);
    }
  }

  /**
   * Ends the whole rebalancing because one task could not be moved in time, and removes the task's
   * intended replacement. If the rebalancing continued, the service's other tasks would run into
   * the same timeout one after another.
   */
  private static void giveUpRebalancing(Transaction tx, Task successor) {
    String err = Disclosure.summary(successor.status()).err();
    String why =
        tx.nameOf(successor)
            + " could not move in time: "
            + (err.isEmpty()
                ? "the new task was not ready, or its service already lacks as many tasks as"
                    + " swarm4j.moves.max-missing allows"
                : err);
    TaskWrites.remove(tx, successor, "the task could not take over from its predecessor in time");
    Rebalancing present = tx.cluster().rebalancing();
    if (present != null && present.isUnderWay()) {
      tx.put(tx.cluster().withRebalancing(present.ended(tx.now(), why)));
    }
  }

  /**
   * Checks whether a task's move to another node is still in progress, and so counts against the
   * service's limit of parallel moves. {@code successor} is the new task that replaces the moving
   * task. A move does not count while no node can run the new task, so that it does not block other
   * moves.
   */
  private static boolean isUnderWay(State state, @Nullable Task successor) {
    return successor != null
        && successor.isDesiredAlive()
        && !successor.state().isTerminal()
        && !(successor.status().reason() instanceof Reason.NoSuitableNode)
        && !(successor.status().isServing() && Takeovers.predecessors(state, successor).isEmpty());
  }

  /**
   * Moves a task off its node. The task is normally queued, so that the service's tasks move
   * gradually. It is replaced immediately in these cases:
   *
   * <ul>
   *   <li>The task is not ready, and the move is not part of a rebalancing.
   *   <li>The service's move policy asks for an immediate replacement.
   *   <li>The node's drain has timed out.
   * </ul>
   */
  void leave(Transaction tx, Service service, Task task, Departure departure) {
    if (mustGoNow(tx, service, task, departure)) {
      Takeover takeover = departure.from(task, UpdateOrder.STOP_FIRST);
      Reason why =
          task.status().reason() instanceof Reason.NodeLost gone && isConnected(tx, task)
              // Keeps NodeLost as the reason for the replacement. The node is connected again, but
              // the task was already lost when the node restarted.
              ? gone
              : Takeovers.reason(takeover);
      restarts.restart(tx, service, task, why, Takeovers.error(takeover));
    } else {
      enqueue(tx, service, task, departure);
    }
  }

  /** Queues the move of a task, which keeps running until its successor can take over. */
  void enqueue(Transaction tx, Service service, Task task, Departure departure) {
    if (ServiceWrites.isPaused(service)) {
      Takeovers.successors(tx, task).stream()
          .filter(next -> !Takeovers.isMove(next))
          .forEach(next ->
              TaskWrites.remove(
                  tx,
                  next,
                  "the update is paused, and the task's predecessor must leave its node"));
    }
    if (mayBegin(tx, task)) {
      leaving
          .computeIfAbsent(service.id(), _ -> new LinkedHashMap<>())
          .putIfAbsent(task.id(), departure);
      advance(tx, service);
    }
  }

  private static boolean isConnected(State state, Task task) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  /**
   * Checks whether the task may start moving to another node. It may not if a replacement task
   * already exists, or if the move is waiting to be retried.
   */
  boolean mayBegin(State state, Task task) {

    return !Takeovers.hasSuccessor(state, task) && !retries.contains(task.id());
  }

  /**
   * Checks whether a task is waiting to be moved to another node, or already has a replacement
   * task.
   */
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

  /**
   * Advances the moves of tasks to other nodes. First retries or cancels moves in response to
   * changes of tasks, nodes and the cluster. Then starts as many queued moves as the limit of each
   * service allows.
   */
  void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        Takeover takeover = task.takeover();
        if (takeover != null && takeover.isMove()) {
          if (hasEnded(change, task)) {
            ended(tx, task, takeover);
          } else if (task.status().reason() instanceof Reason.NoSuitableNode
              && (takeover.cause() == Cause.REBALANCE
                  || replacesToleratedTask(tx, task, takeover))) {
            TaskWrites.remove(
                tx, task, "the node that was chosen for the task no longer has room for it");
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

  /**
   * Schedules another attempt to move tasks to another node, because their replacement task has
   * terminated or was stopped. A move that was started to rebalance the swarm is not retried.
   * {@link ToleratedTasks} retries its own moves.
   */
  private void ended(Transaction tx, Task successor, Takeover takeover) {
    if (takeover.cause() == Cause.REBALANCE) {
      return;
    }
    Departure departure = new Departure(takeover.cause(), takeover.detail());
    Duration pause = TaskEnds.keepsResult(successor) ? RETRY : Duration.ZERO;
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
        && !isTolerated(tx, task, departure.cause())
        && isMoveNeeded(tx, service, task, departure.cause())) {
      leave(tx, service, task, departure);
    }
  }

  /**
   * Cancels the moves away from a node that are no longer necessary, for example because its drain
   * was cancelled.
   */
  private void cancelNeedless(Transaction tx, Node node) {
    for (Task task : tx.tasksOn(node.id())) {
      Service service = task.isDesiredAlive() ? tx.service(task.serviceId()) : null;
      if (service == null) {
        continue;
      }
      for (Task successor : Takeovers.movesOf(tx, task)) {
        Takeover takeover = successor.takeover();
        if (takeover != null && !isMoveNeeded(tx, service, task, takeover.cause())) {
          TaskWrites.remove(
              tx, successor, "the task's predecessor no longer has to leave its node");
        }
      }
    }
  }

  private boolean replacesToleratedTask(State state, Task successor, Takeover takeover) {
    return Takeovers.predecessors(state, successor).stream()
        .anyMatch(task -> isTolerated(state, task, takeover.cause()));
  }

  /** Checks whether a task that moves for its placement could also stay on its node. */
  private boolean isTolerated(State state, Task task, Cause cause) {
    Service service = state.service(task.serviceId());
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return cause == Cause.PLACEMENT
        && service != null
        && node != null
        && restarts.placements().tolerates(service.forSlot(task.slot()).spec(), node)
        && !NodeLoad.of(state, node.id()).exceeds(node.capacity());
  }

  private boolean isMoveNeeded(Transaction state, Service service, Task task, Cause cause) {
    Node node = state.node(Objects.requireNonNull(task.nodeId()));
    if (node == null) {
      // No move is needed, because the tasks of a removed node are replaced as lost tasks instead.
      return false;
    }
    return switch (cause) {
      case DRAIN -> node.spec().availability() == Availability.DRAIN;
      case PLACEMENT ->
          !isTolerated(state, task, cause)
              || (!restarts.placements().allows(service.forSlot(task.slot()).spec(), node)
                  && !ToleratedTasks.hasData(state, task));
      case REBALANCE -> isRebalancing(state);
      default -> true;
    };
  }

  /**
   * Starts moving the service's queued tasks to other nodes, until the service reaches its limit of
   * parallel moves.
   */
  private void advance(Transaction tx, Service service) {
    Map<TaskId, Departure> waiting = leaving.get(service.id());
    if (waiting == null) {
      return;
    }
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    int free =
        maxParallelMoves(service, policy, Takeovers.wanted(tx, service)) - movesOf(tx, service);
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
          && isMoveNeeded(tx, service, task, next.getValue().cause())) {
        follow(begin(tx, service, task, next.getValue()));
        free--;
      }
    }
    if (waiting.isEmpty()) {
      leaving.remove(service.id());
    }
  }

  /**
   * Returns the maximum number of a service's tasks that may move to other nodes in parallel.
   *
   * <p>There is no limit if the service has two conflicting settings: it stops an old task before
   * starting the new one, but allows no task to be unavailable. Every move of such a service is
   * blocked until its timeout. Starting all moves at once lets these timeouts run concurrently.
   */
  private static int maxParallelMoves(Service service, MovePolicy policy, int wanted) {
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
    // Stops the old task first if the spec that the new task will run forbids overlapping tasks.
    // That may be the previous spec, while an update waits for jobs, canaries or approval. The
    // previous spec can forbid overlaps even if the newest spec does not.
    UpdateOrder order =
        service.spec().isFenced() || FenceLabels.isSingleWriter(tx.specOf(task))
            ? UpdateOrder.STOP_FIRST
            : present.spec().effectiveUpdate().order();
    return restarts.succeed(
        tx, service, List.of(task), departure.from(task, order), departure.to());
  }
}
