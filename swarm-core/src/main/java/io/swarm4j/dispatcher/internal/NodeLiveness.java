package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.VolumeDeletion;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.DockerTiming;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.ReplicatedLog.Member;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeCopies;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to heartbeats, and marks nodes as disconnected or down when their heartbeats stop.
 *
 * <p>Heartbeat times, timers and registration counts exist only in the leader's memory, and only
 * changes of a node's state are written to the log. A new leader therefore marks all nodes that are
 * not down as unknown, and gives them time to register again.
 *
 * <p>A node that has announced a restart is not marked as down for the time that it has asked for.
 * This does not affect the {@link Leases} of its fenced tasks. A node with a {@link CrashNotice} is
 * marked as down when its lease expires. The only node of a swarm is not marked as down for being
 * slow, because its containers may still run, and no other node could take their tasks. This class
 * is confined to the manager's loop.
 */
final class NodeLiveness {
  /** The maximum number of requests to delete a volume that one heartbeat response carries. */
  private static final int MAX_DELETIONS = 32;

  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  static final String SEEKING = "node is currently trying to find new manager";
  private static final String SILENT = "heartbeat failure";
  private static final String CLOSING = "the node is shutting down";
  private static final String RESTARTING = "the node is restarting, and its tasks keep running";
  private static final String CRASHED =
      "the node has lost its connection, and its containers may still run";
  private static final String NOT_BACK = "the node did not return from its restart";
  private static final double HEARTBEAT_JITTER = 0.1;

  /**
   * The time that each connected node adds to the period over which nodes spread their reconnection
   * attempts.
   *
   * <p>Agents also infer the swarm's size from that period. If it is at least 500 ms, they assume a
   * large swarm, whose leader gives them extra time to reconnect. See {@link ReconnectGrace}.
   */
  private static final Duration SPREAD_PER_SESSION = Duration.ofMillis(2);

  private static final int MAX_REGISTRATIONS = 3;

  private final Store store;
  private final NeededImages images;
  private final Loop loop;
  private final Sessions sessions;
  private final Map<NodeId, ArrayDeque<MonotonicTime>> registrations = new LinkedHashMap<>();
  private final Map<NodeId, MonotonicTime> disconnectedAt = new HashMap<>();
  private final Map<NodeId, Restart> restarts = new HashMap<>();

  /** Identifies the current outage of a node that stays up because it is alone. */
  private final Map<NodeId, Object> outages = new HashMap<>();

  /** The nodes that have announced their shutdown, and have not reported since. */
  private final Set<NodeId> left = new HashSet<>();

  /** The nodes whose connection has closed without a goodbye, and that have not reported since. */
  private final Set<NodeId> vanished = new HashSet<>();

  private final Deque<NodeId> unmarked = new ArrayDeque<>();
  private final ReconnectGrace reconnectGrace;
  private final GroupChanges groupChanges;
  private final SilenceTimers silence;
  private final Downtimes downtimes;
  private @Nullable ControlLoop controlLoop;
  private @Nullable Control control;

  /** The wait for one restart of a node. */
  private static final class Restart {
    boolean overdue;
  }

  NodeLiveness(
      Store store, Loop loop, Sessions sessions, Supplier<List<? extends Member>> managers) {
    this.store = store;
    this.images = new NeededImages(loop);
    this.loop = loop;
    this.sessions = sessions;
    this.reconnectGrace =
        new ReconnectGrace(
            loop, managers, () -> NodeTiming.of(store.view().cluster().spec()).heartbeat());
    this.groupChanges = new GroupChanges(loop);
    this.silence = new SilenceTimers(loop, this::leaseExpired);
    this.downtimes = new Downtimes(loop);
    store.onCommit(downtimes::committed);
  }

  /** Confirms a newly opened session to its node, and starts to monitor the node's heartbeats. */
  void opened(Session session) {
    disconnectedAt.remove(session.node);
    restarts.remove(session.node);
    outages.remove(session.node);
    left.remove(session.node);
    vanished.remove(session.node);
    groupChanges.forget(session.node);
    session.lastContact = MonotonicTime.now(loop);
    session.heartbeatPeriod = period();
    session.expiry =
        NodeTimeout.until(loop, () -> deadline(session), this::period, () -> expire(session));
    silence.renew(session.node, timing());
    session.send(
        new ToNode.Registered(
            session.id, nextBeat(), store.term(), failover(), store.unconfirmedFor()));
  }

