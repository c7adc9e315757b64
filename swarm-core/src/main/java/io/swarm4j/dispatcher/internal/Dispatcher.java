package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.StorageFencing;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.ReplicatedLog.Member;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.volume.internal.StorageClaims;
import io.swarm4j.volume.internal.TaskGrants;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the protocol between managers and nodes. The dispatcher tracks which nodes
 * are reachable, sends each node its task assignments, and stores the status that the nodes report.
 *
 * <p>The dispatcher owns the sessions of the nodes. It also owns the leases of fenced tasks, which
 * are tasks that must never overlap with their replacement. Sessions and leases exist only in the
 * leader's memory. Heartbeats therefore cause no writes to the log, but all nodes must register
 * again after a change of leader.
 *
 * <p>Only committed changes are sent to nodes. The order to stop a task is delayed until the {@link
 * EndpointGate} reports that load balancers no longer use the task. The dispatcher runs on the
 * manager's loop. A {@link Peer} may be called from any thread.
 */
public final class Dispatcher implements Reconciler {

  private static final String NOT_LEADING = "this manager does not lead the swarm";

  private final Store store;
  private final Loop loop;
  private final StreamSwitch streams = new StreamSwitch();
  private final Sessions sessions = new Sessions(streams);
  private final TaskConnections connections;
  private final NodeStreams transfers;
  private final VolumeMover mover;
  private final UsageLedger ledger = new UsageLedger();
  private final NodeLiveness liveness;
  private final Leases leases;
  private final ClockVotes clocks;
  private final AssignmentRouter router;
  private final PortHolds ports;

  private @Nullable UsageHandover handover;
  private @Nullable ControlLoop controlLoop;
  private @Nullable Control control;
  private @Nullable StorageFencing fencing;
  private long lastSession;

  /** Creates a dispatcher that listens to the commits of {@code store}. */
  public Dispatcher(Store store, Loop loop, EndpointGate gate) {
    this(store, loop, gate, List::of);
  }

  /**
   * Creates a dispatcher for a manager with a replicated log.
   *
   * @param managers returns the members of the log, and whether each member is reachable
   */
  Dispatcher(Store store, Loop loop, EndpointGate gate, Supplier<List<? extends Member>> managers) {
    this.store = store;
    this.loop = loop;
    this.connections = new TaskConnections(store, loop, streams);
    this.transfers = new WatchedTransfers(streams, loop);
    this.mover = new VolumeMover(store, loop, transfers);
    this.clocks = new ClockVotes(store, loop);
    this.liveness = new NodeLiveness(store, loop, sessions, managers);
    this.leases = new Leases(store, loop, sessions, liveness::leaseExpired);
    this.router =
        new AssignmentRouter(store, loop, gate, sessions, leases, connections, liveness::removed);
    this.ports =
        new PortHolds(
            store,
            loop,
            gate,
            sessions,
            streams,
            change -> Objects.requireNonNull(controlLoop).offer(change));
    store.onCommit(commit -> {
      if (control != null) {
        liveness.committed(commit);
        router.committed(commit);
      }
    });
  }

  /**
   * Sets the control loop through which the dispatcher writes. Must be called before the store is
   * opened.
   */
  public void attach(ControlLoop newControlLoop) {
    controlLoop = newControlLoop;
  }

  /**
   * Records that a worker has called, but still belongs to another Raft group. A new leader then
   * waits longer before it replaces the worker's tasks. May be called from any thread.
   */
  public void calledFromOtherGroup(NodeId worker) {
    loop.execute(() -> liveness.calledFromOtherGroup(worker));
  }

  void fenceWith(StorageFencing reconciler) {
    fencing = reconciler;
  }

  /**
   * Returns an interface for opening streams to tasks on the nodes that have a session with this
   * manager. May be called from any thread.
   */
  public NodeStreams streams() {
    return (node, request, credit, receiver) -> {
      return switch (request) {
        case TaskRequest.Connect connect -> connections.open(node, connect, credit, receiver);
        case TaskRequest.Meter meter when meter.request() instanceof UsageRequest.Sum query -> {
          loop.execute(() -> sum(query, receiver));
          yield _ -> {};
        }
        case TaskRequest.Transfer(FileRequest.Stage stage) -> mover.stage(node, stage, receiver);
        case TaskRequest.Transfer _ -> transfers.open(node, request, credit, receiver);
        case TaskRequest.ReadLogs _,
            TaskRequest.Exec _,
            TaskRequest.Attach _,
            TaskRequest.Stop _,
            TaskRequest.Signal _,
            TaskRequest.CheckPorts _,
            TaskRequest.Meter _ ->
            streams.open(node, request, credit, receiver);
      };
    };
  }

  private void sum(UsageRequest.Sum query, Consumer<FromTask> receiver) {
    ControlLoop writes = controlLoop;
    UsageHandover present = handover;
    if (control == null || writes == null || present == null) {
      receiver.accept(StreamSwitch.end(NOT_LEADING + "; try again"));
      return;
    }
    present
        .received()
        .thenCompose(
            _ -> new UsageSurvey(query, loop, writes, streams, ledger, present).run(store.view()))
        .whenComplete((report, failure) -> {
          if (failure == null) {
            receiver.accept(new FromTask.Summed(report));
            receiver.accept(new FromTask.End(new FromTask.Outcome.Done()));
          } else {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            receiver.accept(StreamSwitch.end(String.valueOf(cause.getMessage())));
          }
        });
  }

