package io.swarm4j.network.internal.lb;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SelectableChannel;

/** The operations that all sockets backed by JDK channels share. */
interface NioSocket extends WatchedSocket {

  /** Returns the underlying channel, which must also be a {@code NetworkChannel}. */
  SelectableChannel channel();

  @Override
  default Watch watch(Watcher watcher) {
    return new NioWatch(channel(), watcher);
  }

  @Override
  default boolean isOpen() {
    return channel().isOpen();
  }

  @Override
  default InetSocketAddress localAddress() throws IOException {
    return (InetSocketAddress) ((NetworkChannel) channel()).getLocalAddress();
  }

  @Override
  default void close() throws IOException {
    channel().close();
  }
}
