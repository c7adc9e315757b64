package io.swarm4j.network.internal.lb;

import io.swarm4j.network.internal.BackendRelays;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The datagrams between one UDP client and the backend that was chosen for it. An instance is
 * confined to the loop of its listener.
 */
final class UdpFlow implements Watcher {
  private static final int DATAGRAMS_PER_TURN = 64;

  private final ProxyLoop loop;
  private final UdpListener listener;
  private final InetSocketAddress client;
  private final FrontendState frontend;
  private final Target target;
  private final PacketSocket socket;
  private final Watch watch;
  private long lastActive;

  private UdpFlow(
      ProxyLoop loop,
      UdpListener listener,
      InetSocketAddress client,
      FrontendState frontend,
      Target target,
      PacketSocket socket) {
    this.loop = loop;
    this.listener = listener;
    this.client = client;
    this.frontend = frontend;
    this.target = target;
    this.socket = socket;
    this.watch = socket.watch(this);
    this.lastActive = loop.ticker().nanoTime();
  }

  static UdpFlow open(
      ProxyLoop loop,
      UdpListener listener,
      InetSocketAddress client,
      FrontendState frontend,
      Target target)
      throws IOException {
    Backend backend = target.backend();
    BackendRelays relays = loop.relays();
    InetSocketAddress address =
        relays == null
            ? backend.address()
            : relays.datagrams(
                new BackendRelays.Choice(
                    client, listener.describe().actual(), backend.id(), backend.address()));
    PacketSocket socket = loop.transport().connectPacket(address);
    UdpFlow flow = new UdpFlow(loop, listener, client, frontend, target, socket);
    try {
      flow.watch.begin(loop, Watch.READ);
      return flow;
    } catch (IOException e) {
      Sockets.closeQuietly(socket);
      throw e;
    }
  }

  InetSocketAddress client() {
    return client;
  }

  /** Returns the frontend that opened this flow. The listener may serve another frontend by now. */
  FrontendState frontend() {
    return frontend;
  }

  Target target() {
    return target;
  }

  long lastActive() {
    return lastActive;
  }

  void send(ByteBuffer datagram) throws IOException {
    lastActive = loop.ticker().nanoTime();
    // A datagram that does not fit into the send buffer is dropped, which UDP allows.
    socket.send(datagram);
  }

  @Override
  public void ready(int ops) {
    ByteBuffer buffer = loop.datagramBuffer();
    try {
      for (int i = 0; i < DATAGRAMS_PER_TURN; i++) {
        buffer.clear();
        // An empty datagram is valid, so only a null sender means that nothing was received.
        if (socket.receive(buffer) == null) {
          return;
        }
        lastActive = loop.ticker().nanoTime();
        listener.reply(this, buffer.flip());
      }
    } catch (IOException nobodyListens) {
      listener.end(this);
    }
  }

  /** Stops watching the flow's socket and closes it. */
  void close() {
    watch.end(loop, socket);
  }

  @Override
  public void loopEnds() {
    close();
  }
}
