package io.swarm4j.internal.faults;

import io.swarm4j.model.Ip;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A listening TCP port on 127.0.0.1 that passes each accepted connection to a {@link StreamRelay}.
 * Must be used only on the relay loop.
 */
final class RelayPort implements RelayLoop.Relay {
  static final InetSocketAddress ANY =
      new InetSocketAddress(Ip.v4(127, 0, 0, 1).toInetAddress(), 0);

  private static final int BACKLOG = 1024;

  /**
   * The number of dummy connections that fill the listener's accept queue, so that further
   * connection attempts get no answer. With a backlog of one, Linux queues two connections.
   */
  private static final int FILLERS = 2;

  /** How often a blocked port checks whether its destination has become reachable. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** How long a single-use port waits for its connection before it closes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final RelayLoop loop;
  private final ServerSocketChannel listener;
  private final InetSocketAddress address;
  private final Supplier<StreamRelay> relays;
  private final BooleanSupplier silent;
  private final List<SocketChannel> fillers = new ArrayList<>();
  private final Set<SocketAddress> fillerAddresses = new HashSet<>();
  private @Nullable StreamRelay only;
  private Instant expiry = Instant.MAX;

  private RelayPort(
      RelayLoop loop, int backlog, Supplier<StreamRelay> relays, BooleanSupplier silent)
      throws IOException {
    this.loop = loop;
    this.relays = relays;
    this.silent = silent;
    this.listener = ServerSocketChannel.open();
    try {
      listener.bind(ANY, backlog).configureBlocking(false);
      this.address = (InetSocketAddress) listener.getLocalAddress();
    } catch (IOException failure) {
      listener.close();
      throw failure;
    }
  }

  /** Opens a port that accepts any number of connections and creates a relay for each. */
  static RelayPort shared(RelayLoop loop, Supplier<StreamRelay> relays) throws IOException {
    return new RelayPort(loop, BACKLOG, relays, () -> false).start();
  }

  /**
   * Opens a listening port that relays any number of connections. While {@code silent} returns
   * true, connection attempts get no response, as in a real network partition. The port achieves
   * this by keeping its accept queue full, so that the operating system drops the attempts and the
   * clients retry them.
   */
  static RelayPort gate(RelayLoop loop, Supplier<StreamRelay> relays, BooleanSupplier silent)
      throws IOException {
    return new RelayPort(loop, 1, relays, silent).start();
  }

  /**
   * Opens a listening port that accepts a single connection and passes it to {@code relay}. The
   * relay has already begun to connect to its destination.
   */
  static RelayPort single(RelayLoop loop, StreamRelay relay) throws IOException {
    RelayPort port = new RelayPort(loop, 1, () -> relay, () -> false);
    port.only = relay;
    port.expiry = loop.now().plus(TIMEOUT);
    return port.start();
  }

  private RelayPort start() {
    loop.add(this);
    return this;
  }

  InetSocketAddress address() {
    return address;
  }

  @Override
  public void advance() throws IOException {
    if (silent.getAsBoolean()) {
      fill();
      loop.await(listener, 0, this);
      loop.isDue(loop.now().plus(POLL_INTERVAL));
      return;
    }
    loop.await(listener, SelectionKey.OP_ACCEPT, this);
    for (SocketChannel next = listener.accept(); next != null; next = listener.accept()) {
      if (fillerAddresses.remove(next.getRemoteAddress())) {
        next.close();
        continue;
      }
      relays.get().serve(next);
      if (only != null) {
        only = null;
        close();
        return;
      }
    }
    closeFillers();
    if (loop.isDue(expiry)) {
      close();
    }
  }

  private void fill() throws IOException {
    while (fillers.size() < FILLERS) {
      SocketChannel filler = SocketChannel.open();
      fillers.add(filler);
      filler.bind(ANY).configureBlocking(false);
      fillerAddresses.add(filler.getLocalAddress());
      filler.connect(address);
    }
  }

  private void closeFillers() {
    fillers.forEach(Closeables::quietly);
    fillers.clear();
    fillerAddresses.clear();
  }

  @Override
  public void close() {
    loop.remove(this);
    closeFillers();
    Closeables.quietly(listener);
    if (only != null) {
      only.close();
    }
  }
}
