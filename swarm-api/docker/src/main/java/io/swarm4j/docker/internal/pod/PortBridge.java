package io.swarm4j.docker.internal.pod;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens a port on 127.0.0.1 for each port of a container's network namespace, and forwards TCP and
 * UDP through the namespace's helper. This class is thread-safe, and closes its ports when the
 * helper exits.
 */
final class PortBridge {
  private static final int BACKLOG = 1024;
  private static final int MAX_DATAGRAM = 65_535;
  private static final int MAX_FLOWS = 256;
  private static final int BIND_ATTEMPTS = 20;
  private static final long RETRY_MILLIS = 100;
  private static final int FIRST_EPHEMERAL_PORT = 32_768;
  private static final InetAddress LOCALHOST = Ip.v4(127, 0, 0, 1).toInetAddress();

  private final HelperContainer helper;
  private final BlockingWork work;
  private final Map<Integer, Integer> advertised;
  private final Map<Integer, Integer> localPorts = new HashMap<>();

  /** The address to which the container has bound a port, unless that is the wildcard address. */
  private final Map<Integer, InetAddress> bound = new ConcurrentHashMap<>();

  private final Closeables sockets = new Closeables();

  /**
   * Creates a bridge without ports.
   *
   * @param advertised the replacements for {@link KafkaAddresses}
   */
  PortBridge(HelperContainer helper, BlockingWork work, Map<Integer, Integer> advertised) {
    this.advertised = advertised;
    this.helper = helper;
    this.work = work;
    Callbacks.thenAccept(helper.ended(), why -> close());
  }

  /**
   * Returns whether the namespace is that of the engine's host, where other programs listen too.
   */
  boolean isOnHost() {
    return helper.addresses().isEmpty();
  }

  /** Returns the TCP ports on which other containers could reach this one. This method blocks. */
  Set<Integer> streamPorts() throws IOException {
    return reachable(helper.sockets("tcp", "0A"));
  }

  /** Returns the UDP ports that are bound, except those of clients. This method blocks. */
  Set<Integer> datagramPorts() throws IOException {
    Set<Integer> ports = reachable(helper.sockets("udp", "07"));
    ports.removeIf(port -> port >= FIRST_EPHEMERAL_PORT);
    return ports;
  }

  private Set<Integer> reachable(List<Connection> listeners) {
    Set<Integer> ports = new TreeSet<>();
    for (Connection listener : listeners) {
      InetAddress address = listener.local().getAddress();
      if (address.isAnyLocalAddress()) {
        ports.add(listener.local().getPort());
        bound.remove(listener.local().getPort());
      } else if (!address.isLoopbackAddress() || isOnHost()) {
        ports.add(listener.local().getPort());
        bound.put(listener.local().getPort(), address);
      }
    }
    return ports;
  }

  /**
   * Returns the address on this machine that leads to a port of the container, for TCP and UDP
   * alike. The first call for a port opens it.
   */
  synchronized InetSocketAddress open(int port) throws IOException {
    for (int attempt = 1; !localPorts.containsKey(port); attempt++) {
      if (helper.ended().isDone()) {
        throw new ConnectException("the container has ended");
      }
      ServerSocketChannel streams = sockets.own(ServerSocketChannel.open());
      DatagramChannel datagrams = sockets.own(DatagramChannel.open());
      streams.bind(new InetSocketAddress(LOCALHOST, 0), BACKLOG);
      try {
        datagrams.bind(streams.getLocalAddress());
      } catch (BindException taken) {
        streams.close();
        datagrams.close();
        if (attempt == BIND_ATTEMPTS) {
          throw taken;
        }
        continue;
      }
      localPorts.put(port, streams.socket().getLocalPort());
      work.execute(() -> repeatWhileOpen(streams, () -> accept(streams, port)));
      work.execute(() -> forward(datagrams, port));
    }
    return new InetSocketAddress(LOCALHOST, Objects.requireNonNull(localPorts.get(port)));
  }

  /**
   * Returns where the helper connects to. That is a loopback address only on the network of the
   * engine's host, because servers trust such clients more than the clients of a published port.
   */
  private InetSocketAddress target(int port) {
    InetAddress own =
        helper.addresses().values().stream().findFirst().map(Ip::toInetAddress).orElse(LOCALHOST);
    return new InetSocketAddress(bound.getOrDefault(port, own), port);
  }

  /**
   * Repeats a step until its channel is closed. Other failures, such as too many open files, are
   * temporary.
   */
  static void repeatWhileOpen(Channel channel, Step step) {
    try {
      while (channel.isOpen()) {
        try {
          step.run();
        } catch (IOException failure) {
          Times.sleep(channel.isOpen() ? RETRY_MILLIS : 0);
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  interface Step {
    void run() throws IOException;
  }

  private void accept(ServerSocketChannel listener, int port) throws IOException {
    SocketChannel client = listener.accept();
    work.execute(() -> helper.connect(client, target(port), new KafkaAddresses(advertised)));
  }

  private void forward(DatagramChannel socket, int port) {
    Map<SocketAddress, Integer> flows = new LinkedHashMap<>(MAX_FLOWS, 1, true);
    ByteBuffer datagram = ByteBuffer.allocate(MAX_DATAGRAM);
    repeatWhileOpen(
        socket,
        () -> {
          SocketAddress client = socket.receive(datagram.clear());
          int flow =
              flows.computeIfAbsent(
                  client,
                  first -> helper.openFlow(target(port), reply -> reply(socket, reply, client)));
          helper.sendDatagram(flow, datagram.flip());
          if (flows.size() > MAX_FLOWS) {
            Iterator<Integer> leastRecent = flows.values().iterator();
            helper.closeFlow(leastRecent.next());
            leastRecent.remove();
          }
        });
  }

  private static void reply(DatagramChannel socket, ByteBuffer datagram, SocketAddress client) {
    try {
      socket.send(datagram, client);
    } catch (IOException lost) {
      // The datagram is lost, as on a network.
    }
  }

  private synchronized void close() {
    sockets.close();
  }
}
