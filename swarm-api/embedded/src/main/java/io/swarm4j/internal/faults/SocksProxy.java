package io.swarm4j.internal.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.internal.runtime.NameTokens;
import io.swarm4j.model.Ip;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.internal.Callbacks;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A SOCKS5 server (RFC 1928) on 127.0.0.1 that passes each connection to a {@link StreamRelay}. It
 * answers a request only when the relay has connected, so a partition makes the client time out.
 * Must be used only on the relay loop.
 */
final class SocksProxy implements RelayLoop.Relay {
  private static final int BACKLOG = 1024;
  private static final int MAX_MESSAGE = 262;
  private static final byte VERSION = 5;
  private static final byte NO_LOGIN = 0;
  private static final byte NO_METHOD = -1;
  private static final byte CONNECT = 1;
  private static final byte IPV4 = 1;
  private static final byte NAME = 3;
  private static final byte SUCCEEDED = 0;
  private static final byte HOST_UNREACHABLE = 4;
  private static final byte REFUSED = 5;
  private static final byte UNSUPPORTED_COMMAND = 7;
  private static final byte UNSUPPORTED_ADDRESS = 8;

  private static final String NOT_HTTP =
      "The proxy of the swarm speaks SOCKS5, not HTTP. Give the client a proxy of the type"
          + " Proxy.Type.SOCKS. A client without SOCKS5, such as java.net.http, needs a published"
          + " port.";

  private final RelayLoop loop;
  private final NamedRoutes routes;
  private final Function<Route, StreamRelay> relays;
  private final ServerSocketChannel listener;
  private boolean hasWarnedOfHttp;

  private SocksProxy(RelayLoop loop, NamedRoutes routes, Function<Route, StreamRelay> relays)
      throws IOException {
    this.loop = loop;
    this.routes = routes;
    this.relays = relays;
    this.listener = ServerSocketChannel.open();
  }

  /** Opens a proxy at a free port, and returns its address. */
  static InetSocketAddress open(
      RelayLoop loop, NamedRoutes routes, Function<Route, StreamRelay> relays) throws IOException {
    SocksProxy proxy = new SocksProxy(loop, routes, relays);
    try {
      proxy.listener.bind(RelayPort.ANY, BACKLOG).configureBlocking(false);
      loop.add(proxy);
      return (InetSocketAddress) proxy.listener.getLocalAddress();
    } catch (IOException failure) {
      proxy.close();
      throw failure;
    }
  }

  @Override
  public void advance() throws IOException {
    loop.await(listener, SelectionKey.OP_ACCEPT, this);
    for (SocketChannel next = listener.accept(); next != null; next = listener.accept()) {
      next.configureBlocking(false);
      loop.add(new Handshake(next));
    }
  }

  @Override
  public void close() {
    loop.remove(this);
    Closeables.quietly(listener);
  }

  /** A connection until its request has been answered. */
  private final class Handshake implements RelayLoop.Relay {
    private final SocketChannel client;
    private final ByteBuffer message = ByteBuffer.allocate(MAX_MESSAGE);
    private boolean greeted;
    private boolean speaksHttp;
    private boolean requested;
    private boolean closed;
    private @Nullable StreamRelay relay;

    Handshake(SocketChannel client) {
      this.client = client;
    }

    @Override
    public void advance() {
      try {
        loop.await(client, SelectionKey.OP_READ, this);
        if (speaksHttp) {
          discardInput();
        } else if (relay != null) {
          awaitRelay(relay);
        } else if (requested) {
          closeIfGivenUp();
        } else if (greeted) {
          readRequest();
        } else {
          readGreeting();
        }
      } catch (IOException ended) {
        close();
      }
    }

    private void readGreeting() throws IOException {
      if (!has(2)) {
        return;
      }
      if (message.get(0) >= 'A' && message.get(0) <= 'Z') { // The method of an HTTP request.
        answerInHttp();
      } else if (message.get(0) != VERSION) {
        close();
      } else if (has(2 + unsigned(1))) {
        greeted =
            IntStream.range(2, message.position()).anyMatch(at -> message.get(at) == NO_LOGIN);
        client.write(ByteBuffer.wrap(new byte[] {VERSION, greeted ? NO_LOGIN : NO_METHOD}));
        message.clear();
        if (!greeted) {
          close();
        }
      }
    }

