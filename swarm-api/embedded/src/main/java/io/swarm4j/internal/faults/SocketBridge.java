package io.swarm4j.internal.faults;

import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Offers an open connection at a port of 127.0.0.1 to one caller, so that a {@link StreamRelay} can
 * dial it. Two threads copy the data, and pass on the end of each direction and a reset.
 */
final class SocketBridge implements AutoCloseable {
  private final Socket far;
  private final ThreadFactory threads;
  private final ServerSocket listener = new ServerSocket();
  private final AtomicInteger openDirections = new AtomicInteger(2);

  /** Takes over the connection, and begins to listen. */
  SocketBridge(Socket far, ThreadFactory threads) throws IOException {
    this.far = far;
    this.threads = threads;
    listener.bind(RelayPort.ANY, 1);
    threads.newThread(this::serve).start();
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  private void serve() {
    try (listener) {
      Socket near = listener.accept();
      near.setTcpNoDelay(true);
      threads.newThread(() -> copy(far, near, near)).start();
      listener.close();
      copy(near, far, near);
    } catch (IOException _) {
      Closeables.quietly(far);
    }
  }

  private void copy(Socket from, Socket to, Socket near) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
      if (openDirections.decrementAndGet() > 0) {
        return;
      }
    } catch (IOException _) {
      reset(near);
    }
    Closeables.quietly(near);
    Closeables.quietly(far);
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
    } catch (SocketException _) {
      // The other direction has already closed the socket.
    }
  }

  /** Stops listening. A connection that was accepted ends with either of its sides. */
  @Override
  public void close() throws IOException {
    listener.close();
  }
}
