package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the first request to an engine's Unix socket. docker-java is unsuitable for that request,
 * because it ignores the response timeout on a Unix socket. If the socket is missing, it also logs
 * a retry for its placeholder {@code unix://localhost:2375}, which users take for the engine's
 * address.
 */
final class SocketProbe {
  private static final Logger LOG = LoggerFactory.getLogger(SocketProbe.class);
  private static final String PING = "GET /_ping HTTP/1.0\r\nHost: docker\r\n\r\n";
  private static final String REMEDY = "restart the engine, unless it is still starting";
  private static final Duration WARNING_DELAY = Duration.ofSeconds(10);

  private SocketProbe() {}

  /**
   * Blocks until the engine begins to answer a ping, or closes the connection. A long wait is
   * logged.
   *
   * @param limit the timeout, or zero for none
   * @throws UncheckedIOException if the socket does not accept the connection
   * @throws UnavailableException if the timeout expires, or the thread is interrupted
   */
  static void awaitAnswer(EngineAddress address, Duration limit) {
    awaitAnswer(address, limit, WARNING_DELAY);
  }

  static void awaitAnswer(EngineAddress address, Duration limit, Duration warningDelay) {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        Selector selector = Selector.open()) {
      channel.configureBlocking(false); // A blocking connect would hang if the backlog is full.
      channel.connect(UnixDomainSocketAddress.of(address.uri().getPath()));
      channel.write(ByteBuffer.wrap(PING.getBytes(US_ASCII)));
      channel.register(selector, SelectionKey.OP_READ);
      Duration remaining = limit;
      if (limit.isZero() || limit.compareTo(warningDelay) > 0) {
        if (answers(selector, warningDelay)) {
          return;
        }
        LOG.warn("{}; {}", silence(address, warningDelay), REMEDY);
        remaining = limit.isZero() ? limit : limit.minus(warningDelay);
      }
      if (!answers(selector, remaining)) {
        throw new UnavailableException(silence(address, limit) + "; " + REMEDY);
      }
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  private static boolean answers(Selector selector, Duration limit) throws IOException {
    int ready = selector.select(limit.isZero() ? 0 : Math.max(1, limit.toMillis()));
    if (Thread.currentThread().isInterrupted()) {
      throw new UnavailableException("the connection to the container engine was interrupted");
    }
    return ready > 0;
  }

  private static String silence(EngineAddress address, Duration time) {
    return "no Docker Engine answers at "
        + address
        + " (the socket has accepted a connection, but has sent nothing for "
        + time.toSeconds()
        + " s)";
  }
}
