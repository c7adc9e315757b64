package io.swarm4j.docker.internal.client;

import com.github.dockerjava.transport.DockerHttpClient;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.time.Loop;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP transport to one engine. Each request has a deadline and a connection of its own, so it
 * never meets a connection that the engine or a proxy has closed for being idle. The price is a TLS
 * handshake for each request to a remote engine. No request is repeated here.
 *
 * <p>{@linkplain RequestKind#CALL Short requests} wait in line, so that a burst of calls cannot
 * make it look silent. A request keeps its place until the head of its response has arrived.
 * {@linkplain EngineThreads#urgent Urgent} requests skip the line.
 *
 * <p>This class is thread-safe, and its requests block.
 */
final class EngineHttp implements DockerHttpClient {
  /** The number of requests from the line that the engine works on at a time. */
  static final int MAX_SHORT_REQUESTS = 32;

  private final EngineAddress address;
  private final @Nullable SSLContext tls;
  private final Duration limit;
  private final Loop timers;
  private final Set<EngineExchange> open = ConcurrentHashMap.newKeySet();
  private final Semaphore line = new Semaphore(MAX_SHORT_REQUESTS, true);
  private volatile boolean closed;

  /**
   * Creates the transport without connecting.
   *
   * @param limit the answer limit from which {@link RequestKind} derives deadlines, or zero for
   *     none
   */
  EngineHttp(EngineAddress address, Duration limit, Loop timers) {
    this.address = address;
    this.tls = Transports.isLocal(address) || Transports.isPipe(address) ? null : address.tls();
    this.limit = limit;
    this.timers = timers;
  }

  /** Opens the connection for a request, and starts its deadline. The caller must close it. */
  EngineExchange connect(String method, String target) throws IOException {
    EngineExchange exchange = new EngineExchange(method, target, limit, timers, open::remove);
    open.add(exchange);
    try {
      if (closed) {
        throw new IllegalStateException("the connection to the container engine is closed");
      }
      exchange.awaitTurn(line);
      exchange.connect(address, tls);
      return exchange;
    } catch (IOException | RuntimeException failure) {
      exchange.close();
      throw failure;
    }
  }

  @Override
  public EngineExchange execute(Request request) {
    try {
      EngineExchange exchange = connect(request.method(), request.path());
      try {
        byte[] bytes = request.bodyBytes();
        InputStream stream = request.body();
        if (bytes != null || stream == null) {
          exchange.send(request.headers(), bytes == null ? new byte[0] : bytes);
        } else {
          upload(stream, exchange, request);
        }
        exchange.awaitResponse();
        return exchange;
      } catch (IOException | RuntimeException failure) {
        exchange.close();
        throw failure;
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void upload(InputStream content, EngineExchange exchange, Request request)
      throws IOException {
    try {
      OutputStream body = exchange.sendChunked(request.headers());
      content.transferTo(body);
      body.close();
    } catch (EngineExchange.EarlyResponse _) {
      // The response describes the error.
    }
  }

  /** Ends all requests, and refuses further ones. */
  @Override
  public void close() {
    closed = true;
    open.forEach(EngineExchange::close);
  }
}
