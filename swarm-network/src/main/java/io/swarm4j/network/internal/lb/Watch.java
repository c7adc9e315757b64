package io.swarm4j.network.internal.lb;

import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/**
 * The registration of one socket with an event loop, including the events that the loop waits for.
 * An instance is confined to that loop.
 */
abstract class Watch implements IoHandle {
  static final int READ = SelectionKey.OP_READ;
  static final int WRITE = SelectionKey.OP_WRITE;
  static final int CONNECT = SelectionKey.OP_CONNECT;
  static final int ACCEPT = SelectionKey.OP_ACCEPT;

  /**
   * A hint that accompanies {@link #READ} if the peer has ended its stream. It cannot be requested,
   * and a transport need not report it.
   */
  static final int PEER_ENDED = 1 << 30;

  private final Watcher watcher;
  private @Nullable IoRegistration registration;
  private int interest;

  Watch(Watcher watcher) {
    this.watcher = watcher;
  }

  /**
   * Converts an interest set of {@link #READ}, {@link #WRITE} and the other constants to the
   * operations of the loop's selector.
   */
  abstract IoOps ops(int interest);

  /**
   * Registers the socket with the loop for the given events. Must be called on the loop's thread.
   *
   * @throws IOException if the loop is shutting down
   */
  void begin(ProxyLoop loop, int ops) throws IOException {
    // On the loop's own thread, the registration is complete when the call returns.
    var registered = loop.register(this);
    if (!registered.isSuccess()) {
      throw new IOException("the event loop is shutting down", registered.cause());
    }
    registration = registered.getNow();
    want(ops);
  }

  boolean hasBegun() {
    return registration != null;
  }

  /**
   * Removes the socket from the event loop and closes it. The socket is closed only when it is
   * certain that the loop's current iteration holds no more I/O events for it.
   */
  abstract void end(ProxyLoop loop, Closeable socket);

  int interest() {
    return interest;
  }

  void want(int ops) {
    setInterest(interest | ops);
  }

  void ignore(int ops) {
    setInterest(interest & ~ops);
  }

  private void setInterest(int ops) {
    if (registration != null && ops != interest) {
      interest = ops;
      registration.submit(ops(ops));
    }
  }

  /** Cancels the registration without closing the socket. */
  final void cancel() {
    if (registration != null) {
      registration.cancel();
    }
  }

  final void notifyWatcher(int ops) {
    watcher.ready(ops);
  }

  /**
   * Notifies the watcher that the socket is no longer watched. Netty calls this method when the
   * loop shuts down, and for a late event of a socket that is already closed.
   */
  @Override
  public void close() {
    watcher.loopEnds();
  }
}
