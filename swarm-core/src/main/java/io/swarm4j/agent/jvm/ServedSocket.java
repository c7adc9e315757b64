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
 * A connection that a task serves. Once it is silenced the task can no longer use it, and its peer
 * learns nothing of that. Thread-safe.
 */
final class ServedSocket extends Socket {
  private volatile boolean silent;

  /** Accepts such connections. */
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
   * Cuts the task off.
   *
   * @return closes the connection for its peer, too
   */
  AutoCloseable silence() {
    silent = true;
    try {
      shutdownInput(); // wakes a reader, and sends nothing
    } catch (IOException closedBefore) {
      // there is no reader to wake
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
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Java 17 only, for no state of its own
  public void close() throws IOException {
    if (!silent) {
      super.close();
    }
  }
}