  void answer(Session session, ToManager.Heartbeat beat) {
    session.lastContact = MonotonicTime.now(loop);
    session.heartbeatPeriod = period();
    silence.renew(session.node, timing());
    session.send(
        new ToNode.HeartbeatHeard(
            session.id,
            nextBeat(),
            session.assignmentsSent(),
            failover(),
            unconfirmed(),
            beat.sent(),
            spread(),
            loop.now(),
            PendingDeletions.of(store.view(), session.node).stream()
                .limit(MAX_DELETIONS)
                .map(NodeLiveness::order)
                .toList(),
            !beat.images().isEmpty(),
            images.unneeded(store.view(), beat.images()),
            NeededImages.abandoned(store.view(), beat.images()),
            images.superseded(store.view(), beat.images())));
    // The report comes first, because it may be older than the deletions that this heartbeat
    // confirms.
    Payload ledger = beat.ledger();
    if (ledger != null) {
      VolumeReport report = Encoded.read(VolumeReport.class, ledger);
      write(tx -> VolumeCopies.report(tx, session.node, report));
    }
    if (!beat.deleted().isEmpty()) {
      write(tx ->
          PendingDeletions.of(tx, session.node).stream()
              .filter(deletion -> beat.deleted().contains(order(deletion)))
              .forEach(deletion -> tx.delete(deletion.id())));
    }
    List<Volumes.Held> volumes = beat.volumes();
    if (volumes != null) {
      write(tx -> UnrecordedVolumes.report(tx, session.node, volumes));
    }
    if (!beat.unreportedWriters()
        && LostRevisions.of(store.view()).unreported().contains(session.node)) {
      write(tx -> LostRevisions.reported(tx, session.node));
    }
    if (beat.closing() && !session.closing) {
      session.closing = true;
      left.add(session.node);
      write(tx -> markClosing(tx, session));
    }
  }

  /**
   * Marks a node that is shutting down as disconnected, so that it receives no new tasks. The
   * node's connection to the leader stays open until its tasks have stopped. The node thus keeps
   * its lease, which is its time-limited permission to run them.
   */
  private void markClosing(Transaction tx, Session session) {
    Node node = tx.node(session.node);
    if (node != null && sessions.isOpen(session) && !sessions.isRegistering(node.id())) {
      String why = RestartNotice.of(node.description()).isPresent() ? RESTARTING : CLOSING;
      tx.put(node.withStatus(node.status().to(NodeState.DISCONNECTED, why, tx.now())));
    }
  }

  /**
   * Closes the session of a node that has sent no heartbeat for longer than its lease, and marks
   * the node as down.
   */
  void leaseExpired(NodeId id) {
    silence.cancel(id);
    sessions.refuse(id, SILENT, new ToNode.Refused("the lease of this node has expired"));
    write(tx -> markExpired(tx, id));
  }

