package io.swarm4j.node.internal.relay;

import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.raft.internal.ratis.RatisInternals;
import io.swarm4j.security.internal.NodeCredentials;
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
 * The pool of gRPC channels for the relay, with one channel to each node on another machine. The
 * channels are replaced when this node's credentials are renewed, because new calls would be
 * rejected once the old certificate has expired.
 *
 * <p>Except for {@link #channelTo} and {@link #close}, all methods must be called on the loop that
 * is passed to the constructor.
 */
final class RelayPeers implements AutoCloseable {
  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final long KEEP_ALIVE_LIMIT_SECONDS = 5;
  private static final long NEVER_IDLE_DAYS = 10_000;
  private static final int LARGEST_MESSAGE = 1 << 20;

  /** How often to check for renewed credentials, and to reconnect to unreachable nodes. */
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

  /** A node on another machine, with the address of its relay server. */
  record Peer(NodeId node, HostPort address) {}

  /**
   * Creates an empty pool.
   *
   * @param lost is called when the connection to a node has been lost
   * @param replaced is called when the channel to a node has been replaced, because the credentials
   *     are new or gRPC has given up the channel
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

  /** Starts the periodic check for renewed credentials and unreachable nodes. */
  void start() {
    loop.schedule(PERIOD, this::maintainChannels);
  }

  /**
   * Opens channels to the given nodes, and shuts down the channels to all other nodes. Calls in
   * progress continue.
   */
  void call(Set<Peer> peers) {
    for (Peer peer : Set.copyOf(channels.keySet())) {
      if (!peers.contains(peer)) {
        end(channels.remove(peer));
      }
    }
    peers.forEach(peer -> channels.computeIfAbsent(peer, this::connect));
  }

  /** Returns the channel to a node, or null if the node is not in the pool. */
  @Nullable ManagedChannel channelTo(Peer peer) {
    return channels.get(peer);
  }

  /** Watches a connected channel, so that its loss is noticed before a client tries to use it. */
  void watch(Peer peer, ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.READY && watched.add(channel)) {
      channel.notifyWhenStateChanged(
          ConnectivityState.READY, () -> loop.execute(() -> ended(peer, channel)));
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void ended(Peer peer, ManagedChannel channel) {
    watched.remove(channel);
    if (channels.get(peer) == channel) {
      lost.accept(peer);
    }
  }

  private void maintainChannels() {
    loop.schedule(PERIOD, this::maintainChannels);
    NodeCredentials present = own.credentials();
    boolean renewed = !present.equals(used);
    used = present;
    Map.copyOf(channels)
        .forEach((peer, channel) -> {
          if (renewed || RatisInternals.resolve().hasPanicked(channel)) {
            end(channels.put(peer, connect(peer)));
            replaced.accept(peer);
          } else {
            // Resets gRPC's reconnect backoff, which would otherwise grow to minutes.
            channel.resetConnectBackoff();
          }
        });
  }

  private void end(@Nullable ManagedChannel channel) {
    if (channel != null) {
      watched.remove(channel);
      channel.shutdown(); // Shuts the channel down gracefully, so that calls in progress continue.
    }
  }

  private ManagedChannel connect(Peer peer) {
    return NettyChannelBuilder.forAddress(peer.address().resolve())
        .overrideAuthority(peer.node().toString())
        .sslContext(NodeTls.peer(own, time))
        .eventLoopGroup(connections.group())
        .channelType(connections.connecting())
        .directExecutor()
        .offloadExecutor(Runnable::run) // The address is already resolved, so nothing blocks.
        .maxInboundMessageSize(LARGEST_MESSAGE)
        .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_LIMIT_SECONDS, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true)
        .build();
  }

  /** Closes all channels immediately. Call this method after the loop has been closed. */
  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
