package io.swarm4j.node.internal.relay;

import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.security.NodeCredentials;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The pool of relay connections, one to each node of another machine, under this node's current
 * credentials: an expired certificate would have each further call refused.
 *
 * <p>Belongs to a loop, but for {@link #to} and {@link #close}.
 */
final class RelayPeers implements AutoCloseable {
  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final long KEEP_ALIVE_LIMIT_SECONDS = 5;
  private static final long NEVER_IDLE_DAYS = 10_000;
  private static final int LARGEST_MESSAGE = 1 << 20;

  /** How often to look for new credentials, and to call again who does not answer. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final OwnCredentials own;
  private final GrpcEventLoops connections;
  private final Time time;
  private final Loop loop;
  private final Consumer<Peer> lost;
  private final Consumer<Peer> replaced;
  private final Map<Peer, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Set<ManagedChannel> watched = new HashSet<>();
  private NodeCredentials used;

  /** A node of another machine, and where it takes connections. */
  record Peer(NodeId node, HostPort address) {}

  /**
   * Opens no connection yet.
   *
   * @param lost told of a node whose connection has ended
   * @param replaced told of a node that is called under new credentials from now on
   */
  RelayPeers(
      OwnCredentials own,
      GrpcEventLoops connections,
      Time time,
      Loop loop,
      Consumer<Peer> lost,
      Consumer<Peer> replaced) {
    this.own = own;
    this.connections = connections;
    this.time = time;
    this.loop = loop;
    this.lost = lost;
    this.replaced = replaced;
    this.used = own.credentials();
  }

  /** Begins to care for the connections. */
  void start() {
    loop.schedule(PERIOD, this::care);
  }

  /** Calls these nodes, and no others from now on; calls under way continue. */
  void call(Set<Peer> peers) {
    for (Peer peer : Set.copyOf(channels.keySet())) {
      if (!peers.contains(peer)) {
        end(channels.remove(peer));
      }
    }
    peers.forEach(peer -> channels.computeIfAbsent(peer, this::connect));
  }

  /** The connection to a node; null if it is called no more. */
  @Nullable ManagedChannel to(Peer peer) {
    return channels.get(peer);
  }

  /** Notices the end of a connection that works before a client does. */
  void watch(Peer peer, ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.READY && watched.add(channel)) {
      channel.notifyWhenStateChanged(
          ConnectivityState.READY, () -> loop.execute(() -> ended(peer, channel)));
    }
  }

  private void ended(Peer peer, ManagedChannel channel) {
    watched.remove(channel);
    if (channels.get(peer) == channel) {
      lost.accept(peer);
    }
  }

  private void care() {
    loop.schedule(PERIOD, this::care);
    NodeCredentials present = own.credentials();
    if (present.equals(used)) {
      channels.values().forEach(ManagedChannel::resetConnectBackoff); // it would grow to minutes
      return;
    }
    used = present;
    for (Peer peer : Set.copyOf(channels.keySet())) {
      end(channels.put(peer, connect(peer)));
      replaced.accept(peer);
    }
  }

  private void end(@Nullable ManagedChannel channel) {
    if (channel != null) {
      watched.remove(channel);
      channel.shutdown(); // calls under way continue
    }
  }

  private ManagedChannel connect(Peer peer) {
    return NettyChannelBuilder.forAddress(peer.address().resolve())
        .sslContext(NodeTls.peer(own, time, peer.node()))
        .eventLoopGroup(connections.group())
        .channelType(connections.connecting())
        .directExecutor()
        .offloadExecutor(Runnable::run) // the address is resolved already
        .maxInboundMessageSize(LARGEST_MESSAGE)
        .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_LIMIT_SECONDS, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true)
        .build();
  }

  /** Ends all connections; once the loop has ended. */
  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
