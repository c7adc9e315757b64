package io.swarm4j.network.internal.lb;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.swarm4j.network.internal.BackendRelays;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one client's TCP connection to a backend, from accept to close. A session owns both
 * sockets, their unsent bytes and its timers, and is confined to the loop that accepted the
 * connection.
 *
 * <p>The client's data is not read until a backend has accepted the connection, so a failed attempt
 * only costs time. The session then tries the next backend, and tries each backend at most once. An
 * end of stream is forwarded separately in each direction, and a failure on one side is forwarded
 * as a reset.
 *
 * <p>While one side does not accept data, the session stops reading from the other side. This slows
 * down the sender, but limits the memory to one buffer per direction.
 */
final class ProxySession {
  private static final Logger log = LoggerFactory.getLogger(ProxySession.class);

  /**
   * The maximum number of reads from the backend's socket when the session is closed by force. The
   * session first forwards to the client what the backend has already sent. This many reads are
   * enough to empty the socket's receive buffer.
   */
  private static final int MAX_LAST_READS = 32;

  private final ProxyLoop loop;
  private final Listener listener;
  private final FrontendState frontend;
  private final ProxySocket client;
  private List<Backend> tried = List.of();
  private @Nullable Target target;
  private @Nullable ProxySocket backend;
  private @Nullable Future<?> connectTimeout;
  private @Nullable Future<?> idleTimer;
  private @Nullable Future<?> cutLimit;
  private @Nullable ByteBuf early;
  private @Nullable ProxiedAddresses proxiedAddresses;
  private boolean awaitsHeader;
  private long idleNanos;
  private long lastActive;
  private boolean closed;

  private ProxySession(
      ProxyLoop loop, Listener listener, FrontendState frontend, StreamSocket client) {
    this.loop = loop;
    this.listener = listener;
    this.frontend = frontend;
    this.client = new ProxySocket(this, client);
  }

  /** Starts a session for a connection that was just accepted. */
  static void start(ProxyLoop loop, Listener listener, StreamSocket client) {
    FrontendState frontend = listener.frontend();
    frontend.opened();
    loop.counters().accepted.increment();
    ProxySession session = new ProxySession(loop, listener, frontend, client);
    loop.sessions().add(session);
    try {
      session.begin();
    } catch (OutOfMemoryError e) {
      session.abort();
      throw e;
    }
  }

  private void begin() {
    FrontendOptions options = frontend.options();
    idleNanos = options.idleTimeout().toNanos();
    if (frontend.exceedsConnectionLimit()) {
      refuse();
    } else if (options.proxyProtocolIn()) {
      awaitHeader();
    } else {
      connect();
    }
  }

  private void refuse() {
    loop.counters().refused.increment();
    frontend.refused.increment();
    abort();
  }

  private void awaitHeader() {
    awaitsHeader = true;
    connectTimeout =
        loop.schedule(this::abort, loop.connectTimeout().toMillis(), TimeUnit.MILLISECONDS);
    try {
      client.register(loop, Watch.READ);
    } catch (IOException _) {
      abort();
    }
  }

  /**
   * Reads the client's PROXY protocol header, and connects to a backend once the header is
   * complete. Any bytes after the header are kept for the backend.
   */
  private void readHeader() throws IOException {
    ByteBuf scratch = loop.scratch();
    ByteBuf before = early;
    if (before != null) {
      scratch.writeBytes(before);
      before.release();
      early = null;
    }
    if (client.read(scratch, ProxiedAddresses.MAX_LENGTH) < 0) {
      abort();
      return;
    }
    try {
      proxiedAddresses = ProxiedAddresses.read(scratch);
    } catch (ProxiedAddresses.MalformedException e) {
      log.debug(
          "A client of frontend {} did not send a valid PROXY protocol header: {}",
          frontend.id(),
          e.getMessage());
      refuse();
      return;
    }
    if (scratch.isReadable()) {
      early = Unpooled.buffer(scratch.readableBytes()).writeBytes(scratch);
    }
    if (proxiedAddresses != null) {
      awaitsHeader = false;
      client.ignore(Watch.READ);
      stopDialling();
      connect();
    }
  }

