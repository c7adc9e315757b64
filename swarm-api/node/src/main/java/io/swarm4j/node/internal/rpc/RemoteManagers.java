package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.internal.ReplicatedLink;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.time.Chance;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An agent's gRPC transport to the leader. Each connection goes to one of the {@link
 * KnownManagers}. A follower closes the connection with a redirect, so that the agent's next
 * attempt reaches the leader.
 *
 * <p>The transport keeps the checksums of the network state that the node has received, so that a
 * new session needs only the differences. To keep the checksums consistent, it drops network state
 * that arrives late on an earlier connection.
 *
 * <p>{@link #connect} must be called on the agent's loop. Messages are delivered on gRPC's network
 * threads.
 */
public final class RemoteManagers implements Managers {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteManagers.class);

  private final ManagerClient client;
  private final KnownManagers known;
  private final Chance chance;
  private final Consumer<FromManager> news;

  /**
   * The checksums of this node's copy of the network state. They cover all messages that were
   * passed to {@code news}, and let the next leader send only the differences. Null if the next
   * leader must send the whole state.
   */
  private @Nullable StateChecksums checksums;

  /**
   * The most recent connection to a manager. When it was opened, this node asked the manager to
   * send only the network state that differs from {@code checksums}. Network state that arrives on
   * an older connection is dropped.
   */
  private @Nullable Connection resumed;

  private volatile String refusal = "";
  private volatile boolean isCopy;
  private volatile @Nullable WorkerGroup group;

  /**
   * Creates a transport that connects to the managers through {@code client}.
   *
   * @param chance the source of randomness for choosing a manager. It must belong to the agent's
   *     event loop, because all connections are opened on that loop
   * @param news receives the messages from the manager that are not meant for the agent, such as
   *     updates of the network state. It may be called on any thread
   */
  public RemoteManagers(
      ManagerClient client, KnownManagers known, Chance chance, Consumer<FromManager> news) {
    this.client = client;
    this.known = known;
    this.chance = chance;
    this.news = news;
  }

  /** Reports the Raft group of each manager that answers to the given guard. */
  public void reportTo(WorkerGroup guard) {
    group = guard;
  }

  /** Returns why a manager has refused this node since its last session, or an empty string. */
  public String refusal() {
    return refusal;
  }

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    HostPort address = known.pick(chance);
    ManagerClient.Refusal own = known.localRefusal(address);
    if (own != null) {
      if (own.leader() != null) {
        known.leads(own.leader());
      }
      throw own.toException();
    }
    ManagedChannel channel = client.open(address);
    Connection connection = new Connection(address, channel, receiver, closed);
    connection.start();
    WorkerGroup guard = group;
    if (guard != null) {
      guard.connecting(address, () -> !connection.ended.get() && !connection.isEstablished());
    }
    return connection;
  }

  /**
   * Makes {@code connection} the current connection, and returns the gRPC headers for opening it.
   * The headers contain checksums of the network state that this node received in earlier sessions,
   * so that the leader need not send that state again.
   */
  private synchronized Metadata resume(Connection connection) {
    resumed = connection;
    Metadata headers = new Metadata();
    if (isCopy) {
      headers.put(NodeProtocol.REFUSAL, NodeProtocol.COPY);
    }
    if (checksums != null) {
      headers.put(NodeProtocol.CHECKSUMS, checksums.toBytes());
    }
    return headers;
  }

  /**
   * Passes a message from the leader to the listener {@code news}, and updates the checksums of the
   * network state that this node has received. A late message from an earlier connection is
   * dropped. The current leader received the checksums when the node connected, and would not know
   * that the node has applied that message.
   */
  private synchronized void pass(Connection from, FromManager message) {
    if (from == resumed) {
      checksums = StateChecksums.after(checksums, message);
      news.accept(message);
    }
  }

  /** The gRPC stream of one session. Outgoing messages are queued while the stream is not ready. */
  private final class Connection extends ClientCall.Listener<FromManager>
      implements ReplicatedLink {
    private final HostPort address;
    private final ManagedChannel channel;
    private final ClientCall<ToManager, FromManager> call;
    private final Consumer<ToNode> receiver;
    private final Runnable closed;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final ArrayDeque<ToManager> waiting = new ArrayDeque<>();
    private final LeaderSearch search = new LeaderSearch(client, this::leaderFound);
    private volatile Versions versions = Versions.OLDEST;
    private volatile boolean unanswered;
    private boolean sentAnyMessage;

    Connection(
        HostPort address, ManagedChannel channel, Consumer<ToNode> receiver, Runnable closed) {
      this.address = address;
      this.channel = channel;
      this.call = channel.newCall(NodeProtocol.SESSION, CallOptions.DEFAULT);
      this.receiver = receiver;
      this.closed = closed;
    }

    void start() {
      call.start(this, resume(this));
      call.request(1);
    }

    @Override
    public void send(ToManager message) {
      ToManager understood = versions.downgrade(ToManager.class, message);
      if (message instanceof ToManager.Heartbeat || message instanceof ToManager.Register) {
        unanswered = true;
      }
      if (understood != null) {
        synchronized (waiting) {
          waiting.add(understood);
        }
        drain();
      }
    }

    @Override
    public boolean hasOtherManagers() {
      return known.count() > 1;
    }

    @Override
    public boolean isEstablished() {
      synchronized (waiting) {
        return sentAnyMessage;
      }
    }

    @Override
    public void retryBusyLeader() {
      if (!isEstablished()) {
        known.retryBusyLeader();
      }
    }

    @Override
    public void seekOtherLeader() {
      try {
        if (unanswered && !ended.get()) {
          search.ask(known.besides(address));
        }
      } catch (UnavailableException closing) {
        LOG.debug("the other managers cannot be asked for the leader", closing);
      }
    }

    private void leaderFound(HostPort leader) {
      if (unanswered && !ended.get() && !leader.equals(address)) {
        known.leads(leader.toString());
        channel.shutdownNow();
      }
    }

    @Override
    public void onHeaders(Metadata headers) {
      versions =
          Objects.requireNonNullElse(
              Versions.parse(headers.get(NodeProtocol.VERSIONS)), Versions.OLDEST);
      WorkerGroup guard = group;
      if (guard != null && !ended.get()) {
        guard.acceptedBy(address, headers.get(NodeProtocol.GROUP));
      }
    }

    private void drain() {
      synchronized (waiting) {
        while (!waiting.isEmpty() && !ended.get() && call.isReady()) {
          sentAnyMessage = true;
          call.sendMessage(waiting.remove());
        }
      }
    }

    @Override
    public void onReady() {
      drain();
    }

    @Override
    public void onMessage(FromManager message) {
      unanswered = false;
      search.stop();
      WorkerGroup guard = group;
      if (guard != null) {
        guard.leaderSeen();
      }
      if (message instanceof FromManager.Says says) {
        if (says.message() instanceof ToNode.Registered) {
          known.reached(address.toString());
          refusal = "";
          isCopy = false;
        }
        receiver.accept(says.message());
      } else {
        pass(this, message);
      }
      call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      search.stop();
      String leader = trailers.get(NodeProtocol.LEADER);
      if (leader != null) {
        known.leads(leader);
      }
      if (ended.compareAndSet(false, true)) {
        Denial denial = Denial.of(status, trailers);
        WorkerGroup guard = group;
        String other = trailers.get(NodeProtocol.GROUP);
        if (denial == Denial.REMOVED) {
          receiver.accept(ToNode.Refused.NO_MEMBER);
        } else if (denial == Denial.RIVAL_GROUP && guard != null && other != null) {
          guard.refusedBy(address, other);
        } else if (trailers.containsKey(NodeProtocol.REFUSAL)) {
          refused(String.valueOf(status.getDescription()), trailers);
        } else {
          report(status);
        }
        channel.shutdownNow();
        closed.run();
      }
    }

    private void refused(String why, Metadata trailers) {
      if (!why.equals(refusal)) {
        LOG.warn("manager {} rejected the session of this node: {}", address, why);
      }
      refusal = why;
      isCopy = NodeProtocol.COPY.equals(trailers.get(NodeProtocol.REFUSAL));
    }

    private void report(Status status) {
      switch (status.getCode()) {
        case PERMISSION_DENIED, UNAUTHENTICATED, FAILED_PRECONDITION, INVALID_ARGUMENT ->
            LOG.warn(
                "manager {} rejected the session of this node: {}",
                address,
                status.getDescription());
        default ->
            LOG.debug(
                "session with manager {} ended: {}",
                address,
                GrpcErrors.toException(status, address.toString()).getMessage());
      }
    }

    @Override
    public void close() {
      search.stop();
      if (ended.compareAndSet(false, true)) {
        if (unanswered) {
          known.markUnresponsive(address.toString());
        }
        if (flushAndHalfClose()) {
          channel.shutdown();
        } else {
          // Aborts the connection, because nothing was sent on it. After a graceful shutdown, a
          // busy manager would still spend time on the handshake.
          channel.shutdownNow();
        }
      }
    }

    /**
     * Ends the sending side of this gRPC stream, after sending as many queued messages as flow
     * control allows. Returns whether any message was ever sent on the stream.
     */
    private boolean flushAndHalfClose() {
      synchronized (waiting) {
        while (!waiting.isEmpty() && call.isReady()) {
          sentAnyMessage = true;
          call.sendMessage(waiting.remove());
        }
        call.halfClose();
        return sentAnyMessage;
      }
    }
  }
}
