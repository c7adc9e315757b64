package io.swarm4j.dispatcher;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.protocol.FromTask;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.agent.protocol.TaskRequest;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.HostNames;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.ReplicatedLog.Member;
import io.swarm4j.store.Store;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's switchboard: knows which nodes are in reach, tells each what to run, and takes in
 * what they report.
 *
 * <p>Only committed changes go out. A stop goes out when the {@link EndpointGate} lets it. All
 * methods run on the manager's loop; a {@link Peer} may be talked to from any thread.
 */
public final class Dispatcher implements Reconciler {

  private static final String NOT_LEADING = "this manager does not lead the swarm";

  private final Store store;
  private final Loop loop;
  private final StreamSwitch streams = new StreamSwitch();
  private final Sessions sessions = new Sessions(streams);
  private final TaskConnections connections;
  private final UsageLedger ledger = new UsageLedger();
  private final NodeLiveness liveness;
  private final Leases leases;
  private final ClockVotes clocks;
  private final AssignmentRouter router;
  private @Nullable UsageHandover handover;
  private @Nullable ControlLoop controlLoop;
  private @Nullable Control control;
  private long lastSession;

  /** Makes a dispatcher that follows the commits of {@code store}. */
  public Dispatcher(Store store, Loop loop, EndpointGate gate) {
    this(store, loop, gate, List::of);
  }

  /** The same for a manager whose log tells which {@code managers} answer. */
  Dispatcher(Store store, Loop loop, EndpointGate gate, Supplier<List<? extends Member>> managers) {
    this.store = store;
    this.loop = loop;
    this.connections = new TaskConnections(store, loop, streams);
    this.clocks = new ClockVotes(store, loop);
    this.liveness = new NodeLiveness(store, loop, sessions, managers);
    this.leases = new Leases(store, loop, sessions, liveness::leaseExpired);
    this.router =
        new AssignmentRouter(store, loop, gate, sessions, leases, connections, liveness::removed);
    store.onCommit(
        commit -> {
          if (control != null) {
            liveness.committed(commit);
            router.committed(commit);
          }
        });
  }

  /** Tells the dispatcher through which loop it writes; before the store is opened. */
  public void attach(ControlLoop newControlLoop) {
    controlLoop = newControlLoop;
  }

  /** Streams to the tasks of the nodes that have a session with this manager. Any thread. */
  public NodeStreams streams() {
    return (node, request, credit, receiver) -> {
      if (request instanceof TaskRequest.Connect connect) {
        return connections.open(node, connect, credit, receiver);
      } else if (request instanceof TaskRequest.Meter meter
          && meter.request() instanceof UsageRequest.Sum query) {
        loop.execute(() -> sum(query, receiver));
        return part -> {};
      }
      return streams.open(node, request, credit, receiver);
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
            done ->
                new UsageSurvey(query, loop, writes, streams, ledger, present).run(store.view()))
        .whenComplete(
            (report, failure) -> {
              if (failure == null) {
                receiver.accept(new FromTask.Summed(report));
                receiver.accept(new FromTask.End(new FromTask.Outcome.Done()));
              } else {
                Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                receiver.accept(StreamSwitch.end(String.valueOf(cause.getMessage())));
              }
            });
  }

  /** One end of a connection with a node. */
  public final class Peer {
    private final Consumer<ToNode> out;
    private volatile @Nullable Session session;
    private boolean closed;

    private Peer(Consumer<ToNode> out) {
      this.out = out;
    }

    /** Takes what the node says. Any thread. */
    public void hear(ToManager message) {
      if (message instanceof ToManager.StreamPart part) {
        streams.handle(session, part); // not by way of the loop, which has better things to do
      } else {
        loop.execute(() -> Dispatcher.this.handle(this, message));
      }
    }

    /** The connection broke. Any thread. */
    public void closed() {
      loop.execute(
          () -> {
            closed = true;
            Session present = session;
            if (present != null) {
              liveness.disconnected(present, NodeLiveness.SEEKING);
            }
          });
    }
  }