  /** The manager's end of a connection from a node. */
  public final class Peer {
    private final Consumer<ToNode> out;
    private volatile @Nullable Session session;
    private boolean closed;

    private Peer(Consumer<ToNode> out) {
      this.out = out;
    }

    /** Handles a message from the node. May be called from any thread. */
    public void hear(ToManager message) {
      if (message instanceof ToManager.StreamPart part) {
        // Stream data bypasses the manager's loop, so that it does not delay other work.
        streams.handle(session, part);
      } else {
        loop.execute(() -> Dispatcher.this.handle(this, message));
      }
    }

    /** Notifies the dispatcher that the connection was closed. May be called from any thread. */
    public void closed() {
      loop.execute(() -> {
        closed = true;
        Session present = session;
        if (present != null) {
          liveness.connectionLost(present);
        }
      });
    }
  }

  /**
   * Accepts a new connection from a node. May be called from any thread.
   *
   * @param out sends a message to the node; it is called on any thread and must not block
   */
  public Peer accept(Consumer<ToNode> out) {
    return new Peer(out);
  }

  private void handle(Peer peer, ToManager message) {
    switch (message) {
      case ToManager.Register register -> register(peer, register);
      case ToManager.Unfit unfit -> unfit(peer, unfit);
      case ToManager.Heartbeat beat ->
          inSession(
              peer,
              session -> {
                clocks.add(session.node, beat.clock());
                liveness.answer(session, beat);
              });
      case ToManager.Report report ->
          inSession(
              peer,
              session -> {
                session.lastContact = MonotonicTime.now(loop);
                report(session, report);
              });
      case ToManager.Goodbye(_, String why) ->
          inSession(
              peer,
              session ->
                  liveness.disconnected(session, why.isEmpty() ? NodeLiveness.SEEKING : why));
      case ToManager.StreamPart _ -> {
        // Stream data bypasses the loop, and never arrives here.
      }
    }
  }

  private void inSession(Peer peer, Consumer<Session> action) {
    Session session = peer.session;
    if (session == null || !sessions.isOpen(session)) {
      peer.out.accept(new ToNode.Refused("session invalid"));
    } else {
      action.accept(session);
    }
  }

  private void register(Peer peer, ToManager.Register register) {
    ControlLoop writes = controlLoop;
    if (control == null || writes == null) {
      peer.out.accept(new ToNode.Refused(NOT_LEADING));
      return;
    }
    if (liveness.exceedsRegistrationRate(register.node())) {
      peer.out.accept(
          new ToNode.Refused(
              "node " + register.node() + " exceeded rate limit count of registrations"));
      return;
    }
    Session session =
        new Session(++lastSession, register.node(), peer.out, MonotonicTime.now(loop));
    peer.session = session;
    clocks.add(register.node(), register.clock());
    sessions.beginRegistration(session);
    writes
        .submit(tx -> markReady(tx, register))
        .whenComplete((known, failure) -> registered(peer, session, register, known, failure));
  }

  private void unfit(Peer peer, ToManager.Unfit unfit) {
    if (control == null) {
      peer.out.accept(new ToNode.Refused(NOT_LEADING));
      return;
    }
    unfit.ended().stream()
        .filter(report -> !report.status().state().isTerminal())
        .forEach(report -> leases.stillRuns(unfit.node(), report.task()));
    Session open = sessions.of(unfit.node());
    // Closes the node's session if it is still open although the node reports that it has shut down
    // its tasks. The node's request to close the session was either lost or has not arrived yet.
    if (open != null && !unfit.ended().isEmpty()) {
      open.send(new ToNode.Refused(unfit.why()));
      liveness.disconnected(open, unfit.why());
    }
    Objects.requireNonNull(controlLoop)
        .offer(tx -> {
          liveness.markUnfit(tx, unfit.node(), unfit.why());
          StatusMerge.apply(tx, unfit.node(), unfit.ended());
          ledger.addSamples(tx, unfit.node(), unfit.usage(), true);
        })
        .whenComplete((_, failure) ->
            peer.out.accept(
                failure == null
                    ? new ToNode.Refused(unfit.why(), unfit.closing())
                    : new ToNode.Refused(NOT_LEADING)));
  }

  private void registered(
      Peer peer,
      Session session,
      ToManager.Register register,
      @Nullable Boolean known,
      @Nullable Throwable failure) {
    sessions.endRegistration(session);
    if (failure != null) {
      peer.out.accept(new ToNode.Refused(String.valueOf(failure.getMessage())));
    } else if (!Boolean.TRUE.equals(known)) {
      liveness.forgetRegistrations(session.node);
      peer.out.accept(ToNode.Refused.NO_MEMBER);
    } else if (control == null) {
      peer.out.accept(new ToNode.Refused(NOT_LEADING));
    } else if (peer.session == session) {
      open(session, register.inventory());
      if (peer.closed) {
        liveness.connectionLost(session);
      }
    }
  }

