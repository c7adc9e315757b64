package io.swarm4j.examples.apps;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Sends each HTTP GET request on a new connection, so that every request is load-balanced
 * separately. A client that pools connections would stay with one task.
 */
public final class HttpGet {
  private HttpGet() {}

  /**
   * Sends a GET request for {@code path} to {@code server} and returns the response.
   *
   * @param timeout the limit for connecting, and separately for each read
   * @throws IOException if no complete response arrives
   */
  public static Reply of(InetSocketAddress server, String path, Duration timeout)
      throws IOException {
    int millis = Math.toIntExact(timeout.toMillis());
    try (Socket socket = new Socket()) {
      socket.setTcpNoDelay(true);
      socket.connect(server, millis);
      socket.setSoTimeout(millis);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      return reply(exchange(socket, in, server, path, "close"));
    }
  }

  /**
   * Sends a GET request on an open connection and reads the response.
   *
   * @param connection the value of the Connection header, "close" or "keep-alive"
   */
  static HttpText exchange(
      Socket socket, InputStream in, InetSocketAddress server, String path, String connection)
      throws IOException {
    String host = server.getHostString() + ":" + server.getPort();
    HttpText.write(
        socket.getOutputStream(),
        "GET " + path + " HTTP/1.1\nHost: " + host + "\nConnection: " + connection + "\n\n",
        new byte[0]);
    return HttpText.read(in);
  }

  /** Converts a raw HTTP response to a {@link Reply}. */
  static Reply reply(HttpText answer) throws ProtocolException {
    return new Reply(
        status(answer.firstLine()),
        answer.headers().getOrDefault("Content-Type", ""),
        new String(answer.body(), StandardCharsets.UTF_8),
        null);
  }

  private static int status(String line) throws ProtocolException {
    if (!line.matches("HTTP/1\\.[01] [1-5][0-9]{2}( .*)?")) {
      throw new ProtocolException("the response has a malformed status line: " + line);
    }
    return Integer.parseInt(line.substring(9, 12));
  }
}
