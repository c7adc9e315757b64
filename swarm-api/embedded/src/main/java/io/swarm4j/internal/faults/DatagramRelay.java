package io.swarm4j.internal.faults;

import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays the UDP datagrams that arrive at a port of 127.0.0.1, subject to injected faults. Each
 * sender gets its own outgoing socket, which also receives the replies. Datagrams that would cross
 * a partition are dropped. Must be used only on the relay loop.
 */
final class DatagramRelay implements RelayLoop.Relay {
  private static final Duration IDLE = Duration.ofSeconds(60);
  private static final int DATAGRAMS_PER_TURN = 64;

  private final RelayLoop loop;
  private final Rules rules;
  private final RelaySockets callers;
  private final Supplier<Route> routes;
  private final DatagramChannel port;
  private final InetSocketAddress address;
  private final Map<SocketAddress, Flow> flows = new HashMap<>();

  private DatagramRelay(RelayLoop loop, Rules rules, RelaySockets callers, Supplier<Route> routes)
      throws IOException {
    this.loop = loop;
    this.rules = rules;
    this.callers = callers;
    this.routes = routes;
    this.port = bound(RelayPort.ANY);
    this.address = (InetSocketAddress) port.getLocalAddress();
  }

  /**
   * Opens a relay on a free port and registers it with the loop.
   *
   * @param routes supplies the current destination of the relay
   */
  static DatagramRelay open(
      RelayLoop loop, Rules rules, RelaySockets callers, Supplier<Route> routes)
      throws IOException {
    DatagramRelay relay = new DatagramRelay(loop, rules, callers, routes);
    loop.add(relay);
    return relay;
  }

  private static DatagramChannel bound(InetSocketAddress local) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    try {
      channel.bind(local).configureBlocking(false);
      return channel;
    } catch (IOException failure) {
      channel.close();
      throw failure;
    }
  }

  InetSocketAddress address() {
    return address;
  }

  @Override
  public void advance() throws IOException {
    loop.await(port, SelectionKey.OP_READ, this);
    for (int i = 0; i < DATAGRAMS_PER_TURN; i++) {
      SocketAddress sender = port.receive(loop.scratch());
      if (sender == null) {
        break;
      }
      ByteBuffer datagram = loop.copyOfScratch();
      Flow flow = flowOf(sender);
      if (flow != null) {
        flow.offer(flow.out, flow.route.from(), flow.route.to(), datagram);
        loop.advance(flow);
      }
    }
  }

  private @Nullable Flow flowOf(SocketAddress sender) throws IOException {
    Route route = routes.get();
    Flow flow = flows.get(sender);
    if (flow != null && !flow.route.equals(route)) {
      flow.close();
      flow = null;
    }
    if (flow == null && route.target() != null) {
      flow = new Flow(sender, route, route.target());
      flows.put(sender, flow);
      callers.put(flow.calling, new RelaySockets.Caller(route, _ -> {}));
      loop.add(flow);
    }
    return flow;
  }

  @Override
  public void close() {
    loop.remove(this);
    List.copyOf(flows.values()).forEach(Flow::close);
    Closeables.quietly(port);
  }

  /** The datagrams from one sender to the destination, and the replies to that sender. */
  private final class Flow implements RelayLoop.Relay {
    private final SocketAddress sender;
    private final Route route;
    private final InetSocketAddress target;
    private final DatagramChannel socket;
    private final InetSocketAddress calling;
    private final TransitBuffer out = new TransitBuffer(loop, rules, false);
    private final TransitBuffer back = new TransitBuffer(loop, rules, false);
    private Instant active = loop.now();

    Flow(SocketAddress sender, Route route, InetSocketAddress target) throws IOException {
      this.sender = sender;
      this.route = route;
      this.target = target;
      this.socket = bound(route.source() == null ? RelayPort.ANY : route.local());
      this.calling = (InetSocketAddress) socket.getLocalAddress();
    }

    void offer(TransitBuffer direction, Peer from, Peer to, ByteBuffer datagram) {
      active = loop.now();
      if (rules.passes(from, to) && !direction.isFull()) {
        direction.add(datagram);
      }
    }

    @Override
    public void advance() throws IOException {
      loop.await(socket, SelectionKey.OP_READ, this);
      for (int i = 0; i < DATAGRAMS_PER_TURN && socket.receive(loop.scratch()) != null; i++) {
        offer(back, route.to(), route.from(), loop.copyOfScratch());
      }
      deliver(out, route.from(), route.to(), socket, target);
      deliver(back, route.to(), route.from(), port, sender);
      if (loop.isDue(active.plus(IDLE))) {
        close();
      }
    }

    private void deliver(
        TransitBuffer direction, Peer from, Peer to, DatagramChannel via, SocketAddress receiver)
        throws IOException {
      if (!direction.isEmpty() && !rules.passes(from, to)) {
        direction.clear();
      }
      ByteBuffer datagram;
      while ((datagram = direction.due(from, to, route.kind() != Route.Kind.VIRTUAL)) != null) {
        // A datagram that does not fit into the send buffer is dropped.
        via.send(datagram, receiver);
        direction.delivered();
      }
    }

    @Override
    public void close() {
      loop.remove(this);
      if (flows.remove(sender, this)) {
        callers.remove(calling);
      }
      Closeables.quietly(socket);
    }
  }
}
