package io.swarm4j.node.internal.relay;

import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.relay.RelayPeers.Peer;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.RelayProtocol;
import io.swarm4j.node.internal.rpc.Versions;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Backoff;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.bootstrap.ServerBootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client side of the TCP relay. It listens locally on the addresses of tasks that run on other
 * machines, and tunnels each connection to the task's node.
 *
 * <p>The client holds one listener for each remote task port, and one gRPC channel to each remote
 * node. It probes each task, and keeps the listener open only while the task accepts connections. A
 * connection to a failed task is therefore refused at once, so that the load balancer tries another
 * task.
 *
 * <p>Except for {@link #close}, all methods must be called on the loop that is passed to the
 * constructor.
 */
final class RelayClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RelayClient.class);
  private static final long PROBE_SECONDS = 5;

  /**
   * The initial delay before a task that did not accept a connection is probed again. The delay
   * doubles after each failure, up to {@link #MAX_PAUSE}.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  private final GrpcEventLoops connections;
  private final Loop loop;
  private final RelayPeers peers;
  private final Map<Place, LocalListener> mirrors = new HashMap<>();

  /** An address and port of a task on another machine, with the node that runs the task. */
  record Place(Peer peer, TaskId task, Ip address, int port) {
    @Override
    public String toString() {
      return address + ":" + port;
    }
  }

  RelayClient(OwnCredentials own, GrpcEventLoops connections, Time time, Loop loop) {
    this.connections = connections;
    this.loop = loop;
    this.peers =
        new RelayPeers(
            own,
            connections,
            time,
            loop,
            peer -> atAll(peer, LocalListener::refused),
            peer -> atAll(peer, LocalListener::probe));
    peers.start();
  }

  private void atAll(Peer peer, Consumer<LocalListener> action) {
    List.copyOf(mirrors.values()).stream()
        .filter(mirror -> mirror.place.peer().equals(peer))
        .forEach(action);
  }

  /**
   * Listens for the given remote task ports, and closes the listeners for all other ports.
   * Established connections stay open.
   */
  void listen(Set<Place> places) {
    mirrors
        .values()
        .removeIf(mirror -> {
          boolean gone = !places.contains(mirror.place);
          if (gone) {
            mirror.end();
          }
          return gone;
        });
    peers.call(places.stream().map(Place::peer).collect(Collectors.toSet()));
    for (Place place : places) {
      if (!mirrors.containsKey(place)) {
        LocalListener mirror = new LocalListener(place);
        mirrors.put(place, mirror);
        mirror.probe();
      }
    }
  }

  static Metadata headers(Place place) {
    Metadata headers = new Metadata();
    headers.put(NodeProtocol.VERSIONS, Versions.OWN.toString());
    headers.put(RelayProtocol.TASK, place.task().toString());
    headers.put(RelayProtocol.PLACE, place.toString());
    return headers;
  }

  /** Closes all listeners and connections. Call this method after the loop has been closed. */
  @Override
  public void close() {
    mirrors.values().forEach(LocalListener::end);
    peers.close();
  }

  /**
   * A listening socket on this machine that forwards connections to one port of a task on another
   * machine. The socket is open only while the task accepts connections.
   */
  private final class LocalListener {
    private final Place place;
    private @Nullable Channel listener;
    private Duration pause = FIRST_PAUSE;
    private boolean probing;
    private boolean warned;
    private boolean ended;

    LocalListener(Place place) {
      this.place = place;
    }

    /**
     * Starts asking the task's node whether the task accepts connections, and repeats the probe
     * until it succeeds.
     */
    void probe() {
      if (!probing) {
        probing = true;
        ask();
      }
    }

    private void ask() {
      ManagedChannel channel = peers.channelTo(place.peer());
      if (ended || channel == null) {
        return;
      }
      ClientCall<byte[], byte[]> call =
          channel.newCall(
              RelayProtocol.CONNECT,
              CallOptions.DEFAULT.withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS));
      Metadata headers = headers(place);
      headers.put(RelayProtocol.PROBE, "true");
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              loop.execute(() -> probed(channel, status));
            }
          },
          headers);
      call.halfClose();
      call.request(1);
    }

    @SuppressWarnings("ReferenceEquality")
    private void probed(ManagedChannel asked, Status status) {
      if (ended) {
        return;
      }
      if (peers.channelTo(place.peer()) != asked) {
        // Repeats the probe, because its result is for a channel that has since been replaced.
        ask();
      } else if (status.isOk()) {
        probing = false;
        pause = FIRST_PAUSE;
        peers.watch(place.peer(), asked);
        if (listener == null) {
          bind();
        }
      } else {
        LOG.debug(
            "the task at {} on another machine does not accept connections: {}", place, status);
        stopListening();
        askLater();
      }
    }

    private void askLater() {
      loop.schedule(pause, this::ask);
      pause = Backoff.doubled(pause, 1, MAX_PAUSE);
    }

    private void bind() {
      ChannelFuture binding =
          new ServerBootstrap()
              .group(connections.group())
              .channel(connections.listening())
              .option(ChannelOption.SO_REUSEADDR, true)
              .childOption(ChannelOption.AUTO_READ, false)
              .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
              .childOption(ChannelOption.TCP_NODELAY, true)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel socket) {
                      carry(socket);
                    }
                  })
              .bind(new InetSocketAddress(place.address().toInetAddress(), place.port()));
      Channel opened = binding.channel();
      listener = opened;
      var _ =
          binding.addListener(done -> {
            if (!done.isSuccess()) {
              loop.execute(() -> unbound(opened, done.cause()));
            }
          });
    }

    @SuppressWarnings("ReferenceEquality")
    private void unbound(Channel failed, Throwable cause) {
      if (listener != failed) {
        return; // Ignores the failure, because the listener was closed before the bind completed.
      }
      listener = null;
      if (!warned) {
        warned = true;
        LOG.warn(
            "a task on another machine is unreachable, because this node cannot listen on the"
                + " task's address {}: {}",
            place,
            cause.getMessage());
      }
      pause = MAX_PAUSE;
      if (!probing) {
        probing = true;
        askLater();
      }
    }

    /**
     * Closes the local listener for a remote task's port, because the task or its node did not
     * accept a connection. The task is then probed until it accepts connections again, and the
     * listener is reopened.
     */
    void refused() {
      if (listener != null) {
        stopListening();
        probe();
      }
    }

    private void stopListening() {
      Channel open = listener;
      listener = null;
      if (open != null) {
        RelayedConnection.close(open);
      }
    }

    void end() {
      ended = true;
      stopListening();
    }

    private void carry(Channel socket) {
      ManagedChannel channel = peers.channelTo(place.peer());
      if (channel == null) {
        RelayedConnection.close(socket);
        return;
      }
      ClientCall<byte[], byte[]> call = channel.newCall(RelayProtocol.CONNECT, CallOptions.DEFAULT);
      Outgoing outgoing = new Outgoing(call, socket, () -> loop.execute(this::refused));
      socket.pipeline().addLast(outgoing.relayed);
      call.start(outgoing, headers(place));
      socket.eventLoop().execute(outgoing.relayed::begin);
    }
  }

  /** The gRPC call that tunnels one local connection to the node of a remote task. */
  private static final class Outgoing extends ClientCall.Listener<byte[]>
      implements RelayedConnection.Call {
    private final ClientCall<byte[], byte[]> call;
    private final Channel socket;
    private final Runnable refused;
    private final RelayedConnection relayed;
    private boolean accepted;

    /**
     * Connects a local socket to a relay call.
     *
     * @param refused is called if the remote task did not accept the connection
     */
    Outgoing(ClientCall<byte[], byte[]> call, Channel socket, Runnable refused) {
      this.refused = refused;
      this.call = call;
      this.socket = socket;
      this.relayed = new RelayedConnection(socket, this);
    }

    @Override
    public void onHeaders(Metadata headers) {
      accepted = true;
    }

    @Override
    public void onMessage(byte[] message) {
      socket.eventLoop().execute(() -> relayed.onRemoteData(message));
    }

    @Override
    public void onReady() {
      socket.eventLoop().execute(relayed::ready);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!accepted && !status.isOk() && status.getCode() != Status.Code.CANCELLED) {
        refused.run();
      }
      socket.eventLoop().execute(() -> relayed.ended(status.isOk()));
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void send(byte[] data) {
      call.sendMessage(data);
    }

    @Override
    public void request() {
      call.request(1);
    }

    @Override
    public void end(boolean broken) {
      if (broken) {
        call.cancel("the client closed the connection", null);
      } else {
        call.halfClose();
      }
    }
  }
}
