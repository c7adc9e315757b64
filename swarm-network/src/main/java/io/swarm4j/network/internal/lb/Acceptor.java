package io.swarm4j.network.internal.lb;

import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of a {@link Listener} on one of the balancer's event loops. */
final class Acceptor implements Watcher {
  /**
   * The maximum number of connections to accept per event, after which the loop serves its open
   * connections.
   */
  private static final int ACCEPTS_PER_TURN = 64;

  private static final int PAUSE_MILLIS = 100;
  private static final Logger log = LoggerFactory.getLogger(Acceptor.class);

  private final ProxyLoop loop;
  private final Listener listener;
  private final Watch watch;

  Acceptor(ProxyLoop loop, Listener listener) {
    this.loop = loop;
    this.listener = listener;
    this.watch = listener.socket().watch(this);
  }

  CompletableFuture<Void> start() {
    return CompletableFuture.runAsync(this::register, loop);
  }

  private void register() {
    try {
      watch.begin(loop, Watch.ACCEPT);
    } catch (IOException e) {
      throw new UnavailableException(
          "cannot accept connections because the balancer is shutting down", e);
    }
  }

  /**
   * Stops accepting connections. The future completes once the selector has released the socket.
   */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    loop.execute(() -> {
      watch.cancel();
      loop.closeLater(() -> stopped.complete(null));
    });
    return stopped;
  }

  @Override
  public void ready(int ops) {
    try {
      for (int i = 0; i < ACCEPTS_PER_TURN; i++) {
        StreamSocket client = listener.socket().accept();
        if (client == null) {
          return;
        }
        ProxySession.start(loop, listener, client);
      }
    } catch (IOException | OutOfMemoryError e) {
      pause(e);
    }
  }

  /**
   * Stops accepting for a short time after a failure, typically because no file descriptor is left.
   * New connections stay queued in the kernel in the meantime.
   */
  private void pause(Throwable cause) {
    log.warn(
        "Cannot accept connections on {}, trying again in {} ms: {}",
        listener.describe().actual(),
        PAUSE_MILLIS,
        cause.toString());
    watch.ignore(Watch.ACCEPT);
    Future<?> _ =
        loop.schedule(() -> watch.want(Watch.ACCEPT), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void loopEnds() {
    loop.hasLostListener = true;
    Sockets.closeQuietly(listener.socket());
  }
}