  private void markExpired(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null
        || silence.isRunning(id)
        || sessions.isConnected(id)
        || awaitsRestart(tx, node)
        || staysUpAlone(tx, node, later -> markExpired(later, id))) {
      return;
    }
    if (control != null
        && node.status().state() == NodeState.UNKNOWN
        && reconnectGrace.covers(node)) {
      reconnectGrace.await(control, id, Duration.ZERO, later -> markExpired(later, id));
    } else if (control == null
        || !groupChanges.defer(control, node, later -> markExpired(later, id))) {
      LOG.info("node {} ({}) is down: its lease has expired", node.hostname(), id);
      // The delay of a ReplaceAfter policy has been running since the crash.
      Instant since = CrashNotice.isAwaited(node) ? node.status().since() : tx.now();
      Node down = node.withStatus(node.status().withLeaseExpired(since));
      tx.put(down);
      scheduleOrphaning(down);
    }
  }

  /**
   * Records that a node has reported that it cannot run tasks, and marks the node as disconnected.
   * A node that is already down or disconnected keeps that state, and only its status message
   * changes.
   */
  void markUnfit(Transaction tx, NodeId id, String why) {
    Node node = tx.node(id);
    if (node == null || sessions.isConnected(id)) {
      return;
    }

    vanished.remove(id);
    NodeStatus status = node.status();
    boolean known = status.state() == NodeState.DOWN || status.state() == NodeState.DISCONNECTED;
    if (!known) {
      mark(tx, id, NodeState.DISCONNECTED, why);
    } else if (!status.message().equals(why)) {
      Node told = node.withStatus(status.to(status.state(), why, status.since()));
      tx.put(told);
      if (status.state() == NodeState.DISCONNECTED) {
        awaitReconnect(told);
      }
    }
  }

  /**
   * Checks whether a node has exceeded the rate limit for registrations, and counts the attempt if
   * it has not. Rejected attempts are not counted, so a node that keeps retrying is not locked out.
   */
  boolean exceedsRegistrationRate(NodeId node) {
    ArrayDeque<MonotonicTime> recent = registrations.computeIfAbsent(node, _ -> new ArrayDeque<>());
    MonotonicTime now = MonotonicTime.now(loop);
    Duration window = timing().registrationWindow();
    while (!recent.isEmpty() && !recent.peek().isAfter(now.minus(window))) {
      recent.remove();
    }
    if (recent.size() >= MAX_REGISTRATIONS) {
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

  private NodeTiming timing() {
    return NodeTiming.of(store.view().cluster().spec());
  }

  private @Nullable Duration unconfirmed() {
    return failover() == null ? null : store.unconfirmedFor();
  }

  private Duration nextBeat() {
    Control present = control;
    Duration period = timing().heartbeat();
    return present == null ? period : present.chance().jitter(period, HEARTBEAT_JITTER);
  }

  /**
   * Returns the time over which nodes should spread their reconnection attempts. It is capped at
   * half of the heartbeat timeout. A single node that loses its connection thus still has the other
   * half to reconnect.
   */
  private Duration spread() {
    Duration wanted = SPREAD_PER_SESSION.multipliedBy(sessions.size());
    Duration most = grace(DockerTiming.GRACE_BEATS).dividedBy(2);
    return wanted.compareTo(most) < 0 ? wanted : most;
  }

  private Duration grace(int beats) {
    return period().multipliedBy(beats);
  }

  /**
   * Returns when a session ends unless a heartbeat arrives. In a swarm with a failover time, the
   * deadline keeps moving, because the node's lease timer detects a failure instead.
   */
  private MonotonicTime deadline(Session session) {
    MonotonicTime since =
        silence.isRunning(session.node) ? MonotonicTime.now(loop) : session.lastContact;
    // A node learns of a shorter period only from the response to its next heartbeat.
    Duration period = Collections.max(List.of(period(), session.heartbeatPeriod));
    return since.plus(period.multipliedBy(DockerTiming.GRACE_BEATS));
  }

  private void expire(Session session) {
    if (sessions.isOpen(session)) {
      Duration silent = session.lastContact.until(MonotonicTime.now(loop));
      sessions.refuse(
          session.node,
          SILENT,
          new ToNode.Refused("no heartbeat for " + silent.toMillis() + " ms"));
      write(tx -> mark(tx, session.node, NodeState.DOWN, SILENT));
    }
  }

  /** Ends a session whose connection has closed without a goodbye. */
  void connectionLost(Session session) {
    if (sessions.isOpen(session) && !session.closing) {
      vanished.add(session.node);
    }
    disconnected(session, SEEKING);
  }

  void disconnected(Session session, String why) {
    if (sessions.close(session, why)) {
      LOG.info("node {} disconnected: {}", session.node, why);
      write(tx -> markDisconnected(tx, session, why));
    }
  }

  private void markDisconnected(Transaction tx, Session session, String why) {
    Node before = tx.node(session.node);
    mark(tx, session.node, NodeState.DISCONNECTED, why);
    // A closing node has been marked already. Without a lease, no timer would mark it as down.
    if (session.closing
        && failover() == null
        && before != null
        && before.status().state() == NodeState.DISCONNECTED
        && !RestartNotice.isAway(before)) {
      awaitReconnect(before);
    }
  }

  private void write(Consumer<Transaction> duty) {
    ControlLoop writes = controlLoop;
    if (writes != null) {
      writes.offer(duty);
    }
  }

  /** Sets the state of an unreachable node, unless the node has reconnected in the meantime. */
  private void mark(Transaction tx, NodeId id, NodeState state, String message) {
    Node node = tx.node(id);
    if (node == null
        || sessions.isConnected(id)
        || awaitsRestart(tx, node)
        || node.status().state() == state
        || (state == NodeState.DOWN
            && staysUpAlone(tx, node, later -> mark(later, id, state, message)))) {
      return;
    }
    Node marked = node.withStatus(node.status().to(state, message, tx.now()));
    tx.put(marked);
    if (state == NodeState.DOWN) {
      LOG.info("node {} ({}) is down: {}", node.hostname(), id, message);
      scheduleOrphaning(marked);
    } else if (state == NodeState.DISCONNECTED) {
      disconnectedAt.remove(id);
      awaitReconnect(marked);
    }
  }

  /**
   * Checks whether the leader is waiting for a node without a session to restart, and marks such a
   * node as disconnected. The wait begins at the first call.
   */
  private boolean awaitsRestart(Transaction tx, Node node) {
    if (control == null || !RestartNotice.isAway(node)) {
      return false;
    }
    Restart known = restarts.get(node.id());
    if (known != null && known.overdue) {
      return false;
    } else if (known == null) {
      beginWait(node, RestartNotice.of(node.description()).orElseThrow());
    }
    if (node.status().state() != NodeState.DISCONNECTED) {
      tx.put(node.withStatus(node.status().to(NodeState.DISCONNECTED, RESTARTING, tx.now())));
    }
    return true;
  }

  private void beginWait(Node node, Duration wait) {
    Restart restart = new Restart();
    restarts.put(node.id(), restart);
    Control leading = Objects.requireNonNull(control);
    NodeTimeout.after(
        loop,
        wait,
        timing().heartbeat(),
        () -> leading.after(Duration.ZERO, later -> giveUpRestart(later, node.id(), restart)));
  }

  /**
   * Continues the wait that an earlier leader has begun. The node may have returned while there was
   * no leader, so it gets at least the time that every node has to find a new leader.
   */
  private void continueWait(Transaction tx, Node node, Duration toRegister) {
    Duration whole = RestartNotice.of(node.description()).orElseThrow();
    Duration left = whole.minus(Duration.between(node.status().since(), tx.now()));
    beginWait(node, Collections.min(List.of(whole, Collections.max(List.of(left, toRegister)))));
  }

  private void giveUpRestart(Transaction tx, NodeId id, Restart restart) {
    if (!restart.equals(restarts.get(id))) {
      return;
    }
    restart.overdue = true;
    if (failover() == null) {
      mark(tx, id, NodeState.DOWN, NOT_BACK);
    } else {
      markExpired(tx, id);
    }
  }

  private void awaitReconnect(Node node) {
    Control present = control;
    if (present != null) {
      MonotonicTime now = MonotonicTime.now(loop);
      Duration waited = disconnectedAt.computeIfAbsent(node.id(), _ -> now).until(now);
      reconnectGrace.await(
          present,
          node.id(),
          timing().reconnect().minus(waited),
          tx -> {
            Node then = tx.node(node.id());
            if (then == null || !then.status().equals(node.status())) {
              return;
            }
            if (hasCrashed(tx, then)) {
              LOG.info(
                  "node {} ({}) has not reconnected; its containers stay until its lease expires",
                  then.hostname(),
                  then.id());
              tx.put(
                  then.withDescription(CrashNotice.add(then.description()))
                      .withStatus(then.status().to(NodeState.DISCONNECTED, CRASHED, tx.now())));
            } else {
              String why = node.status().message();
              mark(tx, node.id(), NodeState.DOWN, why.equals(SEEKING) ? SILENT : why);
            }
          });
    }
  }

  /** Checks whether a node gets a {@link CrashNotice}, whose wait the node's lease timer ends. */
  private boolean hasCrashed(Transaction tx, Node node) {
    return vanished.contains(node.id())
        && silence.isRunning(node.id())
        && !sessions.isConnected(node.id())
        && CrashNotice.isPossible(tx.cluster(), node);
  }

  /**
   * Checks whether a silent node must not be marked as down, because it is the swarm's only node
   * and has not been seen to leave. Such a node is marked as disconnected.
   *
   * @param again repeats the caller's decision, which changes when another node joins
   */
  private boolean staysUpAlone(Transaction tx, Node node, Consumer<Transaction> again) {
    NodeId id = node.id();
    if (control == null
        || node.status().state() == NodeState.DOWN
        || vanished.contains(id)
        || left.contains(id)
        || node.role() != NodeRole.MANAGER
        || tx.nodes().size() > 1) {
      return false;
    }
    if (node.status().state() == NodeState.READY) {
      tx.put(node.withStatus(node.status().to(NodeState.DISCONNECTED, SILENT, tx.now())));
    }
    Object outage = outages.computeIfAbsent(id, _ -> new Object());
    control.after(
        timing().reconnect(),
        later -> {
          if (outage.equals(outages.get(id))) {
            again.accept(later);
          }
        });
    return true;
  }

  /**
   * Starts a timer that marks the tasks of a down node as orphaned once the node has been down for
   * {@code ClusterSpec.orphanAfter}. Without this, the tasks would stay in the task history
   * forever.
   */
  private void scheduleOrphaning(Node node) {
    Control present = control;
    if (present == null) {
      return;
    }
    present.after(
        store.view().cluster().spec().orphanAfter().minus(downtimes.of(node)),
        tx -> {
          Node then = tx.node(node.id());
          if (then != null
              && then.status().state() == NodeState.DOWN
              && then.status().since().equals(node.status().since())) {
            Orphans.orphanLost(tx, then.id(), "node was down for too long");
          }
        });
  }

  /**
   * Makes all nodes register again if the commit sets a failover time for a swarm that had none.
   * The failover time limits how long work may take to move off a lost node. It determines new
   * timeouts, which the nodes receive when they register.
   *
   * <p>Otherwise a node would keep using Docker's timeouts. After losing contact, it could keep a
   * task that depends on a lease running for longer than the leader now waits.
   */
  void committed(Commit commit) {
    for (Change change : commit.changes()) {
      if (change.before() instanceof Cluster before
          && change.after() instanceof Cluster after
          && before.spec().failover() == null
          && after.spec().failover() != null) {
        String why = "a failover time was set for the swarm, so all nodes must register again";
        for (NodeId node : sessions.nodes()) {
          sessions.refuse(node, why, new ToNode.Refused(why));
          forgetRegistrations(node);
          Objects.requireNonNull(control)
              .after(NodeTiming.of(before.spec()).reconnect(), tx -> markIfNeverBack(tx, node));
        }
      }
    }
  }

  private void markIfNeverBack(Transaction tx, NodeId node) {
    if (!silence.isRunning(node)) {
      mark(tx, node, NodeState.DOWN, SILENT);
    }
  }

  /** Closes the session of a node that was removed from the swarm, and discards its timers. */
  void removed(NodeId node) {
    sessions.refuse(node, "node was removed", ToNode.Refused.NO_MEMBER);
    forgetRegistrations(node);
    disconnectedAt.remove(node);
    restarts.remove(node);
    outages.remove(node);
    left.remove(node);
    vanished.remove(node);
    groupChanges.forget(node);
    silence.cancel(node);
  }

  void calledFromOtherGroup(NodeId worker) {
    if (store.view().node(worker) != null) {
      groupChanges.called(worker);
    }
  }

  void forgetRegistrations(NodeId node) {
    registrations.remove(node);
  }

  /**
   * Handles the change or deletion of a node. Adds the node to the nodes that the leader expects to
   * reconnect, or removes it, according to its current state.
   */
  void nodeChanged(Transaction tx, NodeId node) {
    reconnectGrace.note(tx, node);
  }

  /**
   * Starts monitoring when this manager becomes the leader. Nodes that are not down are marked as
   * unknown, and are marked as down if they do not register in time.
   */
  void begin(Control newControl, ControlLoop writes, Transaction tx) {
    control = newControl;
    controlLoop = writes;
    Duration usual = grace(ReconnectGrace.ELECTION_BEATS);
    for (Node node : tx.nodes()) {
      if (!node.status().isLeaseExpired()) {
        silence.renew(node.id(), NodeTiming.of(tx.cluster().spec()));
      }
      if (node.status().state() == NodeState.DOWN) {
        scheduleOrphaning(node);
      } else {
        if (RestartNotice.isAway(node) && node.status().state() == NodeState.DISCONNECTED) {
          continueWait(tx, node, usual);
        }
        unmarked.add(node.id());
        reconnectGrace.note(tx, node.id());
      }
    }
    markUnknown(tx);
    reconnectGrace.await(newControl, null, usual, this::giveUpUnknown);
    for (Node node : tx.nodes()) {
      if (node.manager() != null) {
        NodeId id = node.id();
        reconnectGrace.await(newControl, id, usual, later -> giveUpUnknown(later, id));
      }
    }
  }

  /**
   * Sets the state of the nodes that were connected to the previous leader to {@code UNKNOWN}. If
   * {@code tx} reaches its size limit first, this method requests another transaction for the
   * remaining nodes.
   */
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
      if (tx.isFull()) {
        Objects.requireNonNull(control).after(Duration.ZERO, this::giveUpUnknown);
        return;
      }
      giveUpUnknown(tx, node.id());
    }
  }

  private void giveUpUnknown(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node != null
        && node.status().state() == NodeState.UNKNOWN
        && !silence.isRunning(id)
        && !groupChanges.defer(
            Objects.requireNonNull(control), node, later -> giveUpUnknown(later, id))) {
      mark(tx, id, NodeState.DOWN, "heartbeat failure for node in \"unknown\" state");
    }
  }

  /** Discards all monitoring state when this manager loses leadership. */
  void end() {
    control = null;
    silence.end();
    reconnectGrace.end();
    groupChanges.end();
    registrations.clear();
    disconnectedAt.clear();
    restarts.clear();
    vanished.clear();
    outages.clear();
    left.clear();
    unmarked.clear();
  }

  private static String order(StoredRecord deletion) {
    return new VolumeDeletion(
            PendingDeletions.scope(deletion),
            PendingDeletions.volume(deletion),
            deletion.meta().version())
        .text();
  }
}
