package io.swarm4j.dispatcher;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.store.State;
import io.swarm4j.store.Store;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's account of which session holds each fenced task, and until when. For use on the
 * manager's loop only.
 *
 * <p>A fenced task is given to one session. Another session gets it only by showing that its
 * process has the task already; to any other it is presented as ended, so that it can neither start
 * the task nor report its end. A task therefore ends in the state in two ways: its own process says
 * so, or its lease runs out here. Neither depends on what becomes of the node's record.
 *
 * <p>A node counts a lease from the moment at which it sent a heartbeat, and the leader from the
 * later moment at which it heard it. A leader deducts the time since a majority last confirmed it,
 * so no lease of a former leader begins after the election of the next, which counts all leases
 * from its own beginning. Both sides use monotonic clocks, which need not agree.
 *
 * <p>A closed connection never ends a lease. A proxy, a firewall or a failed handshake closes it
 * just as the end of the process does, and the process behind it would keep working.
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

  /** Of one fenced task that is assigned and has not ended. */
  private static final class Lease {
    private final Task task;
    private final Duration after;

    /** Whether a process may have the task. */
    private boolean given;

    /** The session that has it; null if there is none, or it was one of a former leader. */
    private @Nullable Session holder;

    /** When this leader learnt of the task. */
    private final MonotonicTime since;

    private boolean expired;
    private Timer timer = Timer.NONE;

    Lease(Task task, Duration after, boolean given, MonotonicTime since) {
      this.task = task;
      this.after = after;
      this.given = given;
      this.since = since;
    }
  }

  /** Tells {@code silent} of a node whose session is still open when a lease of it expires. */
  Leases(Store store, Loop loop, Sessions sessions, Consumer<NodeId> silent) {
    this.store = store;
    this.loop = loop;
    this.sessions = sessions;
    this.silent = silent;
    this.formerTiming = new FormerTiming(loop);
  }

  /** This manager begins to lead: any process may hold any fenced task, from now on. */
  void begin(Control control, ControlLoop controlLoop, Transaction tx) {
    writes = controlLoop;
    formerTiming.begin(control, tx);
    tx.tasks().forEach(task -> track(tx, task, true));
  }

  void clusterChanged(Cluster before, Cluster after, Transaction tx) {
    formerTiming.clusterChanged(before, after, tx);
  }

  /** The assignment of a task is committed, and no node has heard of it yet. */
  void assigned(State state, Task task) {
    if (writes != null && !leases.containsKey(task.id())) {
      track(state, task, false);
    }
  }

  private void track(State state, Task task, boolean given) {
    if (task.holdsNode()
        && !task.state().isBefore(TaskState.ASSIGNED)
        && state.specOf(task).disconnect() instanceof DisconnectPolicy.Fence fence) {
      Lease lease = new Lease(task, fence.after(), given, MonotonicTime.now(loop));
      leases.put(task.id(), lease);
      checkAfter(lease, remaining(state, lease));
    }
  }

  /** The end or deletion of a task is committed; returns whether its lease had expired. */
  boolean ended(TaskId task) {
    Lease lease = leases.remove(task);
    if (lease == null) {
      return false;
    }
    lease.timer.cancel();
    return lease.expired;
  }

  /**
   * A session has named a task in its inventory or in a report, which only the process can that was
   * given the task. Returns whether that makes the session its holder.
   */
  boolean claim(Session session, TaskId task) {
    Lease lease = leases.get(task);
    if (lease == null
        || lease.expired
        || lease.holder == session
        || !session.node.equals(lease.task.nodeId())) {
      return false;
    }
    lease.given = true;
    lease.holder = session;
    return true;
  }

  /** A fenced task as a session may hear of it. */
  Task present(Session session, State state, Task task) {
    if (task.state().isTerminal()) {
      return task.isDesiredAlive() ? task.withDesiredState(TaskState.SHUTDOWN) : task;
    }
    Lease lease = leases.get(task.id());
    if (lease != null && !lease.expired) {
      if (!lease.given) {
        claim(session, task.id());
      }
      if (lease.holder == session) {
        return awaitsLostLeases(state, task) ? task.withDesiredState(TaskState.READY) : task;
      }
      if (session.isOfSoleProcess()) {
        // No other process can have it. An agent reports the end of a started task that it does not
        // know, so nothing starts twice with one token.
        claim(session, task.id());
        return task.state().isBefore(TaskState.STARTING)
            ? task.withStatus(task.status().withState(TaskState.STARTING))
            : task;
      }
    }
    return task.withStatus(task.status().withState(TaskState.ORPHANED))
        .withDesiredState(task.isDesiredAlive() ? TaskState.READY : task.desiredState());
  }

  /** Whether a fenced task must not start yet, because the state was recovered. */
  static boolean awaitsLostLeases(State state, Task task) {
    return task.isDesiredAlive()
        && task.state().isBefore(TaskState.STARTING)
        && FormerLeases.of(state.cluster()).recovered();
  }

  private Duration remaining(State state, Lease lease) {
    Duration grace = state.stopGraceOf(lease.task);
    MonotonicTime heard =
        lease.holder == null ? lease.since : lease.since.max(lease.holder.lastHeard);
    MonotonicTime end = heard.plus(NodeTiming.of(state.cluster().spec()).fence(lease.after, grace));
    return MonotonicTime.now(loop).until(formerTiming.extend(end, state, lease.task));
  }

  /** One timer a task, checked when it is due: a heartbeat costs a store to a field. */
  private void checkAfter(Lease lease, Duration wait) {
    MonotonicTime due = MonotonicTime.now(loop).plus(wait);
    lease.timer = loop.schedule(wait, () -> check(lease, due));
  }

  private void check(Lease lease, MonotonicTime due) {
    View view = store.view();
    Duration beat = NodeTiming.of(view.cluster().spec()).heartbeat();
    Duration left =
        view.task(lease.task.id()) == null ? beat : remaining(view, lease); // not committed yet
    if (left.compareTo(Duration.ZERO) > 0) {
      checkAfter(lease, left);
    } else if (due.plus(beat).isBefore(MonotonicTime.now(loop))) {
      checkAfter(lease, beat); // this manager stood still: what nodes said meanwhile comes first
    } else {
      expire(lease);
    }
  }

  private void expire(Lease lease) {
    lease.expired = true;
    NodeId node = Objects.requireNonNull(lease.task.nodeId());
    if (lease.holder != null && sessions.isOpen(lease.holder)) {
      silent.accept(node); // first, so that the successor is placed elsewhere
    }
    boolean restarted = sessions.of(node) != null;
    Objects.requireNonNull(writes).offer(tx -> end(tx, lease.task.id(), node, restarted));
  }

  private static void end(Transaction tx, TaskId id, NodeId node, boolean restarted) {
    Task task = tx.task(id);
    if (task == null || task.state().isTerminal()) {
      return;
    }
    boolean failed = restarted && task.isDesiredAlive();
    String why = failed ? TaskEnds.NODE_RESTARTED : EXPIRED;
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

  /** This manager no longer leads. */
  void end() {
    writes = null;
    leases.values().forEach(lease -> lease.timer.cancel());
    leases.clear();
    formerTiming.end();
  }
}
