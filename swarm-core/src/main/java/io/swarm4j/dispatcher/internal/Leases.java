package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.orchestrator.internal.StorageFencing;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.volume.internal.TaskGrants;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks on the leader which node process may run each fenced task, and until when. A fenced task
 * is a task that must have stopped before its replacement starts. Its node runs it only under a
 * lease, which is a time-limited permission that heartbeats renew.
 *
 * <p>A session is the connection of one node process to the leader. Each fenced task is given to
 * one session. Another session can take the task over only by showing that its process already has
 * the task. All other sessions are told that the task has terminated, so they can neither start it
 * nor report its exit.
 *
 * <p>The stored task therefore terminates in only two ways. Either the process that has the task
 * reports its end, or the lease expires on the leader. Changes to the stored node object have no
 * effect on this.
 *
 * <p>A lease must expire on the node before it expires on the leader. The node therefore measures
 * the lease from the moment when it sent a heartbeat. The leader measures it from the later moment
 * when it received that heartbeat. Both sides use monotonic clocks, which need not agree.
 *
 * <p>A leader may have been replaced without knowing it. It therefore shortens each lease that it
 * grants by the time since a majority last confirmed its leadership. In effect, no lease from a
 * replaced leader begins after the next election. A new leader measures all leases from the start
 * of its own term.
 *
 * <p>A deadline that was granted never becomes earlier. The leader waits for the longest stop grace
 * period that the node may have received, which {@link TaskGrants} keeps for later leaders.
 *
 * <p>A closed connection never ends a lease, even though this makes failover slower. A proxy, a
 * firewall or a failed handshake can close the connection while the process behind it keeps
 * running.
 *
 * <p>This class is confined to the manager's event loop.
 */
final class Leases {
  private static final String EXPIRED = "the lease of its node has expired";

  private final Store store;
  private final Loop loop;
  private final Sessions sessions;
  private final Consumer<NodeId> silent;
  private final FormerTiming formerTiming;
  private final Map<TaskId, Lease> leases = new LinkedHashMap<>();
  private @Nullable ControlLoop writes;
  private @Nullable StorageFencing fencing;

  /**
   * A time-limited permission to run a task that must never overlap with its replacement. The task
   * is assigned to a node and has not terminated.
   */
  private static final class Lease {
    private final Task task;
    private final Duration after;

    /** Whether the task may have been sent to a node, by this leader or an earlier one. */
    private boolean given;

    /**
     * The session of the agent process that runs the task under this lease. It is null until an
     * agent that is connected to this leader has claimed the task.
     */
    private @Nullable Session holder;

    /** When this leader started to track the task, or last learned that it has not stopped. */
    private MonotonicTime since;

    /** The task's node as it was when the task's process last showed itself. */
    private @Nullable Node node;

    /** The longest stop grace period that this leader has sent for the task. */
    private Duration sentGrace = Duration.ZERO;

    private boolean expired;
    private Timer timer = Timer.NONE;

    Lease(Task task, Duration after, boolean given, MonotonicTime since) {
      this.task = task;
      this.after = after;
      this.given = given;
      this.since = since;
    }
  }

  /**
   * Creates the table of task leases.
   *
   * @param silent called with the id of a node whose session is still open when the lease of one of
   *     its tasks expires
   */
  Leases(Store store, Loop loop, Sessions sessions, Consumer<NodeId> silent) {
    this.store = store;
    this.loop = loop;
    this.sessions = sessions;
    this.silent = silent;
    this.formerTiming = new FormerTiming(loop);
  }

  /**
   * Starts to track the leases of existing tasks when this manager becomes the leader. This
   * concerns all tasks that are assigned to a node and may run only while they hold a lease. Any of
   * them may be running, so each lease is measured from now.
   */
  void begin(Control control, ControlLoop controlLoop, StorageFencing storage, Transaction tx) {
    fencing = storage;
    writes = controlLoop;
    formerTiming.begin(control, tx);
    tx.tasks().forEach(task -> track(tx, task, true));
  }

  void clusterChanged(Cluster before, Cluster after, Transaction tx) {
    formerTiming.clusterChanged(before, after, tx);
  }

  /**
   * Starts to track the lease of a newly assigned task, if the task is fenced. A fenced task may
   * run only while its node holds a lease for it. This is called after the assignment was committed
   * and before it is sent to the node.
   */
  void assigned(State state, Task task) {
    if (writes != null && !leases.containsKey(task.id())) {
      track(state, task, false);
    }
  }

  private void track(State state, Task task, boolean given) {
    if (task.holdsNode()
        && !task.state().isBefore(TaskState.ASSIGNED)
        && FenceLabels.policy(state.specOf(task)) instanceof DisconnectPolicy.Fence fence) {
      Lease lease = new Lease(task, fence.after(), given, MonotonicTime.now(loop));
      lease.node = state.node(Objects.requireNonNull(task.nodeId()));
      leases.put(task.id(), lease);
      lease.timer =
          NodeTimeout.until(loop, () -> deadline(lease), this::heartbeat, () -> expire(lease));
    }
  }

  /**
   * Stops tracking a task whose termination or deletion was committed, and returns whether its
   * lease had expired.
   */
  boolean ended(TaskId task) {
    Lease lease = leases.remove(task);
    if (lease == null) {
      return false;
    }
    lease.timer.cancel();
    return lease.expired;
  }

