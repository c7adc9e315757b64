package io.swarm4j.network.lb;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.SingleThreadIoEventLoop;
import io.swarm4j.network.internal.BackendRelays;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * One thread with one selector, and what the sessions on it share. Everything beyond {@code
 * execute} and {@code schedule} is for the loop's own thread only.
 *
 * <p>It stands alone, not in a Netty event loop group: a group reports its end through Netty's
 * global executor, whose thread is not a daemon and outlives the balancer.
 */
final class ProxyLoop extends SingleThreadIoEventLoop {
  /** Size of the shared buffer: large, since each byte costs less the more of them go at once. */
  private static final int SCRATCH_BYTES = 256 * 1024;

  /** What a socket may give at once while a lot is kept for others. */
  private static final int SCARCE_BYTES = 16 * 1024;

  private static final int LARGEST_DATAGRAM = 65_535;
  private static final long A_LOT_KEPT = 16L * 1024 * 1024;

  private final Transport transport;
  private final Counters counters;
  private final Duration connectTimeout;
  private final Set<ProxySession> connecting = new LinkedHashSet<>();
  private final Set<ProxySession> sessions = new LinkedHashSet<>();
  private final Set<UdpListener> datagramListeners = new LinkedHashSet<>();
  private @Nullable ByteBuffer datagram;
  private List<Closeable> closing = new ArrayList<>();
  private List<Closeable> closingNow = new ArrayList<>();
  private @Nullable ByteBuf scratch;
  private volatile @Nullable BackendRelays relays;
  private long kept;
  private boolean ending;

  ProxyLoop(
      ThreadFactory threads, Transport transport, Counters counters, Duration connectTimeout) {
    super(null, threads, transport.handlers());
    this.transport = transport;
    this.counters = counters;
    this.connectTimeout = connectTimeout;
  }

  /** Where its sockets come from. */
  Transport transport() {
    return transport;
  }

  void relayThrough(@Nullable BackendRelays newRelays) {
    relays = newRelays;
  }

  /** The relays of injected faults; null if backends are called directly. */
  @Nullable BackendRelays relays() {
    return relays;
  }

  Counters counters() {
    return counters;
  }

  Duration connectTimeout() {
    return connectTimeout;
  }

  /** The sessions whose connection to a backend is under way. */
  Set<ProxySession> connecting() {
    return connecting;
  }

  /** All sessions. */
  Set<ProxySession> sessions() {
    return sessions;
  }

  /** The sockets for datagrams. */
  Set<UdpListener> datagramListeners() {
    return datagramListeners;
  }

  /** Where to read a datagram into, valid until the caller returns to the loop. */
  ByteBuffer datagramBuffer() {
    ByteBuffer buffer = datagram;
    if (buffer == null) {
      buffer = ByteBuffer.allocateDirect(LARGEST_DATAGRAM);
      datagram = buffer;
    }
    return buffer;
  }

  /** Makes those that still connect look again whether their backend is offered, and flows. */
  void reconsider() {
    List.copyOf(connecting).forEach(ProxySession::reconsider);
    datagramListeners.forEach(UdpListener::reconsider);
  }

  /** Ends all that a backend serves, by a reset. */
  void cut(String backendId) {
    List.copyOf(sessions).forEach(session -> session.cut(backendId));
    datagramListeners.forEach(listener -> listener.cut(backendId));
  }

  /**
   * Closes something once this turn's events are handled and, where the selector holds on to the
   * sockets whose keys were cancelled, after the next wait: closing them before costs two more
   * system calls each, and leaves a listening port taken.
   */
  void closeLater(Closeable closeable) {
    if (isShuttingDown()) {
      Sockets.closeQuietly(closeable);
    } else {
      closing.add(closeable);
    }
  }

  /** An empty buffer to read into, valid until the caller returns to the loop. */
  ByteBuf scratch() {
    ByteBuf buffer = scratch;
    if (buffer == null) {
      buffer = ByteBufAllocator.DEFAULT.directBuffer(SCRATCH_BYTES, SCRATCH_BYTES);
      scratch = buffer;
    }
    return buffer.clear();
  }

  /**
   * How much a socket may give at once. What its peer does not take has to be kept; this bounds the
   * sum, however many peers are slow.
   */
  int readLimit() {
    return kept < A_LOT_KEPT ? SCRATCH_BYTES : SCARCE_BYTES;
  }

  /** Takes what is left in the scratch buffer out of it; to be given back by {@link #release}. */
  ByteBuf keepScratch() {
    ByteBuf rest = Objects.requireNonNull(scratch);
    int length = rest.readableBytes();
    if (length > SCRATCH_BYTES / 2) {
      scratch = null;
    } else {
      rest = ByteBufAllocator.DEFAULT.directBuffer(length, length).writeBytes(rest);
    }
    kept += rest.capacity();
    return rest;
  }

  /** Ends the keeping of a buffer. */
  void release(ByteBuf rest) {
    kept -= rest.capacity();
    rest.release();
  }

  @Override
  protected int runIo() {
    List<Closeable> due = closing;
    if (transport.closesAfterWait()) {
      closing = closingNow;
      closingNow = due;
    }
    int handled = super.runIo();
    closeAll(due);
    return handled;
  }

  /** Whether the next select must not block. */
  @Override
  protected boolean hasTasks() {
    return super.hasTasks() || isShuttingDown() || !closing.isEmpty() || !closingNow.isEmpty();
  }

  /**
   * Not before a whole turn: Netty closes what is watched in a turn that begins after the shutdown
   * did, and would leave it open for ever if there were none.
   */
  @Override
  protected boolean confirmShutdown() {
    if (isShuttingDown() && !ending) {
      ending = true;
      return false;
    }
    return super.confirmShutdown();
  }

  @Override
  protected void run() {
    try {
      super.run();
    } finally {
      closeAll(closing);
      if (scratch != null) {
        scratch.release();
        scratch = null;
      }
    }
  }

  private static void closeAll(List<Closeable> closeables) {
    // One may lead to the closing of another, which is then the last of them.
    for (int i = 0; i < closeables.size(); i++) {
      Sockets.closeQuietly(closeables.get(i));
    }
    closeables.clear();
  }
}
