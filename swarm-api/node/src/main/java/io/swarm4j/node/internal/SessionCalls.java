package io.swarm4j.node.internal;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.dispatcher.internal.LocalManagers;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.networkstate.NetworkStatePublisher;
import io.swarm4j.node.internal.networkstate.NetworkSubscription;
import io.swarm4j.node.internal.rpc.AuthInterceptor;
import io.swarm4j.node.internal.rpc.BatchingExecutor;
import io.swarm4j.node.internal.rpc.DuplicateNodeException;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.Outbox;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.node.internal.rpc.Versions;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.time.internal.MonotonicTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the gRPC session streams of agents, and connects each stream to the leader's dispatcher
 * and to the {@link NetworkStatePublisher}. It keeps the open stream of each node, and rejects a
 * second process that uses the same node identity.
 *
 * <p>Messages arrive on gRPC's network threads and are processed on the manager's loop. The next
 * message of a node is requested only after the loop has processed the previous message. This
 * limits the throughput of a single node, but keeps a node from flooding the loop.
 */
public final class SessionCalls implements ServerCallHandler<ToManager, FromManager> {
  private static final Logger LOG = LoggerFactory.getLogger(SessionCalls.class);

  /**
   * How many heartbeat periods a node's session must be silent before a different process may
   * connect with the same node id.
   */
  private static final double QUIET_BEATS = 1.2;

  /**
   * With up to this many sessions, heartbeats rarely arrive together, so a batch would only add a
   * wake-up of the manager's thread.
   */
  private static final int MAX_UNBATCHED_SESSIONS = 10;

  private final Manager manager;
  private final NetworkStatePublisher networkState;
  private final NodeId self;
  private final String group;
  private final String ownIncarnation;
  private final Map<NodeId, Call> open = new ConcurrentHashMap<>();
  private final Consumer<Call> opened;
  private final BatchingExecutor heartbeats;
  private final NodeCopies copies;

  /**
   * Creates the session handler of {@code manager}.
   *
   * @param self the id of the node that runs the manager
   * @param group the manager's Raft group
   * @param incarnation distinguishes this process from other processes with the same node identity
   * @param opened is called for each new session stream, to send it the manager addresses and the
   *     trusted roots
   */
  public SessionCalls(
      Manager manager,
      NetworkStatePublisher networkState,
      NodeId self,
      String group,
      String incarnation,
      Consumer<Call> opened) {
    this.manager = manager;
    this.networkState = networkState;
    this.self = self;
    this.group = group;
    this.ownIncarnation = incarnation;
    this.opened = opened;
    this.copies = new NodeCopies(manager.loop());
    this.heartbeats = new BatchingExecutor(manager.loop());
  }

  @Override
  public ServerCall.Listener<ToManager> startCall(
      ServerCall<ToManager, FromManager> call, Metadata headers) {
    NodeIdentity node = AuthInterceptor.CALLER.get();
    String incarnation = orNone(headers.get(NodeProtocol.INCARNATION));
    boolean isCopy =
        isCopy(
            node.node(), incarnation, NodeProtocol.COPY.equals(headers.get(NodeProtocol.REFUSAL)));
    if (isCopy || isTaken(node.node(), incarnation)) {
      String why = String.valueOf(new DuplicateNodeException(node.node()).getMessage());
      String from =
          call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                  instanceof InetSocketAddress peer
              ? AddressTexts.canonical(peer.getHostString())
              : "an unknown address";
      if (copies.refused(node.node(), incarnation, from, isCopy)) {
        LOG.warn("session from {} refused: {}", from, why);
      }
      call.close(
          Status.UNAVAILABLE.withDescription(why), refusal(isCopy ? NodeProtocol.COPY : "taken"));
      return new ServerCall.Listener<>() {};
    }
    Call mine =
        new Call(
            call, node, incarnation, StateChecksums.parse(headers.get(NodeProtocol.CHECKSUMS)));
    open.put(node.node(), mine);
    opened.accept(mine);
    call.request(1);
    return mine;
  }

  private static String orNone(@Nullable String incarnation) {
    return incarnation == null ? "" : incarnation;
  }

  /**
   * Checks that no other live process uses the identity of {@code node}.
   *
   * @throws DuplicateNodeException if a process with a different incarnation is still active as
   *     that node
   */
  void requireOnly(NodeId node, @Nullable String incarnation) {
    String newcomer = orNone(incarnation);
    if (isCopy(node, newcomer, false) || isTaken(node, newcomer)) {
      throw new DuplicateNodeException(node);
    }
  }

  private boolean isTaken(NodeId node, String newcomer) {
    Call other = open.get(node);
    return !node.equals(self) && other != null && other.isTakenBy(newcomer);
  }

  /**
   * Checks whether a process is known to run on a copy of a node that is not down.
   *
   * @param admitsIt whether an earlier leader has identified the process as a copy
   */
  private boolean isCopy(NodeId id, String newcomer, boolean admitsIt) {
    if (id.equals(self)) {
      return !newcomer.equals(ownIncarnation);
    }
    Node node = manager.store().view().node(id);
    return node != null
        && node.status().state() != Node.NodeState.DOWN
        && (admitsIt
            || copies.isCopy(id, newcomer)
            || Incarnations.predatesRestart(newcomer, node));
  }

  private static Metadata refusal(String kind) {
    Metadata trailers = new Metadata();
    trailers.put(NodeProtocol.REFUSAL, kind);
    return trailers;
  }

  /** Returns a warning for each copy of a node that keeps trying to connect. */
  List<String> copies() {
    return copies.warnings(manager.store().view());
  }

  /** Sends a message to every node that has a session with this manager. */
  public void sendToAll(FromManager news) {
    open.values().forEach(call -> call.send(news));
  }