  /**
   * Returns the client's address from its PROXY protocol header, or the socket's remote address if
   * the header gave none.
   */
  private InetSocketAddress clientAddress() throws IOException {
    InetSocketAddress from = proxiedAddresses == null ? null : proxiedAddresses.from();
    return from != null ? from : client.socket().remoteAddress();
  }

  private InetSocketAddress clientTarget() throws IOException {
    InetSocketAddress at = proxiedAddresses == null ? null : proxiedAddresses.at();
    return at != null ? at : client.socket().localAddress();
  }

  private long clientHash() {
    try {
      return Mix.of(clientAddress().getAddress());
    } catch (IOException _) {
      // Returns an arbitrary hash, because the address of a client that has already disconnected is
      // unavailable. The session detects the disconnect in its next step.
      return 0;
    }
  }

  private void connect() {
    while (!closed) {
      // Fetches the listener's current backends for each connection attempt, because the
      // configuration may have changed since the previous attempt.
      FrontendState now = listener.frontend();
      Target next = now.next(tried, clientHash(), loop.ticker().nanoTime());
      if (next == null) {
        refuse();
        return;
      }
      target = next;
      next.state().opened();
      boolean connected;
      try {
        connected = dial(addressOf(next.backend()));
      } catch (IOException | RuntimeException e) {
        giveUp(next, e);
        continue;
      }
      if (connected) {
        establish(now.proxyProtocol());
      }
      return;
    }
  }

  private InetSocketAddress addressOf(Backend chosen) throws IOException {
    BackendRelays relays = loop.relays();
    StreamSocket from = client.socket();
    return relays == null
        ? chosen.address()
        : relays.connect(
            new BackendRelays.Choice(
                from.remoteAddress(), from.localAddress(), chosen.id(), chosen.address()));
  }

  /** Starts connecting to a backend, and returns true if the connection is already established. */
  private boolean dial(InetSocketAddress address) throws IOException {
    ProxySocket endpoint = new ProxySocket(this, loop.transport().open(address));
    backend = endpoint;
    if (endpoint.socket().connect(address)) {
      endpoint.register(loop, Watch.READ);
      return true;
    }
    endpoint.register(loop, Watch.CONNECT);
    loop.connecting().add(this);
    connectTimeout =
        loop.schedule(
            () ->
                retry(
                    new IOException("the backend did not answer within " + loop.connectTimeout())),
            loop.connectTimeout().toMillis(),
            TimeUnit.MILLISECONDS);
    return false;
  }

  private void finishDialling(ProxySocket endpoint) {
    try {
      if (!endpoint.socket().finishConnect()) {
        return;
      }
    } catch (IOException e) {
      retry(e);
      return;
    }
    endpoint.ignore(Watch.CONNECT);
    endpoint.want(Watch.READ);
    stopDialling();
    establish(listener.frontend().proxyProtocol());
  }

  private void stopDialling() {
    loop.connecting().remove(this);
    if (connectTimeout != null) {
      connectTimeout.cancel(false);
      connectTimeout = null;
    }
  }

  /** Abandons the pending connection attempt, and tries the next backend. */
  private void retry(Exception cause) {
    Target current = target;
    if (current != null) {
      giveUp(current, cause);
      connect();
    }
  }

  private void giveUp(Target failed, Exception cause) {
    log.debug("Backend {} did not accept a connection: {}", failed.backend(), cause.toString());
    stopDialling();
    loop.counters().connectFailures.increment();
    frontend.connectFailures.increment();
    leaveBackend(true);
    if (tried.isEmpty()) {
      tried = new ArrayList<>();
    }
    tried.add(failed.backend());
  }

  /**
   * Tries another backend if the backend of the pending connection attempt has been removed from
   * the configuration.
   */
  void reconsider() {
    if (target != null && !listener.frontend().offers(target.backend())) {
      retry(new IOException("the backend was removed from the configuration"));
    }
  }

