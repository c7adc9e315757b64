package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.dispatcher.LocalManagers;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.networkstate.NetworkStatePublisher;
import io.swarm4j.node.internal.networkstate.NetworkSubscription;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the session streams of agents and connects them to the leader's dispatcher.
 *
 * <p>A node is heard message by message: the next one is asked for when the manager's loop has
 * dealt with the last.
 */
public final class SessionCalls implements ServerCallHandler<ToManager, FromManager> {
  private static final Logger LOG = LoggerFactory.getLogger(SessionCalls.class);

  /** Silence after which another process may take over a node's identity, in heartbeats. */
  private static final double QUIET_BEATS = 1.2;

  private final Manager manager;
  private final NetworkStatePublisher networkState;
  private final NodeId self;
  private final String ownIncarnation;
  private final Map<NodeId, Call> open = new ConcurrentHashMap<>();
  private final Consumer<Call> opened;
  private final BatchingExecutor heartbeats;

  /**
   * Serves the sessions of {@code manager}.
   *
   * @param self the node that the manager is on
   * @param incarnation tells this process from others with the same identity
   * @param opened gets each call as it begins, to tell it where managers are and whom to trust
   */
  public SessionCalls(
      Manager manager,
      NetworkStatePublisher networkState,
      NodeId self,
      String incarnation,
      Consumer<Call> opened) {
    this.manager = manager;
    this.networkState = networkState;
    this.self = self;
    this.ownIncarnation = incarnation;
    this.opened = opened;
    this.heartbeats = new BatchingExecutor(manager.loop());
  }

  @Override
  public ServerCall.Listener<ToManager> startCall(
      ServerCall<ToManager, FromManager> call, Metadata headers) {
    NodeIdentity node = AuthInterceptor.CALLER.get();
    String incarnation = orNone(headers.get(NodeProtocol.INCARNATION));
    try {
      requireOnly(node.node(), incarnation);
    } catch (DuplicateNodeException duplicate) {
      LOG.warn("session refused: {}", duplicate.getMessage());
      call.close(Status.UNAVAILABLE.withDescription(duplicate.getMessage()), new Metadata());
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
   * Refuses a process with the identity of a node whose own process is alive.
   *
   * @throws TwinException with what to do
   */
  void requireOnly(NodeId node, @Nullable String incarnation) {
    String newcomer = orNone(incarnation);
    Call other = open.get(node);
    if (node.equals(self)
        ? !newcomer.equals(ownIncarnation)
        : other != null && other.isTakenBy(newcomer)) {
      throw new DuplicateNodeException(node);
    }
  }

  /** Says something to all nodes that have a session here. */
  public void tellAll(FromManager news) {
    open.values().forEach(call -> call.say(news));
  }

  /** Says something to one node, if it has a session here. */
  public void tell(NodeId node, FromManager news) {
    Call call = open.get(node);
    if (call != null) {
      call.say(news);
    }
  }

  /** Ends all sessions, so that nodes look for another manager. */
  public void closeAll() {
    open.values()
        .forEach(
            call ->
                call.outbox.close(
                    Status.UNAVAILABLE.withDescription("this manager stops"), new Metadata()));
  }

  /** One session's stream. */
  public final class Call extends ServerCall.Listener<ToManager> {
    private final ServerCall<ToManager, FromManager> call;
    private final Outbox<FromManager> outbox;
    private final NodeIdentity node;
    private final String incarnation;
    private final Versions versions;
    private final Managers.Link link;
    private final NetworkSubscription subscription;
    private volatile MonotonicTime lastHeard;

    /** Whether the subscription has begun, or never will. Of the manager's loop. */
    private boolean subscribed;

    Call(
        ServerCall<ToManager, FromManager> call,
        NodeIdentity node,
        String incarnation,
        @Nullable StateChecksums known) {
      this.call = call;
      this.outbox = new Outbox<>(call);
      this.node = node;
      this.incarnation = incarnation;
      this.versions = AuthInterceptor.VERSIONS.get();
      this.lastHeard = MonotonicTime.now(manager.loop());
      this.subscription =
          new NetworkSubscription(
              node.node(), versions.newest() >= Versions.OWN.newest(), known, this::say);
      this.link =
          new LocalManagers(manager.dispatcher())
              .connect(this::say, () -> outbox.close(Status.UNAVAILABLE, new Metadata()));
    }

    /** Whose session it is. */
    public NodeIdentity node() {
      return node;
    }

    private void say(ToNode message) {
      say(new FromManager.Says(message));
      if (message instanceof ToNode.Registered) {
        subscribe(); // not before: the node would give up on an answer behind a large state
      }
    }

    public void say(FromManager message) {
      FromManager understood = versions.understood(FromManager.class, message);
      if (understood != null) {
        outbox.send(understood);
      }
    }

    /** Begins to tell a worker what its data plane needs to know. On the manager's loop. */
    private void subscribe() {
      if (!subscribed && manager.isLeading()) {
        subscribed = true;
        networkState.subscribe(subscription);
      }
    }

    /**
     * Published ports need no runtime. The call may be an old one, which a session has overtaken.
     */
    private void subscribeWithoutSession() {
      if (!networkState.serves(node.node())) {
        subscribe();
      }
    }

    /** Whether this one is alive, and of another process than {@code newcomer}. */
    boolean isTakenBy(String newcomer) {
      Duration beat = manager.store().view().cluster().spec().heartbeatPeriod();
      Duration quiet = Duration.ofMillis((long) (beat.toMillis() * QUIET_BEATS));
      return !incarnation.equals(newcomer)
          && lastHeard.plus(quiet).isAfter(MonotonicTime.now(manager.loop()));
    }

    @Override
    public void onMessage(ToManager message) {
      lastHeard = MonotonicTime.now(manager.loop());
      NodeId speaker = speaker(message);
      if (speaker != null && !speaker.equals(node.node())) {
        outbox.close(
            Status.PERMISSION_DENIED.withDescription(
                "node " + node.node() + " must not speak for node " + speaker),
            new Metadata());
        return;
      }
      if (message instanceof ToManager.Unfit unfit && unfit.ended().isEmpty()) {
        manager.loop().execute(this::subscribeWithoutSession);
      }
      if (message instanceof ToManager.Heartbeat) {
        heartbeats.execute(() -> deal(message));
      } else {
        deal(message);
      }
    }

    private static @Nullable NodeId speaker(ToManager message) {
      if (message instanceof ToManager.Register register) {
        return register.node();
      }
      return message instanceof ToManager.Unfit unfit ? unfit.node() : null;
    }

    private void deal(ToManager message) {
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
          .execute(
              () -> {
                subscribed = true;
                networkState.unsubscribe(subscription);
              });
    }
  }
}