  /** Sends a message to one node, if the node has a session with this manager. */
  public void sendTo(NodeId node, FromManager news) {
    Call call = open.get(node);
    if (call != null) {
      call.send(news);
    }
  }

  /** Closes all sessions, so that the nodes connect to another manager. */
  public void closeAll() {
    open.values()
        .forEach(call ->
            call.outbox.close(
                Status.UNAVAILABLE.withDescription("this manager is shutting down"),
                new Metadata()));
  }

  /** The server side of one node's session stream. */
  public final class Call extends ServerCall.Listener<ToManager> {
    private final ServerCall<ToManager, FromManager> call;
    private final Outbox<FromManager> outbox;
    private final NodeIdentity node;
    private final String incarnation;
    private final Versions versions;
    private final Managers.Link link;
    private final NetworkSubscription subscription;
    private volatile MonotonicTime lastMessageAt;

    /**
     * Whether this call has started to send the swarm's network state to the node. The flag is also
     * set when the call ends, so that sending cannot start afterwards. This field is accessed only
     * on the manager's loop.
     */
    private boolean subscribed;

    Call(
        ServerCall<ToManager, FromManager> call,
        NodeIdentity node,
        String incarnation,
        @Nullable StateChecksums known) {
      this.call = call;
      Metadata headers = new Metadata();
      headers.put(NodeProtocol.GROUP, group);
      this.outbox = new Outbox<>(call, headers);
      this.node = node;
      this.incarnation = incarnation;
      this.versions = AuthInterceptor.VERSIONS.get();
      this.lastMessageAt = MonotonicTime.now(manager.loop());
      this.subscription =
          new NetworkSubscription(
              node.node(), versions.newest() >= Versions.OWN.newest(), known, this::send);
      this.link =
          new LocalManagers(manager.dispatcher())
              .connect(this::send, () -> outbox.close(Status.UNAVAILABLE, new Metadata()));
    }

    /** Returns the identity of the node that opened this session. */
    public NodeIdentity node() {
      return node;
    }

    private void send(ToNode message) {
      send(new FromManager.Says(message));
      if (message instanceof ToNode.Registered) {
        // Starts sending the swarm's state only after the confirmation of the node's registration.
        // If the confirmation were queued behind a large state, the node would time out while
        // waiting for it.
        subscribe();
      }
    }

    public void send(FromManager message) {
      FromManager understood = versions.downgrade(FromManager.class, message);
      if (understood != null) {
        outbox.send(understood);
      }
    }

    /**
     * Starts sending the network state to the node, if this manager is the leader. This method must
     * be called on the manager's loop.
     */
    private void subscribe() {
      if (!subscribed && manager.isLeading()) {
        subscribed = true;
        networkState.subscribe(subscription);
      }
    }

    /**
     * Starts sending the network state to a node that cannot register with the dispatcher, because
     * its task runtime is unavailable. The node still needs that state, because it serves published
     * ports without a runtime.
     *
     * <p>Does nothing if the node already receives the network state, because this gRPC call may be
     * older than the call that delivers it.
     */
    private void subscribeWithoutSession() {
      if (!networkState.serves(node.node())) {
        subscribe();
      }
    }

    /**
     * Returns whether a different process is still using this session's node identity. A process
     * counts as using the identity if it has sent a message recently.
     *
     * @param newcomer identifies the process that wants to connect as the same node
     */
    boolean isTakenBy(String newcomer) {
      Duration beat = manager.store().view().cluster().spec().heartbeatPeriod();
      Duration quiet = Duration.ofMillis((long) (beat.toMillis() * QUIET_BEATS));
      return !incarnation.equals(newcomer)
          && lastMessageAt.plus(quiet).isAfter(MonotonicTime.now(manager.loop()));
    }

    @Override
    public void onMessage(ToManager message) {
      lastMessageAt = MonotonicTime.now(manager.loop());
      NodeId speaker = speaker(message);
      if (speaker != null && !speaker.equals(node.node())) {
        outbox.close(
            Status.PERMISSION_DENIED.withDescription(
                "node " + node.node() + " must not send messages on behalf of node " + speaker),
            new Metadata());
        return;
      }
      if (message instanceof ToManager.Register register) {
        Optional<String> misfit =
            DataPlanes.refusal(manager.store().view(), self, node.node(), register.description());
        if (misfit.isPresent()) {
          outbox.close(
              Status.FAILED_PRECONDITION.withDescription(misfit.get()), refusal("data-plane"));
          return;
        }
      }
      copies.recordMessage(node.node(), incarnation);
      if (message instanceof ToManager.Unfit unfit && !unfit.closing()) {
        manager.loop().execute(this::subscribeWithoutSession);
      }
      if (message instanceof ToManager.Heartbeat && open.size() > MAX_UNBATCHED_SESSIONS) {
        heartbeats.execute(() -> dispatch(message));
      } else {
        dispatch(message);
      }
    }

    private static @Nullable NodeId speaker(ToManager message) {
      if (message instanceof ToManager.Register register) {
        return register.node();
      }
      return message instanceof ToManager.Unfit unfit ? unfit.node() : null;
    }

    private void dispatch(ToManager message) {
      link.send(message);
      manager.loop().execute(() -> call.request(1));
    }

    @Override
    public void onReady() {
      outbox.drain();
    }

    @Override
    public void onHalfClose() {
      outbox.close(Status.OK, new Metadata());
      ended();
    }

    @Override
    public void onCancel() {
      outbox.cancelled();
      ended();
    }

    private void ended() {
      open.remove(node.node(), this);
      link.close();
      manager
          .loop()
          .execute(() -> {
            subscribed = true;
            networkState.unsubscribe(subscription);
          });
    }
  }
}
