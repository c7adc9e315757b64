package io.swarm4j.docker.internal.helper;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.model.Ip;
import io.swarm4j.os.internal.Closeables;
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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Opens ports on 127.0.0.1 that lead to the ports of one container, and forwards TCP and UDP
 * through a helper. This class is thread-safe.
 */
public final class ForwardedPorts implements AutoCloseable {
  private static final int BACKLOG = 1024;
  private static final int MAX_DATAGRAM = 65_535;
  private static final int MAX_FLOWS = 256;
  private static final int BIND_ATTEMPTS = 20;
  private static final long RETRY_MILLIS = 100;
  static final InetAddress LOCALHOST = Ip.v4(127, 0, 0, 1).toInetAddress();

  private final Carrier carrier;
  private final BlockingWork work;
  private final IntFunction<InetSocketAddress> targets;
  private final Map<Integer, Integer> advertised;
  private final Map<Integer, Integer> localPorts = new HashMap<>();
  private final Closeables sockets = new Closeables();
  private boolean closed;

  /**
   * Creates an instance without open ports.
   *
   * @param targets returns the address to which the helper connects for a port of the container
   * @param advertised the replacements for {@link KafkaAddresses}
   */
  ForwardedPorts(
      Carrier carrier,
      BlockingWork work,
      IntFunction<InetSocketAddress> targets,
      Map<Integer, Integer> advertised) {
    this.carrier = carrier;
    this.work = work;
    this.targets = targets;
    this.advertised = advertised;
  }

  /**
   * Returns the address on this machine that leads to a port of the container, for TCP and UDP
   * alike. The first call for a port opens it.
   */
  public synchronized InetSocketAddress open(int port) throws IOException {
    for (int attempt = 1; !localPorts.containsKey(port); attempt++) {
      if (closed) {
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
    work.execute(() -> relay(client, port));
  }

  private void relay(SocketChannel client, int port) {
    try {
      carrier.connect(client, targets.apply(port), new KafkaAddresses(advertised));
    } catch (IOException noHelper) {
      DirectRoute.abort(client);
    }
  }

  private void forward(DatagramChannel socket, int port) {
    Map<SocketAddress, Integer> flows = new LinkedHashMap<>(MAX_FLOWS, 1, true);
    ByteBuffer datagram = ByteBuffer.allocate(MAX_DATAGRAM);
    AtomicReference<@Nullable HelperContainer> latest = new AtomicReference<>();
    repeatWhileOpen(
        socket,
        () -> {
          SocketAddress client = socket.receive(datagram.clear());
          HelperContainer helper = carrier.helperFor(targets.apply(port));
          if (latest.getAndSet(helper) != helper) {
            flows.clear(); // The flows have ended with the former helper.
          }
          int flow =
              flows.computeIfAbsent(
                  client,
                  _ -> helper.openFlow(targets.apply(port), reply -> reply(socket, reply, client)));
          helper.sendDatagram(flow, datagram.flip());
          if (flows.size() > MAX_FLOWS) {
            Iterator<Integer> leastRecent = flows.values().iterator();
            helper.closeFlow(leastRecent.next());
            leastRecent.remove();
          }
        });
    HelperContainer helper = latest.get();
    if (helper != null) {
      flows.values().forEach(helper::closeFlow); // A helper can outlast the container.
    }
  }

  private static void reply(DatagramChannel socket, ByteBuffer datagram, SocketAddress client) {
    try {
      socket.send(datagram, client);
    } catch (IOException lost) {
      // The datagram is lost, as on a network.
    }
  }

  /** Closes the ports. Open connections continue. */
  @Override
  public synchronized void close() {
    closed = true;
    sockets.close();
  }
}
