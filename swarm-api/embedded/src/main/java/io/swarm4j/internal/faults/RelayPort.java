package io.swarm4j.internal.faults;

import io.swarm4j.internal.Closeables;
import io.swarm4j.model.Ip;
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

/** A TCP port of 127.0.0.1 whose connections are relayed. Relay loop only. */
final class RelayPort implements RelayLoop.Relay {
  static final InetSocketAddress ANY =
      new InetSocketAddress(Ip.v4(127, 0, 0, 1).toInetAddress(), 0);

  private static final int BACKLOG = 1024;

  /** Connections that fill a backlog of one, which Linux takes to mean two. */
  private static final int FILLERS = 2;

  /** How often a silent port looks whether its destination has a task that can be reached. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** How long a port for one connection waits for it. */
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

  /** A port for any number of connections. */
  static RelayPort shared(RelayLoop loop, Supplier<StreamRelay> relays) throws IOException {
    return new RelayPort(loop, BACKLOG, relays, () -> false).start();
  }

  /**
   * The same, but while {@code silent} holds its backlog is full. The system then drops attempts to
   * connect, and repeats them, as it does during a real partition.
   */
  static RelayPort gate(RelayLoop loop, Supplier<StreamRelay> relays, BooleanSupplier silent)
      throws IOException {
    return new RelayPort(loop, 1, relays, silent).start();
  }

  /** A port for the one connection of a relay that has already called its destination. */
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