    private void answerInHttp() throws IOException {
      if (!hasWarnedOfHttp) {
        hasWarnedOfHttp = true;
        ActiveFaults.report("a client has sent HTTP to the proxy. " + NOT_HTTP);
      }
      // A client whose CONNECT request fails shows only the status line.
      client.write(
          US_ASCII.encode(
              "HTTP/1.1 501 This proxy speaks SOCKS5, not HTTP\r\nContent-Type: text/plain\r\n"
                  + "Connection: close\r\nContent-Length: "
                  + NOT_HTTP.length()
                  + "\r\n\r\n"
                  + NOT_HTTP));
      client.shutdownOutput();
      speaksHttp = true;
    }

    /** Reads until the client closes, because closing with unread data would reset the answer. */
    private void discardInput() throws IOException {
      if (client.read(loop.scratch()) < 0) {
        close();
      }
    }

    /**
     * Reads the version, the command, a reserved byte, the type of the address, the address and the
     * port.
     */
    private void readRequest() throws IOException {
      if (!has(5)) {
        return;
      }
      byte type = message.get(3);
      int portAt =
          switch (type) {
            case IPV4 -> 8;
            case NAME -> 5 + unsigned(4);
            default -> 20;
          };
      if (!has(portAt + 2)) {
        return;
      }
      int port = Short.toUnsignedInt(message.getShort(portAt));
      if (message.get(1) != CONNECT) {
        refuse(UNSUPPORTED_COMMAND);
      } else if (type == NAME) {
        connect(US_ASCII.decode(message.slice(5, unsigned(4))).toString(), port);
      } else if (type == IPV4) {
        connect(NameTokens.hostOf(Ip.v4(unsigned(4), unsigned(5), unsigned(6), unsigned(7))), port);
      } else {
        refuse(UNSUPPORTED_ADDRESS);
      }
    }

    private void connect(String host, int port) {
      requested = true;
      message.clear();
      CompletionStage<?> mapped = routes.awaitMapping(host, port);
      Callbacks.whenComplete(mapped, (_, _) -> loop.execute(() -> dial(host, port)));
    }

    private void dial(String host, int port) {
      if (closed) {
        return;
      }
      Route route = routes.find(host, port);
      if (route == null) {
        Closeables.quietly(() -> reply(HOST_UNREACHABLE));
        close();
        return;
      }
      relay = relays.apply(route);
      Callbacks.thenAccept(relay.dialled(), _ -> loop.execute(() -> loop.advance(this)));
    }

    /** Detects a client that has closed. A client must send nothing before the reply. */
    private void closeIfGivenUp() throws IOException {
      if (has(1)) {
        close();
      }
    }

    private void awaitRelay(StreamRelay opened) throws IOException {
      if (!opened.dialled().isDone()) {
        closeIfGivenUp();
      } else if (opened.dialled().join()) {
        reply(SUCCEEDED);
        loop.remove(this);
        opened.serve(client);
      } else {
        refuse(REFUSED);
      }
    }

    /**
     * Reads until the message has the given length, and returns false if more bytes must arrive.
     */
    private boolean has(int length) throws IOException {
      if (message.position() < length && client.read(message.limit(length)) < 0) {
        throw new EOFException();
      }
      return message.position() >= length;
    }

    private int unsigned(int at) {
      return Byte.toUnsignedInt(message.get(at));
    }

    private void reply(byte code) throws IOException {
      client.write(ByteBuffer.wrap(new byte[] {VERSION, code, 0, IPV4, 0, 0, 0, 0, 0, 0}));
    }

    private void refuse(byte code) throws IOException {
      reply(code);
      close();
    }

    @Override
    public void close() {
      closed = true;
      loop.remove(this);
      Closeables.quietly(client);
      if (relay != null) {
        relay.close();
      }
    }
  }
}
