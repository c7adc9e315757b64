package io.swarm4j.network.internal.lb;

import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A UDP socket of the balancer, together with the flows of its clients. An instance is confined to
 * one event loop, except that other threads may read and replace its frontend.
 */
final class UdpListener implements BoundSocket, Watcher {
  private static final Logger log = LoggerFactory.getLogger(UdpListener.class);
  private static final Duration DEFAULT_IDLE = Duration.ofSeconds(60);
  private static final int MAX_FLOWS = 16_384;
  private static final int DATAGRAMS_PER_TURN = 64;

  private final ProxyLoop loop;
  private final InetSocketAddress requested;
  private final InetSocketAddress actual;
  private final PacketSocket socket;
  private final Watch watch;

  /**
   * The flows by client address, starting with the flow whose client has been silent the longest.
   */
  private final Map<InetSocketAddress, UdpFlow> flows = new LinkedHashMap<>(16, 0.75f, true);

  private volatile FrontendState frontend;
  private boolean sweeping;

  private UdpListener(
      ProxyLoop loop, InetSocketAddress requested, PacketSocket socket, FrontendState frontend)
      throws IOException {
    this.loop = loop;
    this.requested = requested;
    this.socket = socket;
    this.watch = socket.watch(this);
    this.actual = socket.localAddress();
    this.frontend = frontend;
  }

  static UdpListener open(InetSocketAddress address, FrontendState frontend, ProxyLoop loop)
      throws IOException {
    return new UdpListener(loop, address, loop.transport().bindPacket(address), frontend);
  }

  @Override
  public CompletableFuture<Void> start() {
    return CompletableFuture.runAsync(
        () -> {
          try {
            watch.begin(loop, Watch.READ);
          } catch (IOException e) {
            throw new UnavailableException(
                "cannot receive datagrams because the balancer is shutting down", e);
          }
          loop.datagramListeners().add(this);
        },
        loop);
  }

  @Override
  public CompletableFuture<Void> stop() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    loop.execute(() -> {
      loop.datagramListeners().remove(this);
      List.copyOf(flows.values()).forEach(this::end);
      watch.end(
          loop,
          () -> {
            Sockets.closeQuietly(socket);
            closed.complete(null);
          });
    });
    return closed;
  }

  @Override
  public void serve(FrontendState other) {
    frontend = other;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public FrontendState frontend() {
    return frontend;
  }

  @Override
  public Listening describe() {
    return new Listening(frontend.id(), requested, actual);
  }

  /**
   * Closes the flows whose backend has been removed from the configuration, so that their clients'
   * next datagrams go to another backend.
   */
  void reconsider() {
    FrontendState now = frontend;
    List.copyOf(flows.values()).stream()
        .filter(flow -> !now.offers(flow.target().backend()))
        .forEach(this::end);
  }

  /** Closes all flows of a backend. */
  void cut(String backendId) {
    List.copyOf(flows.values()).stream()
        .filter(flow -> flow.target().backend().id().equals(backendId))
        .forEach(this::end);
  }

  @Override
  public void ready(int ops) {
    ByteBuffer buffer = loop.datagramBuffer();
    for (int i = 0; i < DATAGRAMS_PER_TURN; i++) {
      try {
        buffer.clear();
        InetSocketAddress client = socket.receive(buffer);
        if (client == null) {
          return;
        }
        pass(client, buffer.flip());
      } catch (IOException e) {
        log.debug("A datagram on {} was lost: {}", actual, e.toString());
      }
    }
  }

  /**
   * Sends the received datagram to the backend of the client's flow. If the send fails because
   * nothing listens there, the next backend is tried.
   */
  private void pass(InetSocketAddress client, ByteBuffer buffer) {
    List<Backend> tried = List.of();
    while (true) {
      UdpFlow flow = flows.get(client);
      if (flow == null) {
        flow = begin(client, tried);
      }
      if (flow == null) {
        frontend.refused.increment();
        return;
      }
      try {
        int length = buffer.remaining();
        flow.send(buffer.rewind());
        frontend.fromClients.add(length);
        return;
      } catch (IOException _) {
        frontend.connectFailures.increment();
        tried = new ArrayList<>(tried);
        tried.add(flow.target().backend());
        end(flow);
      }
    }
  }

  private @Nullable UdpFlow begin(InetSocketAddress client, List<Backend> tried) {
    FrontendState now = frontend;
    Target target = now.next(tried, Mix.of(client.getAddress()), loop.ticker().nanoTime());
    if (target == null) {
      return null;
    }
    int most = now.options().maxConnections() > 0 ? now.options().maxConnections() : MAX_FLOWS;
    if (flows.size() >= most) {
      end(flows.values().iterator().next());
    }
    try {
      UdpFlow flow = UdpFlow.open(loop, this, client, now, target);
      flows.put(client, flow);
      now.opened();
      loop.counters().accepted.increment();
      target.state().opened();
      target.state().accepted();
      sweepLater();
      return flow;
    } catch (IOException e) {
      log.debug("Cannot open a UDP flow to {}: {}", target.backend(), e.toString());
      return null;
    }
  }

  /** Closes a flow, unless it is already closed. */
  void end(UdpFlow flow) {
    if (flows.remove(flow.client(), flow)) {
      flow.close();
      flow.target().state().closed();
      flow.frontend().closed();
    }
  }

  void reply(UdpFlow flow, ByteBuffer datagram) {
    frontend.toClients.add(datagram.remaining());
    try {
      socket.send(datagram, flow.client());
    } catch (IOException e) {
      log.debug("A reply to {} was lost: {}", flow.client(), e.toString());
    }
  }

  private void sweepLater() {
    if (!sweeping && !flows.isEmpty()) {
      sweeping = true;
      io.netty.util.concurrent.Future<?> _ =
          loop.schedule(this::sweep, idleNanos() / 2, TimeUnit.NANOSECONDS);
    }
  }

  private void sweep() {
    sweeping = false;
    long before = loop.ticker().nanoTime() - idleNanos();
    for (UdpFlow flow : List.copyOf(flows.values())) {
      if (flow.lastActive() - before < 0) {
        frontend.idle.increment();
        end(flow);
      }
    }
    sweepLater();
  }

  private long idleNanos() {
    Duration idle = frontend.options().idleTimeout();
    return (idle.isZero() ? DEFAULT_IDLE : idle).toNanos();
  }

  @Override
  public void loopEnds() {
    loop.hasLostListener = true;
    Sockets.closeQuietly(socket);
  }
}
