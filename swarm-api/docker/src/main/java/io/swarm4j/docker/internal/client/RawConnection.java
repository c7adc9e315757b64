package io.swarm4j.docker.internal.client;

import com.github.dockerjava.transport.NamedPipeSocket;
import io.swarm4j.docker.EngineAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * An open Unix socket, named pipe, TCP or TLS connection to the engine. Reading and writing may
 * happen concurrently, and an interrupt closes the connection.
 *
 * @param sendingSide closes only the sending side, so that a command sees the end of its input
 */
record RawConnection(InputStream in, OutputStream out, Closeable sendingSide) {
  private static final int CONNECT_MILLIS = 10_000;

  /** Takes over a socket before it connects. Closing the socket ends each blocked operation. */
  interface Owner {
    void own(Closeable socket) throws IOException;
  }

  static RawConnection open(EngineAddress address, @Nullable SSLContext tls, Owner owner)
      throws IOException {
    Socket socket;
    if (Transports.isLocal(address)) {
      SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
      owner.own(channel);
      channel.connect(UnixDomainSocketAddress.of(address.uri().getPath()));
      return new RawConnection(
          Channels.newInputStream(channel),
          Channels.newOutputStream(channel),
          channel::shutdownOutput);
    } else if (Transports.isPipe(address)) {
      socket = new NamedPipeSocket(address.uri().getPath());
      socket.connect(null);
      owner.own(socket);
    } else {
      SocketChannel channel = SocketChannel.open();
      owner.own(channel);
      socket = connect(channel.socket(), address, tls);
    }
    return new RawConnection(
        socket.getInputStream(), socket.getOutputStream(), socket::shutdownOutput);
  }

  /** Connects a socket, and returns it or the TLS socket on top of it. */
  static Socket connect(Socket socket, EngineAddress address, @Nullable SSLContext tls)
      throws IOException {
    String host = address.uri().getHost();
    int port = address.uri().getPort();
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
    if (tls == null) {
      return socket;
    }
    SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, host, port, true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secure.setSSLParameters(parameters);
    secure.setSoTimeout(CONNECT_MILLIS);
    secure.startHandshake();
    secure.setSoTimeout(0);
    return secure;
  }
}
