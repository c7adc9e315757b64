package io.swarm4j.dispatcher;

import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.store.Store;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers heartbeats, and decides from their absence which nodes are disconnected or down. For use
 * on the manager's loop only.
 */
final class NodeLiveness {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /** Heartbeat periods without a sign of life after which a node is down. */
  private static final int GRACE_BEATS = 3;

  static final String SEEKING = "node is currently trying to find new manager";
  private static final String SILENT = "heartbeat failure";
  private static final String CLOSING = "the node is shutting down";
  private static final double HEARTBEAT_JITTER = 0.1;

  /** Agents take a spread of 500 ms for a swarm that is large enough for {@link Patience}. */
  private static final Duration SPREAD_PER_SESSION = Duration.ofMillis(2);

  private static final int MOST_REGISTRATIONS = 3;
  private static final Duration REGISTRATION_WINDOW = Duration.ofSeconds(8);

  private final Store store;
  private final Loop loop;
  private final Sessions sessions;
  private final Map<NodeId, ArrayDeque<Instant>> registrations = new LinkedHashMap<>();
  private final Deque<NodeId> unmarked = new ArrayDeque<>();
  private final Patience patience = new Patience();
  private final Leases leases;
  private @Nullable ControlLoop controlLoop;
  private @Nullable Control control;

  NodeLiveness(Store store, Loop loop, Sessions sessions) {
    this.store = store;
    this.loop = loop;
    this.sessions = sessions;
    this.leases = new Leases(loop, this::leaseExpired);
  }

  /** Tells a node that its session is open, and awaits its heartbeats. */
  void opened(Session session) {
    session.lastHeard = loop.now();
    watch(session, grace(GRACE_BEATS));
    leases.renew(session.node, timing());
    session.send(
        new ToNode.Registered(session.id, nextBeat(), store.term(), failover(), unconfirmed()));
  }

  void answer(Session session, ToManager.Heartbeat beat) {
    session.lastHeard = loop.now();
    leases.renew(session.node, timing());
    session.send(
        new ToNode.HeartbeatHeard(
            session.id,
            nextBeat(),
            session.assignmentsSent(),
            failover(),
            unconfirmed(),
            beat.sent(),
            spread()));
    if (beat.closing() && !session.closing) {
      session.closing = true;
      write(tx -> markClosing(tx, session));
    }
  }

  /** A node that is closing gets no more tasks, but keeps its lease until its own have ended. */
  private void markClosing(Transaction tx, Session session) {
    Node node = tx.node(session.node);
    if (node != null && sessions.isOpen(session) && !sessions.isRegistering(node.id())) {
      tx.put(node.withStatus(node.status().to(NodeState.DISCONNECTED, CLOSING, tx.now())));
    }
  }

  private void leaseExpired(NodeId id) {
    sessions.refuse(id, SILENT, new ToNode.Refused("its lease has expired"));
    write(tx -> markExpired(tx, id));
  }

