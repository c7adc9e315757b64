package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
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

/** An agent's transport to the leader over gRPC, found through any manager. */
public final class RemoteManagers implements Managers {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteManagers.class);

  private final ManagerClient client;
  private final KnownManagers known;
  private final Chance chance;
  private final Consumer<FromManager> news;

  /** Of the network state that {@code news} has got; null if no leader can build on that. */
  private @Nullable StateChecksums checksums;

  /** The connection whose session builds on the checksums. */
  private @Nullable Connection resumed;

  /**
   * Connects through {@code client}.
   *
   * @param chance of the agent's loop, which alone connects
   * @param news gets what managers say beside the dispatcher, on any thread
   */
  public RemoteManagers(
      ManagerClient client, KnownManagers known, Chance chance, Consumer<FromManager> news) {
    this.client = client;
    this.known = known;
    this.chance = chance;
    this.news = news;
  }

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    HostPort address = known.pick(chance);
    ManagedChannel channel = client.open(address);
    Connection connection = new Connection(address, channel, receiver, closed);
    connection.start();
    return connection;
  }

  /** The headers of a call that continues where the earlier ones have ended. */
  private synchronized Metadata resume(Connection connection) {
    resumed = connection;
    Metadata headers = new Metadata();
    if (checksums != null) {
      headers.put(NodeProtocol.CHECKSUMS, checksums.toBytes());
    }
    return headers;
  }

  /**
   * Drops what arrives late on an earlier connection: the current leader does not expect it here.
   */
  private synchronized void pass(Connection from, FromManager message) {
    if (from == resumed) {
      checksums = StateChecksums.after(checksums, message);
      news.accept(message);
    }
  }

  /** One session's stream; messages that find it busy wait in line. */
  private final class Connection extends ClientCall.Listener<FromManager> implements Link {
    private final HostPort address;
    private final ManagedChannel channel;
    private final ClientCall<ToManager, FromManager> call;
    private final Consumer<ToNode> receiver;
    private final Runnable closed;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final ArrayDeque<ToManager> waiting = new ArrayDeque<>();
    private volatile Versions versions = Versions.FIRST;
    private volatile boolean unanswered;
    private boolean spoken;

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
      ToManager understood = versions.understood(ToManager.class, message);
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
    public void onHeaders(Metadata headers) {
      versions =
          Objects.requireNonNullElse(
              Versions.parse(headers.get(NodeProtocol.VERSIONS)), Versions.FIRST);
    }

    private void drain() {
      synchronized (waiting) {
        while (!waiting.isEmpty() && !ended.get() && call.isReady()) {
          spoken = true;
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
      if (message instanceof FromManager.Says says) {
        if (says.message() instanceof ToNode.Registered) {
          known.reached(address.toString());
        }
        receiver.accept(says.message());
      } else {
        pass(this, message);
      }
      call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      String leader = trailers.get(NodeProtocol.LEADER);
      if (leader != null) {
        known.leads(leader);
      }
      if (ended.compareAndSet(false, true)) {
        if (status.getCode() == Status.Code.PERMISSION_DENIED
            && String.valueOf(status.getDescription()).endsWith(NodeProtocol.REMOVED)) {
          receiver.accept(ToNode.Refused.NO_MEMBER);
        } else {
          report(status);
        }
        channel.shutdownNow();
        closed.run();
      }
    }

    private void report(Status status) {
      switch (status.getCode()) {
        case PERMISSION_DENIED, UNAUTHENTICATED, FAILED_PRECONDITION, INVALID_ARGUMENT ->
            LOG.warn("manager {} refuses this node: {}", address, status.getDescription());
        default ->
            LOG.debug(
                "session with manager {} ended: {}",
                address,
                GrpcErrors.toException(status, address.toString()).getMessage());
      }
    }

    @Override
    public void close() {
      if (ended.compareAndSet(false, true)) {
        if (unanswered) {
          known.isSilent(address.toString());
        }
        if (sayLastWords()) {
          channel.shutdown();
        } else {
          channel.shutdownNow(); // or a busy manager would still do its handshake, for nothing
        }
      }
    }

    /** Whether the manager was reached at all. */
    private boolean sayLastWords() {
      synchronized (waiting) {
        while (!waiting.isEmpty() && call.isReady()) {
          spoken = true;
          call.sendMessage(waiting.remove());
        }
        call.halfClose();
        return spoken;
      }
    }
  }
}
