package io.swarm4j.examples.apps;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that reuses its connection for as long as the server keeps it open, as browsers
 * and connection pools do. This class is not thread-safe.
 */
public final class KeptConnection implements AutoCloseable {
  private final InetSocketAddress server;
  private final int timeoutMillis;
  private @Nullable Socket socket;
  private @Nullable InputStream in;

  /**
   * Creates a client that connects with its first request.
   *
   * @param timeout the limit for connecting, and separately for each read
   */
  public KeptConnection(InetSocketAddress server, Duration timeout) {
    this.server = server;
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
  }

  /**
   * Sends a GET request for {@code path} and returns the response.
   *
   * @throws IOException if no complete response arrives, in which case the next request opens a new
   *     connection
   */
  public Reply get(String path) throws IOException {
    Socket open = socket;
    InputStream input = in;
    if (open == null || input == null) {
      open = new Socket();
      socket = open;
      open.setTcpNoDelay(true);
      open.connect(server, timeoutMillis);
      open.setSoTimeout(timeoutMillis);
      input = new BufferedInputStream(open.getInputStream());
      in = input;
    }
    try {
      HttpText answer = HttpGet.exchange(open, input, server, path, "keep-alive");
      if (!answer.keepsAlive()) {
        close();
      }
      return HttpGet.reply(answer);
    } catch (IOException failure) {
      close();
      throw failure;
    }
  }

  @Override
  public void close() throws IOException {
    Socket open = socket;
    socket = null;
    in = null;
    if (open != null) {
      open.close();
    }
  }
}
