package io.swarm4j.agent.jvm;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/**
 * A connection that a task has accepted, with support for simulating a power failure. After {@link
 * #silence} is called, the task can no longer use the connection, but the peer still sees it as
 * open. This class is thread-safe.
 */
final class ServedSocket extends Socket {
  private volatile boolean silent;

  /** A server socket whose accepted connections are instances of {@link ServedSocket}. */
  static final class Server extends ServerSocket {
    Server() throws IOException {}

    @Override
    public ServedSocket accept() throws IOException {
      ServedSocket socket = new ServedSocket();
      implAccept(socket);
      return socket;
    }
  }

  /**
   * Simulates a power failure on this connection. The task can no longer use the socket, but the
   * socket stays open, so the peer notices nothing.
   *
   * @return a handle that closes the socket, which the peer then notices
   */
  AutoCloseable silence() {
    silent = true;
    try {
      shutdownInput(); // This wakes a blocked reader without sending anything to the peer.
    } catch (IOException closedBefore) {
      // Ignores the error, because the socket is already closed and there is no reader to wake.
    }
    return () -> super.close();
  }

  private void requireConnected() throws SocketException {
    if (silent) {
      throw new SocketException("the node is halted");
    }
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        int value = in.read();
        requireConnected();
        return value;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        requireConnected();
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(int value) throws IOException {
        requireConnected();
        out.write(value);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        requireConnected();
        out.write(bytes, offset, length);
      }
    };
  }

  @Override
  public void shutdownOutput() throws IOException {
    requireConnected();
    super.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    if (!silent) {
      super.close();
    }
  }
}
