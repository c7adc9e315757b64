package io.swarm4j.network.internal.lb;

import io.netty.channel.IoEvent;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoEvent;
import io.netty.channel.nio.NioIoHandle;
import io.netty.channel.nio.NioIoOps;
import java.io.Closeable;
import java.nio.channels.SelectableChannel;

/** Watches a socket with a JDK selector. */
final class NioWatch extends Watch implements NioIoHandle {
  private final SelectableChannel channel;

  NioWatch(SelectableChannel channel, Watcher watcher) {
    super(watcher);
    this.channel = channel;
  }

  @Override
  IoOps ops(int interest) {
    return NioIoOps.valueOf(interest);
  }

  @Override
  void end(ProxyLoop loop, Closeable socket) {
    cancel();
    loop.closeLater(socket);
  }

  @Override
  public SelectableChannel selectableChannel() {
    return channel;
  }

  @Override
  public void handle(IoRegistration registration, IoEvent event) {
    notifyWatcher(((NioIoEvent) event).ops().value());
  }
}
