package io.swarm4j.docker.internal.client;

import com.github.dockerjava.transport.NamedPipeSocket;
import io.swarm4j.docker.EngineAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A plain socket connection to the engine whose sending side can be closed separately. docker-java
 * lacks this half-close, which commands need in order to see the end of their input. Reading and
 * writing may happen concurrently, and closing the connection ends both.
 */
interface RawConnection extends AutoCloseable {

  InputStream in();

  OutputStream out();

  /** Closes the sending side of the connection, while the receiving side stays open. */
  void endOutput() throws IOException;

  @Override
  void close() throws IOException;

  /** Opens a Unix socket, TCP or TLS connection to the engine, depending on its address. */
  static RawConnection open(EngineAddress address) throws IOException {
    if (Transports.isLocal(address)) {
      SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
      try {
        channel.connect(UnixDomainSocketAddress.of(Path.of(address.uri().getPath())));
        return new OverChannel(channel);
      } catch (IOException failure) {
        channel.close();
        throw failure;
      }
    }
    if (Transports.isPipe(address)) {
      Socket pipe = new NamedPipeSocket(address.uri().getPath());
      pipe.connect(null);
      return new OverSocket(pipe);
    }
    // The socket is based on a channel, so that an interrupt ends a blocked read.
    return new OverSocket(connect(SocketChannel.open().socket(), address));
  }

  /**
   * Connects a socket, and adds TLS if the address asks for it. The socket is closed after a
   * failure.
   */
  static Socket connect(Socket socket, EngineAddress address) throws IOException {
    int limit = (int) EngineConnection.CONNECT_LIMIT.toMillis();
    try {
      SSLContext tls = address.tls();
      socket.setTcpNoDelay(true);
      socket.connect(
          new InetSocketAddress(address.uri().getHost(), address.uri().getPort()), limit);
      if (tls != null) {
        SSLSocket secure =
            (SSLSocket)
                tls.getSocketFactory()
                    .createSocket(socket, address.uri().getHost(), address.uri().getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.setSoTimeout(limit);
        secure.startHandshake();
        secure.setSoTimeout(0);
        return secure;
      }
      return socket;
    } catch (IOException | RuntimeException failure) {
      socket.close();
      throw failure;
    }
  }

  /** A connection over a TCP or TLS socket. */
  record OverSocket(Socket socket) implements RawConnection {
    @Override
    public InputStream in() {
      try {
        return socket.getInputStream();
      } catch (IOException closed) {
        return InputStream.nullInputStream();
      }
    }

    @Override
    public OutputStream out() {
      try {
        return socket.getOutputStream();
      } catch (IOException closed) {
        return OutputStream.nullOutputStream();
      }
    }

    @Override
    public void endOutput() throws IOException {
      socket.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  /**
   * A connection over a Unix domain socket. It has its own stream classes, because with the JDK's
   * channel streams a blocked read also blocks writes.
   */
  record OverChannel(SocketChannel channel) implements RawConnection {
    @Override
    public InputStream in() {
      return new InputStream() {
        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          return length == 0 ? 0 : channel.read(ByteBuffer.wrap(bytes, offset, length));
        }
      };
    }

    @Override
    public OutputStream out() {
      return new OutputStream() {
        @Override
        public void write(int value) throws IOException {
          write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          ByteBuffer left = ByteBuffer.wrap(bytes, offset, length);
          while (left.hasRemaining()) {
            channel.write(left);
          }
        }
      };
    }

    @Override
    public void endOutput() throws IOException {
      channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