  private void markExpired(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null || leases.isHeldBy(id) || sessions.isConnected(id)) {
      return;
    }
    if (control != null && node.status().state() == NodeState.UNKNOWN && patience.lasts(tx)) {
      patience.await(control, Duration.ZERO, later -> markExpired(later, id));
    } else {
      LOG.info("node {} ({}) is down: its lease has expired", node.hostname(), id);
      Node down = node.withStatus(node.status().withLeaseExpired(tx.now()));
      tx.put(down);
      giveUpLater(down);
    }
  }

  /** A node that is unreachable for long stays so, for the reason that it tells now. */
  void markUnfit(Transaction tx, NodeId id, String why) {
    Node node = tx.node(id);
    if (node == null || sessions.isConnected(id)) {
      return;
    }
    NodeStatus status = node.status();
    boolean known = status.state() == NodeState.DOWN || status.state() == NodeState.DISCONNECTED;
    if (!known) {
      mark(tx, id, NodeState.DISCONNECTED, why);
    } else if (!status.message().equals(why)) {
      Node told = node.withStatus(status.to(status.state(), why, status.since()));
      tx.put(told);
      if (status.state() == NodeState.DISCONNECTED) {
        expectBack(told);
      }
    }
  }

  /** Attempts that are refused do not count, lest a node that tries on is locked out for ever. */
  boolean tooOften(NodeId node) {
    ArrayDeque<Instant> recent = registrations.computeIfAbsent(node, id -> new ArrayDeque<>());
    Instant now = loop.now();
    FailoverTiming timing = timing();
    Duration window = timing == null ? REGISTRATION_WINDOW : timing.reconnect();
    while (!recent.isEmpty() && !recent.peek().isAfter(now.minus(window))) {
      recent.remove();
    }
    if (recent.size() >= MOST_REGISTRATIONS) {
      return true;
    }
    recent.add(now);
    return false;
  }

  private Duration period() {
    return store.view().cluster().spec().heartbeatPeriod();
  }

  private @Nullable Duration failover() {
    return store.view().cluster().spec().failover();
  }

  private @Nullable FailoverTiming timing() {
    return FailoverTiming.ofNullable(failover());
  }

  private @Nullable Duration unconfirmed() {
    return failover() == null ? null : store.unconfirmedFor();
  }

  private Duration nextBeat() {
    Control present = control;
    FailoverTiming timing = timing();
    Duration period = timing == null ? period() : timing.heartbeat();
    return present == null ? period : present.chance().jitter(period, HEARTBEAT_JITTER);
  }

  /** Leaves a node that has lost its connection alone half of its grace to come back. */
  private Duration spread() {
    Duration wanted = SPREAD_PER_SESSION.multipliedBy(sessions.size());
    Duration most = grace(GRACE_BEATS).dividedBy(2);
    return wanted.compareTo(most) < 0 ? wanted : most;
  }

  private Duration grace(int beats) {
    return period().multipliedBy(beats);
  }

  /** One timer a session, looked at when it is due: a heartbeat costs a store to a field. */
  private void watch(Session session, Duration wait) {
    Instant due = loop.now().plus(wait);
    session.expiry = loop.schedule(wait, () -> look(session, due));
  }

  private void look(Session session, Instant due) {
    if (!sessions.isOpen(session)) {
      return;
    }
    Instant now = loop.now();
    Duration silent = Duration.between(session.lastHeard, now);
    Duration grace = grace(GRACE_BEATS);
    if (silent.isNegative() || leases.isHeldBy(session.node)) {
      watch(session, grace); // the clock was set back, or the lease decides
    } else if (silent.compareTo(grace) < 0) {
      watch(session, grace.minus(silent));
    } else if (due.plus(period()).isBefore(now)) {
      watch(session, period()); // this manager stood still: what nodes said meanwhile comes first
    } else {
      sessions.refuse(
          session.node,
          SILENT,
          new ToNode.Refused("no heartbeat for " + silent.toMillis() + " ms"));
      write(tx -> mark(tx, session.node, NodeState.DOWN, SILENT));
    }
  }

  void disconnected(Session session, String why) {
    if (sessions.close(session, why)) {
      LOG.info("node {} disconnected: {}", session.node, why);
      write(tx -> mark(tx, session.node, NodeState.DISCONNECTED, why));
    }
  }

  private void write(Consumer<Transaction> duty) {
    ControlLoop writes = controlLoop;
    if (writes != null) {
      writes.offer(duty);
    }
  }

  /** Notes that a node is unreachable, unless it has come back meanwhile. */
  private void mark(Transaction tx, NodeId id, NodeState state, String message) {
    Node node = tx.node(id);
    if (node == null || node.status().state() == state || sessions.isConnected(id)) {
      return;
    }
    Node marked = node.withStatus(node.status().to(state, message, tx.now()));
    tx.put(marked);
    if (state == NodeState.DOWN) {
      LOG.info("node {} ({}) is down: {}", node.hostname(), id, message);
      giveUpLater(marked);
    } else if (state == NodeState.DISCONNECTED) {
      expectBack(marked);
    }
  }

  private void expectBack(Node node) {
    Control present = control;
    if (present != null) {
      Duration gone = Duration.between(node.status().since(), present.now());
      FailoverTiming timing = timing();
      patience.await(
          present,
          (timing == null ? grace(GRACE_BEATS) : timing.reconnect()).minus(gone),
          tx -> {
            Node then = tx.node(node.id());
            if (then != null && then.status().equals(node.status())) {
              String why = node.status().message();
              mark(tx, node.id(), NodeState.DOWN, why.equals(SEEKING) ? SILENT : why);
            }
          });
    }
  }

  /**
   * Tasks of a node that stays down are orphaned after a day, so that they do not hold their slot's
   * history for ever.
   */
  private void giveUpLater(Node node) {
    Control present = control;
    if (present == null) {
      return;
    }
    Duration since = Duration.between(node.status().since(), present.now());
    Duration wait = store.view().cluster().spec().orphanAfter().minus(since);
    present.after(
        wait,
        tx -> {
          Node then = tx.node(node.id());
          if (then != null
              && then.status().state() == NodeState.DOWN
              && then.status().since().equals(node.status().since())) {
            Orphans.orphanLost(tx, then.id(), "node was down for too long");
          }
        });
  }

  /** A node is no member any more. */
  void removed(NodeId node) {
    sessions.refuse(node, "node was removed", ToNode.Refused.NO_MEMBER);
    forgetRegistrations(node);
    leases.renew(node, null);
  }

  void forgetRegistrations(NodeId node) {
    registrations.remove(node);
  }

  /** Takes note of a node that has changed or was deleted. */
  void nodeChanged(Transaction tx, NodeId node) {
    patience.note(tx, node);
  }

  /** This manager begins to lead, and has heard of no node yet. */
  void begin(Control newControl, ControlLoop writes, Transaction tx) {
    control = newControl;
    controlLoop = writes;
    for (Node node : tx.nodes()) {
      if (!node.status().isLeaseExpired()) {
        leases.renew(node.id(), FailoverTiming.of(tx.cluster().spec()));
      }
      if (node.status().state() == NodeState.DOWN) {
        giveUpLater(node);
      } else {
        unmarked.add(node.id());
        patience.note(tx, node.id());
      }
    }
    markUnknown(tx);
    patience.await(newControl, grace(Patience.ELECTION_BEATS), this::giveUpUnknown);
  }

  /** Marks the nodes of the previous leader as unknown, as many as the transaction takes. */
  void markUnknown(Transaction tx) {
    while (!unmarked.isEmpty() && !tx.isFull()) {
      mark(
          tx,
          unmarked.remove(),
          NodeState.UNKNOWN,
          "Node moved to \"unknown\" state due to leadership change in cluster");
    }
    Control present = control;
    if (!unmarked.isEmpty() && present != null) {
      present.again();
    }
  }

  private void giveUpUnknown(Transaction tx) {
    for (Node node : tx.nodes()) {
      if (node.status().state() == NodeState.UNKNOWN && !leases.isHeldBy(node.id())) {
        if (tx.isFull()) {
          Objects.requireNonNull(control).after(Duration.ZERO, this::giveUpUnknown);
          return;
        }
        mark(tx, node.id(), NodeState.DOWN, "heartbeat failure for node in \"unknown\" state");
      }
    }
  }

  /** This manager no longer leads. */
  void end() {
    control = null;
    leases.end();
    patience.end();
    registrations.clear();
    unmarked.clear();
  }
}
