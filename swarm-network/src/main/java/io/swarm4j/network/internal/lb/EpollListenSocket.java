package io.swarm4j.network.internal.lb;

import io.netty.channel.unix.NativeInetAddress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A listening TCP socket for the epoll transport. */
record EpollListenSocket(NativeSocket socket) implements ListenSocket, EpollSocket {
  /**
   * The size of the buffer for a client's address. It fits a length byte, an IPv6 address with its
   * scope id, and a port.
   */
  private static final int ADDRESS_BYTES = 26;

  @Override
  public @Nullable StreamSocket accept() throws IOException {
    byte[] from = new byte[ADDRESS_BYTES];
    int descriptor = socket.accept(from);
    if (descriptor < 0) {
      return null;
    }
    return new EpollStreamSocket(
        new NativeSocket(descriptor), NativeInetAddress.address(from, 1, from[0]));
  }
}
