package io.swarm4j.network.internal.lb;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A listening TCP socket that all event loops share, together with the frontend that it currently
 * serves.
 *
 * <p>The loops share one socket instead of each binding its own with SO_REUSEPORT. That option
 * would let a second process of the same user take half of the connections, instead of failing
 * because the port is in use.
 */
final class Listener implements BoundSocket {
  private final ListenSocket socket;
  private final List<Acceptor> acceptors;
  private volatile FrontendState frontend;
  private volatile Listening description;

  private Listener(
      InetSocketAddress requested,
      ListenSocket socket,
      FrontendState frontend,
      List<ProxyLoop> loops)
      throws IOException {
    this.socket = socket;
    this.description = new Listening(frontend.id(), requested, socket.localAddress());
    this.frontend = frontend;
    this.acceptors = loops.stream().map(loop -> new Acceptor(loop, this)).toList();
  }

  /**
   * Binds a listening socket to the address. Connections queue in the kernel until {@link #start}
   * is called.
   *
   * @throws IOException if the address cannot be bound
   */
  static Listener open(InetSocketAddress address, FrontendState frontend, List<ProxyLoop> loops)
      throws IOException {
    return new Listener(address, loops.getFirst().transport().listen(address), frontend, loops);
  }

  @Override
  public CompletableFuture<Void> start() {
    return CompletableFuture.allOf(
        acceptors.stream().map(Acceptor::start).toArray(CompletableFuture[]::new));
  }

  @Override
  public CompletableFuture<Void> stop() {
    return CompletableFuture.allOf(
            acceptors.stream().map(Acceptor::stop).toArray(CompletableFuture[]::new))
        .thenRun(() -> Sockets.closeQuietly(socket));
  }

  ListenSocket socket() {
    return socket;
  }

  @Override
  public FrontendState frontend() {
    return frontend;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void serve(FrontendState frontend) {
    this.frontend = frontend;
    Listening former = description;
    description = new Listening(frontend.id(), former.requested(), former.actual());
  }

  @Override
  public Listening describe() {
    return description;
  }
}