  /**
   * Makes an agent's session the holder of a task's lease, which is the time-limited permission to
   * run the task. Does nothing if the lease has expired or belongs to another node.
   *
   * <p>This is called when the agent lists the task in its registration. Only the agent process
   * that received the task can list it.
   */
  void claim(Session session, TaskId task) {
    Lease lease = leases.get(task);
    if (lease == null
        || lease.expired
        || lease.holder == session
        || !session.node.equals(lease.task.nodeId())) {
      return;
    }
    lease.given = true;
    lease.holder = session;
    noteNode(lease);
  }

  private void noteNode(Lease lease) {
    Node node = store.view().node(Objects.requireNonNull(lease.task.nodeId()));
    lease.node = node == null ? lease.node : node;
  }

  /**
   * Returns the copy of a task that is sent to an agent's session, for a task that may run only
   * under a lease. Only the session that holds the lease receives a copy that it may run. Any other
   * session receives a copy in the state {@code ORPHANED}, so that it does not run the task.
   */
  Task asSeenBy(Session session, State state, Task task) {
    if (task.state().isTerminal()) {
      return task.isDesiredAlive() ? task.withDesiredState(TaskState.SHUTDOWN) : task;
    }
    Lease lease = leases.get(task.id());
    if (lease != null && !lease.expired) {
      if (!task.isDesiredAlive()) {
        lease.sentGrace = Collections.max(List.of(lease.sentGrace, state.stopGraceOf(task)));
      }
      if (!lease.given) {
        claim(session, task.id());
      }
      if (lease.holder == session) {
        return awaitsLostLeases(state, task) ? task.withDesiredState(TaskState.READY) : task;
      }
      if (session.isOfSoleProcess()) {
        // Transfers the lease to this session. Only one process can have this node's identity, so
        // no other process can still run the task. The task is sent with a state of at least
        // STARTING. If the agent does not know such a task, it reports the task as terminated
        // instead of starting it. So no task starts twice with the same fencing token.
        claim(session, task.id());
        return task.state().isBefore(TaskState.STARTING)
            ? task.withStatus(task.status().withState(TaskState.STARTING))
            : task;
      }
    }
    return task.withStatus(task.status().withState(TaskState.ORPHANED))
        .withDesiredState(task.isDesiredAlive() ? TaskState.READY : task.desiredState());
  }

  /**
   * Checks whether a fenced task must delay its start because the swarm was restored or recovered.
   * A fenced task must never overlap with another task of its slot. The restored state may lack
   * such a task that still holds a lease and is still running.
   */
  static boolean awaitsLostLeases(State state, Task task) {
    return task.isDesiredAlive()
        && task.state().isBefore(TaskState.STARTING)
        && FormerLeases.of(state.cluster()).recovered();
  }

  /**
   * Restarts the wait for a task that its node, which has no session, has not been able to stop.
   */
  void stillRuns(NodeId node, TaskId task) {
    Lease lease = leases.get(task);
    if (lease != null && node.equals(lease.task.nodeId())) {
      lease.since = MonotonicTime.now(loop);
    }
  }

  private MonotonicTime deadline(Lease lease) {
    View state = store.view();
    Task task = state.task(lease.task.id());
    if (task == null) {
      // The write that creates the task has not been committed yet, so the deadline keeps moving.
      return MonotonicTime.now(loop).plus(heartbeat().multipliedBy(2));
    }
    Duration grace =
        Collections.max(List.of(lease.sentGrace, TaskGrants.longestStopGrace(state, task)));
    MonotonicTime heard =
        lease.holder == null ? lease.since : lease.since.max(lease.holder.lastContact);
    MonotonicTime end = heard.plus(NodeTiming.of(state.cluster().spec()).fence(lease.after, grace));
    return formerTiming.extend(end, grace);
  }

  private Duration heartbeat() {
    return NodeTiming.of(store.view().cluster().spec()).heartbeat();
  }

  private void expire(Lease lease) {
    lease.expired = true;
    NodeId node = Objects.requireNonNull(lease.task.nodeId());
    if (lease.holder != null && sessions.isOpen(lease.holder)) {
      noteNode(lease);
      // Mark the node as down first, so that the replacement is scheduled on another node.
      silent.accept(node);
    }
    boolean restarted = sessions.of(node) != null;
    TaskId id = lease.task.id();
    StorageFencing storage = Objects.requireNonNull(fencing);
    Objects.requireNonNull(writes)
        .offer(
            tx -> storage.before(tx, id, lease.node, fenced -> end(fenced, id, node, restarted)));
  }

  private static void end(Transaction tx, TaskId id, NodeId node, boolean restarted) {
    Task task = tx.task(id);
    if (task == null || task.state().isTerminal()) {
      return;
    }
    if (!restarted) {
      LanClaims.keep(tx, task);
    }
    boolean failed = restarted && task.isDesiredAlive();
    String why = failed ? FormerTexts.NODE_RESTARTED : EXPIRED;
    tx.put(
        task.withStatus(
            new TaskStatus(
                failed ? TaskState.FAILED : TaskState.ORPHANED,
                tx.now(),
                failed ? "started" : "lease expired",
                why,
                new Reason.NodeLost(node, why),
                task.status().container())));
  }

  /** Discards all leases and their timers when this manager loses leadership. */
  void end() {
    writes = null;

    leases.values().forEach(lease -> lease.timer.cancel());
    leases.clear();
    formerTiming.end();
  }
}
