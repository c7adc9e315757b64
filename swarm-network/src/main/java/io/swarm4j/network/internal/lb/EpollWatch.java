package io.swarm4j.network.internal.lb;

import io.netty.channel.IoEvent;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.io.Closeable;

/** Watches a socket with level-triggered epoll. */
final class EpollWatch extends Watch implements EpollIoHandle {
  private static final EpollIoOps IN = EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLRDHUP);
  private static final EpollIoOps IN_AND_OUT = IN.with(EpollIoOps.EPOLLOUT);
  private static final int FOR_IN = READ | ACCEPT;
  private static final int FOR_OUT = WRITE | CONNECT;

  private final FileDescriptor socket;

  EpollWatch(FileDescriptor socket, Watcher watcher) {
    super(watcher);
    this.socket = socket;
  }

  /**
   * Converts an interest set to epoll flags. epoll always reports errors, so an empty interest set
   * uses edge-triggered mode, which reports an error once instead of in every iteration.
   */
  @Override
  IoOps ops(int interest) {
    boolean in = (interest & FOR_IN) != 0;
    boolean out = (interest & FOR_OUT) != 0;
    if (in) {
      return out ? IN_AND_OUT : IN;
    }
    return out ? EpollIoOps.EPOLLOUT : EpollIoOps.EPOLLET;
  }

  /**
   * Closes the socket before cancelling the registration. Closing removes the socket from epoll,
   * which saves a system call.
   */
  @Override
  void end(ProxyLoop loop, Closeable closeable) {
    loop.closeLater(() -> {
      closeable.close();
      cancel();
    });
  }

  @Override
  public FileDescriptor fd() {
    return socket;
  }

  @Override
  public void handle(IoRegistration registration, IoEvent event) {
    EpollIoOps told = ((EpollIoEvent) event).ops();
    int ready = 0;
    if ((told.value() & ~IN_AND_OUT.value()) != 0) {
      ready = interest();
    } else {
      ready |= told.contains(EpollIoOps.EPOLLIN) ? interest() & FOR_IN : 0;
      ready |= told.contains(EpollIoOps.EPOLLOUT) ? interest() & FOR_OUT : 0;
      ready |= told.contains(EpollIoOps.EPOLLRDHUP) && (ready & READ) != 0 ? PEER_ENDED : 0;
    }
    if (ready != 0) {
      notifyWatcher(ready);
    }
  }
}