  private boolean markReady(Transaction tx, ToManager.Register register) {
    Node node = tx.node(register.node());
    if (node == null) {
      return false;
    }
    NodeStatus status = node.status();
    Instant since = status.state() == NodeState.READY ? status.since() : tx.now();
    Node ready =
        node.withDescription(accepted(register.description(), node))
            .withStatus(new NodeStatus(NodeState.READY, "", register.address(), since));
    if (status.state() != NodeState.READY || !ready.equals(node)) {
      tx.put(ready);
    }
    StorageFencing.registered(
        tx, node, ready, register.inventory() == null ? List.of() : register.inventory().tasks());

    if (register.volumes() != null) {
      UnrecordedVolumes.report(tx, node.id(), register.volumes());
    }
    if (register.inventory() != null) {
      StatusMerge.markMissing(tx, node, register.inventory());
      // A node that has any other task counts as reported only after a heartbeat has said so.
      if (register.inventory().tasks().stream()
          .map(tx::task)
          .allMatch(task -> task != null && task.state() == TaskState.RUNNING)) {
        LostRevisions.reported(tx, node.id());
      }
    }
    if (node.role() == NodeRole.MANAGER) {
      ledger.addSamples(tx, null, register.remembered(), true);
    }
    return true;
  }

  private void open(Session session, ToManager.@Nullable Inventory inventory) {
    sessions.open(session);
    liveness.opened(session);
    if (inventory != null) {
      inventory.tasks().forEach(task -> leases.claim(session, task));
    }
    router.sendAll(session);
    streams.opened(session);
  }

  private void report(Session session, ToManager.Report report) {
    ControlLoop writes = controlLoop;
    if (writes == null || sessions.isRegistering(session.node)) {
      // Ignores the report if this manager is not the leader or the node is opening a new session,
      // possibly after a restart. The node will report all its tasks again.
      return;
    }

    List<Sample> usage = report.sequence() > session.lastReport ? report.usage() : List.of();
    session.lastReport = Math.max(session.lastReport, report.sequence());
    List<ToManager.TaskReport> tasks = ports.filter(session, report.tasks());
    writes
        .offer(tx -> {
          describe(tx, session.node, report.description());
          StatusMerge.apply(tx, session.node, tasks);
          ledger.addSamples(tx, session.node, usage, true);
        })
        .whenComplete((_, failure) -> {
          if (failure == null && sessions.isOpen(session)) {
            session.send(new ToNode.ReportHeard(session.id, report.sequence()));
          }
        });
  }

  private static void describe(Transaction tx, NodeId id, @Nullable NodeDescription news) {
    Node node = tx.node(id);
    NodeDescription accepted = node == null || news == null ? null : accepted(news, node);
    if (node != null && accepted != null && !accepted.equals(node.description())) {
      tx.put(node.withDescription(accepted));
    }
  }

  /**
   * Returns the description that a node has reported, but keeps the stored host name if the
   * reported name is invalid.
   */
  private static NodeDescription accepted(NodeDescription news, Node node) {
    return HostNames.isValid(news.hostname())
        ? news
        : news.withHostname(node.description().hostname());
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    handover = new UsageHandover(loop, Objects.requireNonNull(controlLoop), streams, ledger);
    ledger.begin(newControl, tx);
    TaskGrants.tidy(tx);

    StorageClaims.releaseRemovedNodes(tx);
    LanClaims.releaseRemovedNodes(tx);
    leases.begin(newControl, controlLoop, fencing(newControl, tx), tx);
    liveness.begin(newControl, Objects.requireNonNull(controlLoop), tx);
    mover.begin(newControl, tx);
  }

  /** Returns the manager's fencing, or one that waits for a leader with a fence command. */
  private StorageFencing fencing(Control newControl, Transaction tx) {
    if (fencing != null) {
      return fencing;
    }
    StorageFencing withoutCommand = new StorageFencing(loop, null);
    withoutCommand.begin(newControl, tx);
    return withoutCommand;
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Node node) {
        liveness.nodeChanged(tx, node.id());
        if (change.after() == null) {
          Orphans.orphanUnheld(tx, node.id(), "Task belonged to a node that has been deleted");
          StorageClaims.releaseRemovedNodes(tx);
          LanClaims.releaseRemovedNodes(tx);
        }
      } else if (change.before() instanceof Cluster before
          && change.after() instanceof Cluster after) {
        leases.clusterChanged(before, after, tx);
      }
    }
    TaskGrants.follow(changes, tx);
    liveness.markUnknown(tx);

    ledger.reconcile(changes, tx);
    mover.reconcile(changes, tx);
  }

  @Override
  public void end() {
    control = null;
    ledger.end();
    mover.end();
    sessions.refuseAll(
        "the manager no longer leads the swarm",
        new ToNode.Refused("this manager no longer leads the swarm"));
    liveness.end();
    leases.end();
    clocks.end();
    router.end();
  }
}
