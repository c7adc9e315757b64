package io.swarm4j.network.internal.lb;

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
 * An event loop of the balancer: one thread with one selector, and the buffers and state that its
 * sessions share. Except for {@code execute} and {@code schedule}, its methods must be called on
 * the loop's own thread.
 *
 * <p>The loop does not belong to a Netty event loop group. A group reports its termination through
 * Netty's global executor, whose thread is not a daemon and would outlive the balancer.
 */
final class ProxyLoop extends SingleThreadIoEventLoop {
  /** The size of the shared read buffer. It is large because larger reads cost less per byte. */
  private static final int SCRATCH_BYTES = 256 * 1024;

  /**
   * The maximum size of one socket read while memory is scarce. This limit applies once the loop
   * has buffered {@link #BUFFERED_BYTES_THRESHOLD} bytes for slow receivers.
   */
  private static final int REDUCED_READ_BYTES = 16 * 1024;

  private static final int LARGEST_DATAGRAM = 65_535;
  private static final long BUFFERED_BYTES_THRESHOLD = 16L * 1024 * 1024;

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

  /** Whether this loop has closed a listening socket that the configuration may still contain. */
  volatile boolean hasLostListener;

  ProxyLoop(
      ThreadFactory threads, Transport transport, Counters counters, Duration connectTimeout) {
    super(null, threads, transport.handlers());
    this.transport = transport;
    this.counters = counters;
    this.connectTimeout = connectTimeout;
  }

  /** Returns the transport that creates this loop's sockets. */
  Transport transport() {
    return transport;
  }

  void relayThrough(@Nullable BackendRelays newRelays) {
    relays = newRelays;
  }

  /** Returns the fault-injection relays, or null if the balancer connects to backends directly. */
  @Nullable BackendRelays relays() {
    return relays;
  }

  Counters counters() {
    return counters;
  }

  Duration connectTimeout() {
    return connectTimeout;
  }

  /** Returns the sessions that are still connecting to a backend. */
  Set<ProxySession> connecting() {
    return connecting;
  }

  /** Returns all open sessions on this loop. */
  Set<ProxySession> sessions() {
    return sessions;
  }

  /** Returns the UDP listeners on this loop. */
  Set<UdpListener> datagramListeners() {
    return datagramListeners;
  }

  /**
   * Returns the shared buffer for reading a datagram. Its content is valid only until the caller
   * returns to the event loop.
   */
  ByteBuffer datagramBuffer() {
    ByteBuffer buffer = datagram;
    if (buffer == null) {
      buffer = ByteBuffer.allocateDirect(LARGEST_DATAGRAM);
      datagram = buffer;
    }
    return buffer;
  }

  /**
   * Stops using the backends that were removed from the configuration. A TCP session that is still
   * connecting to such a backend tries another backend. UDP flows to such a backend are closed.
   */
  void reconsider() {
    List.copyOf(connecting).forEach(ProxySession::reconsider);
    datagramListeners.forEach(UdpListener::reconsider);
  }

  /** Cuts all TCP sessions and UDP flows of a backend on this loop. */
  void cut(String backendId) {
    List.copyOf(sessions).forEach(session -> session.cut(backendId));
    datagramListeners.forEach(listener -> listener.cut(backendId));
  }

  /**
   * Closes a resource after the event loop has handled the current events.
   *
   * <p>With the JDK's selector, the resource is closed only after the next select, because only a
   * select deregisters a socket whose key was cancelled. Closing a socket that is still registered
   * would cost two more system calls, and would leave a listening port in use.
   */
  void closeLater(Closeable closeable) {
    if (isShuttingDown()) {
      Sockets.closeQuietly(closeable);
    } else {
      closing.add(closeable);
    }
  }

  /**
   * Returns the shared read buffer, cleared. Its content is valid only until the caller returns to
   * the event loop.
   */
  ByteBuf scratch() {
    ByteBuf buffer = scratch;
    if (buffer == null) {
      buffer = ByteBufAllocator.DEFAULT.directBuffer(SCRATCH_BYTES, SCRATCH_BYTES);
      scratch = buffer;
    }
    return buffer.clear();
  }

  /**
   * Returns the maximum number of bytes to read from a socket at once. Bytes that the receiver does
   * not accept must be buffered, so the limit drops while a lot is buffered. This restrains the
   * memory use when many receivers are slow.
   */
  int readLimit() {
    return kept < BUFFERED_BYTES_THRESHOLD ? SCRATCH_BYTES : REDUCED_READ_BYTES;
  }

  /**
   * Returns a buffer with the bytes that were read but not sent yet, so that the caller can send
   * them later. These bytes are in the read buffer, which all connections of this loop share. The
   * caller owns the returned buffer, and must pass it to {@link #release} afterwards.
   */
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

  /** Releases a buffer that {@link #keepScratch} returned. */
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

  /**
   * Returns whether the loop has work to do, so that its next select must not block. Besides queued
   * tasks, a shutdown in progress and sockets that wait to be closed count as work.
   */
  @Override
  protected boolean hasTasks() {
    return super.hasTasks() || isShuttingDown() || !closing.isEmpty() || !closingNow.isEmpty();
  }

  /**
   * Delays the shutdown by one full iteration of the loop. Netty closes the registered sockets only
   * in an iteration that starts after the shutdown began, so without that iteration they would stay
   * open forever.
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
    // Use an index, because closing one resource may append another to the list.
    for (int i = 0; i < closeables.size(); i++) {
      Sockets.closeQuietly(closeables.get(i));
    }
    closeables.clear();
  }
}
