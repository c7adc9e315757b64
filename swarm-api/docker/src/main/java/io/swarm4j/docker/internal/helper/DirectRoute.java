package io.swarm4j.docker.internal.helper;

import io.swarm4j.model.Ip;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one container without its helper if this JVM runs on the engine's host, which is much
 * faster than a {@link Tunnel}. This class is thread-safe.
 *
 * <p>The connections use source ports above the machine's ephemeral range. That distinguishes them
 * from the application's own connections to the container, whose packets a fault must divert.
 */
final class DirectRoute implements AutoCloseable {
  static final int FIRST_PORT = 61_000;
  static final int LAST_PORT = 65_000;

  private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final int ID_IN_BRIDGE_NAME = 12;
  private static final int CONNECT_MILLIS = 500;
  private static final int CHUNK = 64 * 1024;

  /** The address of this machine on the network of each address of the container. */
  private final Map<InetAddress, InetAddress> sources = new ConcurrentHashMap<>();

  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean blocked;
  private volatile boolean closed;

  /**
   * Adds an address of the container if this machine has the bridge of its network. Docker names
   * the bridge after the network's id. Equal subnets would prove nothing, because all engines use
   * the same subnets.
   */
  void discover(Ip address, @Nullable String networkId) {
    if (networkId == null || networkId.length() < ID_IN_BRIDGE_NAME) {
      return;
    }
    try {
      NetworkInterface bridge =
          NetworkInterface.getByName("br-" + networkId.substring(0, ID_IN_BRIDGE_NAME));
      if (bridge != null && lastEphemeralPort() < FIRST_PORT) {
        bridge
            .inetAddresses()
            .filter(Inet4Address.class::isInstance)
            .findFirst()
            .ifPresent(own -> sources.put(address.toInetAddress(), own));
      }
    } catch (IOException unknown) {
      // The helper carries the connections to this address.
    }
  }

  private static int lastEphemeralPort() throws IOException {
    return Integer.parseInt(Files.readAllLines(EPHEMERAL_RANGE).getFirst().split("\\s+", -1)[1]);
  }

  boolean exists() {
    return !sources.isEmpty();
  }

  boolean isIdle() {
    return links.isEmpty();
  }

  /** Checks whether an endpoint is this machine's end of a connection on this route. */
  boolean isSource(InetSocketAddress endpoint) {
    return endpoint.getPort() >= FIRST_PORT
        && endpoint.getPort() <= LAST_PORT
        && sources.containsValue(endpoint.getAddress());
  }

  /**
   * Joins {@code local} to a new connection to {@code target}, and blocks until both are closed.
   *
   * @return false if no connection was established, in which case {@code local} is untouched
   */
  boolean join(
      SocketChannel local, InetSocketAddress target, KafkaAddresses kafka, Executor threads) {
    SocketChannel remote = connect(target);
    if (remote == null) {
      return false;
    }
    Link link = new Link(local, remote);
    links.add(link);
    try {
      if (closed) {
        link.reset();
      }
      link.run(kafka, threads);
    } finally {
      links.remove(link);
    }
    return true;
  }

  private @Nullable SocketChannel connect(InetSocketAddress target) {
    InetAddress source = sources.get(target.getAddress());
    if (source == null || blocked || closed) {
      return null;
    }
    int port = FIRST_PORT + Math.floorMod(turn.getAndIncrement(), LAST_PORT - FIRST_PORT + 1);
    SocketChannel remote = null;
    try {
      remote = SocketChannel.open().setOption(StandardSocketOptions.SO_REUSEADDR, true);
      remote.bind(new InetSocketAddress(source, port)).socket().connect(target, CONNECT_MILLIS);
      return remote;
    } catch (IOException failure) {
      Closeables.quietly(remote);
      if (failure instanceof SocketTimeoutException || failure instanceof NoRouteToHostException) {
        blocked = true; // A firewall is in the way, and would delay each further connection.
      }
      return null;
    }
  }

  /** Resets the open connections, because a container that has vanished cannot end them. */
  @Override
  public void close() {
    closed = true;
    links.forEach(Link::reset);
  }

  /** Two joined connections. Data, the end of the stream and resets pass in both directions. */
  private record Link(SocketChannel local, SocketChannel remote) {
    void run(KafkaAddresses kafka, Executor threads) {
      UnaryOperator<ByteBuffer> examine =
          data -> {
            kafka.sent(data);
            return data;
          };
      try {
        var upload = CompletableFuture.runAsync(() -> copy(local, remote, examine), threads);
        copy(remote, local, kafka::received);
        upload.join();
      } catch (RejectedExecutionException closing) {
        reset();
      } finally {
        Closeables.quietly(local);
        Closeables.quietly(remote);
      }
    }

    private void copy(SocketChannel from, SocketChannel to, UnaryOperator<ByteBuffer> filter) {
      ByteBuffer buffer = ByteBuffer.allocate(CHUNK);
      try {
        to.setOption(StandardSocketOptions.TCP_NODELAY, true);
        while (from.read(buffer.clear()) >= 0) {
          ByteBuffer data = filter.apply(buffer.flip());
          while (data.hasRemaining()) {
            to.write(data);
          }
        }
        to.shutdownOutput();
      } catch (IOException broken) {
        reset();
      }
    }

    void reset() {
      abort(local);
      abort(remote);
    }
  }

  /** Closes a connection with a reset. */
  static void abort(SocketChannel channel) {
    try (channel) {
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException closed) {
      // The connection has ended already.
    }
  }
}
