package io.swarm4j.network.internal.lb;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/** A socket that can be registered with an event loop. */
interface WatchedSocket extends Closeable {

  /** Returns a new, unregistered watch that delivers this socket's events to {@code watcher}. */
  Watch watch(Watcher watcher);

  boolean isOpen();

  InetSocketAddress localAddress() throws IOException;
}
