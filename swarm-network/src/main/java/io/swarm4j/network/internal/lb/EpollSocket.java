package io.swarm4j.network.internal.lb;

import java.io.IOException;
import java.net.InetSocketAddress;

/** The operations that all sockets of the epoll transport share. */
interface EpollSocket extends WatchedSocket {

  NativeSocket socket();

  @Override
  default Watch watch(Watcher watcher) {
    return new EpollWatch(socket(), watcher);
  }

  @Override
  default boolean isOpen() {
    return socket().isOpen();
  }

  @Override
  default InetSocketAddress localAddress() {
    return socket().localAddress();
  }

  @Override
  default void close() throws IOException {
    socket().close();
  }
}