  /**
   * A node has connected. Any thread.
   *
   * @param out takes what the manager says; called on any thread, must not block
   */
  public Peer accept(Consumer<ToNode> out) {
    return new Peer(out);
  }

  private void handle(Peer peer, ToManager message) {
    Session session = peer.session;
    if (message instanceof ToManager.Register register) {
      register(peer, register);
    } else if (message instanceof ToManager.Unfit unfit) {
      unfit(peer, unfit);
    } else if (session == null || !sessions.isOpen(session)) {
      peer.out.accept(new ToNode.Refused("session invalid"));
    } else if (message instanceof ToManager.Heartbeat beat) {
      clocks.add(session.node, beat.clock());
      liveness.answer(session, beat);
    } else if (message instanceof ToManager.Report report) {
      session.lastHeard = MonotonicTime.now(loop);
      report(session, report);
    } else if (message instanceof ToManager.Goodbye goodbye) {
      liveness.disconnected(
          session, goodbye.why().isEmpty() ? NodeLiveness.SEEKING : goodbye.why());
    }
  }

  private void register(Peer peer, ToManager.Register register) {
    ControlLoop writes = controlLoop;
    if (control == null || writes == null) {
      peer.out.accept(new ToNode.Refused(NOT_LEADING));
      return;
    }
    if (liveness.tooOften(register.node())) {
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
    Session open = sessions.of(unfit.node());
    if (open != null && !unfit.ended().isEmpty()) { // its goodbye was overtaken, or lost
      open.send(new ToNode.Refused(unfit.why()));
      liveness.disconnected(open, unfit.why());
    }
    Objects.requireNonNull(controlLoop)
        .offer(
            tx -> {
              liveness.markUnfit(tx, unfit.node(), unfit.why());
              StatusMerge.apply(tx, unfit.node(), unfit.ended());
              ledger.take(tx, unfit.node(), unfit.usage(), true);
            })
        .whenComplete(
            (done, failure) ->
                peer.out.accept(new ToNode.Refused(failure == null ? unfit.why() : NOT_LEADING)));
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
        liveness.disconnected(session, NodeLiveness.SEEKING);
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
    if (register.inventory() != null) {
      StatusMerge.markMissing(tx, node, register.inventory());
    }
    if (node.role() == NodeRole.MANAGER) {
      ledger.take(tx, null, register.remembered(), true);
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
      return; // the next session, which may be of another life of the node, reports all again
    }
    for (ToManager.TaskReport task : report.tasks()) {
      if (leases.claim(session, task.task()) && !task.status().state().isTerminal()) {
        router.resend(task.task()); // to an agent of version 0.2.0, which has no inventory
      }
    }
    List<Sample> usage = report.sequence() > session.lastReport ? report.usage() : List.of();
    session.lastReport = Math.max(session.lastReport, report.sequence());
    writes
        .offer(
            tx -> {
              describe(tx, session.node, report.description());
              StatusMerge.apply(tx, session.node, report.tasks());
              ledger.take(tx, session.node, usage, true);
            })
        .whenComplete(
            (done, failure) -> {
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

  /** What a node says of itself, but for a name that is none. */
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
    leases.begin(newControl, controlLoop, tx);
    liveness.begin(newControl, Objects.requireNonNull(controlLoop), tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Node node) {
        liveness.nodeChanged(tx, node.id());
        if (change.after() == null) {
          Orphans.orphanUnheld(tx, node.id(), "Task belonged to a node that has been deleted");
        }
      } else if (change.before() instanceof Cluster before
          && change.after() instanceof Cluster after) {
        leases.clusterChanged(before, after, tx);
      }
    }
    liveness.markUnknown(tx);
    ledger.reconcile(changes, tx);
  }

  @Override
  public void end() {
    control = null;
    ledger.end();
    sessions.refuseAll(
        "the manager no longer leads the swarm",
        new ToNode.Refused("this manager no longer leads the swarm"));
    liveness.end();
    leases.end();
    clocks.end();
    router.end();
  }
}