  private void establish(ProxyProtocol proxyProtocol) {
    ProxySocket endpoint = backend;
    Target current = target;
    if (endpoint == null || current == null) {
      return;
    }
    current.state().accepted();
    try {
      if (!current.backend().sameNode()) {
        endpoint.keepAlive();
      }
      ByteBuf header = loop.scratch();
      if (proxyProtocol != ProxyProtocol.NONE) {
        ProxyHeader.write(proxyProtocol, clientAddress(), clientTarget(), header);
      }
      ByteBuf first = early;
      if (first != null) {
        early = null;
        frontend.fromClients.add(first.readableBytes());
        header.writeBytes(first);
        first.release();
      }
      send(header, endpoint);
      if (proxiedAddresses == null) {
        client.register(loop, endpoint.hasUnsent() ? 0 : Watch.READ);
      } else if (!endpoint.hasUnsent()) {
        client.want(Watch.READ);
      }
      watchIdleness();
    } catch (IOException | RuntimeException e) {
      log.debug("A connection through {} broke before it was served", frontend.id(), e);
      abort();
    }
  }

  private void watchIdleness() {
    if (idleNanos > 0) {
      lastActive = loop.ticker().nanoTime();
      idleTimer = loop.schedule(this::checkIdleness, idleNanos, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Resets the session if it has been idle for too long, and otherwise schedules the next check.
   * Both sides get the reset, so that neither keeps using a connection that the other has dropped.
   */
  private void checkIdleness() {
    long left = idleNanos - (loop.ticker().nanoTime() - lastActive);
    if (left > 0) {
      idleTimer = loop.schedule(this::checkIdleness, left, TimeUnit.NANOSECONDS);
    } else {
      frontend.idle.increment();
      abort();
    }
  }

  /**
   * Disconnects this session from the given backend, if the session uses that backend. A session
   * that is still connecting tries another backend. An established session is closed.
   *
   * <p>Data that the backend has already sent is forwarded first, because it may be a final
   * response. The client then sees a normal end of stream if the backend sent one, and a reset
   * otherwise.
   */
  void cut(String backendId) {
    if (target != null && target.backend().id().equals(backendId)) {
      if (loop.connecting().contains(this)) {
        retry(new IOException("the backend's connections are being closed"));
      } else if (cutLimit == null) {
        cutLimit =
            loop.schedule(this::abort, loop.connectTimeout().toMillis(), TimeUnit.MILLISECONDS);
        forwardRemainingData();
      }
    }
  }

  /**
   * Forwards the backend's remaining data to the client, and then closes the session. If the client
   * does not accept all data at once, this method is called again later. The timer {@code cutLimit}
   * aborts the session if that takes too long.
   */
  private void forwardRemainingData() {
    ProxySocket from = backend;
    if (from == null) {
      abort();
      return;
    }
    try {
      for (int i = 0; i < MAX_LAST_READS && !closed && !client.hasUnsent(); i++) {
        if (!relay(from, client, false)) {
          break;
        }
      }
      if (!client.hasUnsent()) {
        close(!from.inputEnded());
      }
    } catch (IOException e) {
      log.trace("A connection through {} failed while it was being closed", frontend.id(), e);
      abort();
    }
  }

  /**
   * Handles a readiness event of one of the two sockets. This method must not throw, because an
   * exception would stall the event loop and an error would terminate it.
   */
  void ready(ProxySocket endpoint, int ops) {
    try {
      if (idleNanos > 0) {
        lastActive = loop.ticker().nanoTime();
      }
      if (awaitsHeader) {
        readHeader();
      } else if ((ops & Watch.CONNECT) != 0) {
        finishDialling(endpoint);
      } else if (backend != null) {
        transfer(endpoint, endpoint == client ? backend : client, ops);
      }
    } catch (IOException e) {
      log.trace("A connection through {} broke", frontend.id(), e);
      abort();
    } catch (RuntimeException | OutOfMemoryError e) {
      log.warn(
          "A connection through frontend {} was reset because of an unexpected error",
          frontend.id(),
          e);
      abort();
    }
  }

  private void transfer(ProxySocket endpoint, ProxySocket other, int ops) throws IOException {
    if ((ops & Watch.WRITE) != 0) {
      resume(endpoint, other);
    }
    if ((ops & Watch.READ) != 0 && !closed) {
      boolean ended = (ops & Watch.PEER_ENDED) != 0;
      if (relay(endpoint, other, ended) && ended) {
        relayEnd(endpoint, other);
      }
    }
    if (cutLimit != null && !closed) {
      forwardRemainingData();
    }
  }

  /**
   * Reads once from one socket and forwards the data to the other. A single read per event keeps a
   * bulk transfer from delaying the other sessions.
   *
   * @param cork whether to hold back the last packet, so that {@link #relayEnd} can add the end of
   *     the stream to it
   * @return whether any bytes were read
   */
  private boolean relay(ProxySocket from, ProxySocket to, boolean cork) throws IOException {
    // Ignores the read event if the input has ended or the destination still has unsent data. The
    // session has already stopped watching for reads in these cases, but the selector may still
    // deliver an event that it collected earlier in this iteration.
    if (from.inputEnded() || to.hasUnsent()) {
      from.ignore(Watch.READ);
      return false;
    }
    ByteBuf scratch = loop.scratch();
    int length = from.read(scratch, loop.readLimit());
    if (length < 0) {
      from.endInput();
      endOutput(to, from);
      return false;
    }
    (from == client ? frontend.fromClients : frontend.toClients).add(length);
    if (cork && length > 0) {
      to.socket().cork(true);
    }
    send(scratch, to);
    if (to.hasUnsent()) {
      from.ignore(Watch.READ);
    }
    return length > 0;
  }

  /**
   * Forwards the end of a stream in the same packet as its last bytes, which saves a packet for
   * each short connection. Sends the held-back packet immediately if more data precedes the end.
   */
  private void relayEnd(ProxySocket from, ProxySocket to) throws IOException {
    relay(from, to, false);
    if (!to.outputEnded()) {
      to.socket().cork(false);
    }
  }

  /**
   * Writes the shared read buffer to a socket, and buffers the bytes that the socket does not
   * accept.
   */
  private void send(ByteBuf scratch, ProxySocket to) throws IOException {
    if (scratch.isReadable()) {
      to.write(scratch);
      if (scratch.isReadable()) {
        to.keep(loop.keepScratch());
        to.want(Watch.WRITE);
      }
    }
  }

  private void resume(ProxySocket to, ProxySocket from) throws IOException {
    if (to.flush(loop)) {
      to.ignore(Watch.WRITE);
      from.want(Watch.READ);
    }
  }

  private void endOutput(ProxySocket to, ProxySocket from) throws IOException {
    to.endOutput();
    if (from.outputEnded()) {
      close(false);
    } else {
      // Stops watching the socket for reads. This costs a system call, so it is not done above,
      // where the socket is closed anyway.
      from.ignore(Watch.READ);
      to.shutdownOutput();
    }
  }

  /** Closes both connections without a reset, even if there is more data to relay. */
  void end() {
    close(false);
  }

  private void abort() {
    close(true);
  }

  private void close(boolean reset) {
    if (closed) {
      return;
    }
    closed = true;
    loop.sessions().remove(this);
    stopDialling();
    if (idleTimer != null) {
      idleTimer.cancel(false);
    }
    if (cutLimit != null) {
      cutLimit.cancel(false);
    }
    if (early != null) {
      early.release();
      early = null;
    }
    leaveBackend(reset);
    frontend.closed();
    client.close(loop, reset);
  }

  private void leaveBackend(boolean reset) {
    if (backend != null) {
      backend.close(loop, reset);
      backend = null;
    }
    if (target != null) {
      target.state().closed();
      target = null;
    }
  }
}
