package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container.ProbeResult;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs TCP and HTTP health probes.
 *
 * <p>The methods block. The timeout applies separately to connecting and to each read, and an
 * interrupt does not abort these operations. Use {@link BlockingWork#callWithin} to limit the total
 * time of a probe.
 */
public final class NetProbe {
  private static final Pattern UNSAFE =
      Pattern.compile("[^-\\w.~!$&'()*+,;=:@/?%\\[\\]]|%(?!\\p{XDigit}{2})");
  private static final int HEALTHY_FROM = 200;
  private static final int HEALTHY_BEFORE = 400;
  private static final int MAX_LINE_LENGTH = 512;

  private NetProbe() {}

  /** Probes whether a server accepts a TCP connection. */
  public static ProbeResult tcp(InetAddress address, int port, Duration timeout) {
    return tcp(null, address, port, timeout);
  }

  /**
   * Probes whether a server accepts a TCP connection from the given source address.
   *
   * @param source an address of this machine, or null to let the operating system choose
   * @since 0.3.0
   */
  public static ProbeResult tcp(
      @Nullable InetAddress source, InetAddress address, int port, Duration timeout) {
    try (Socket socket = connect(source, address, port, timeout)) {
      return new ProbeResult(true, 0, "connected to " + socket.getRemoteSocketAddress());
    } catch (IOException failure) {
      return failed(address, port, failure);
    }
  }

  /** Probes whether a server answers an HTTP GET request with a status from 200 to 399. */
  public static ProbeResult http(InetAddress address, int port, String path, Duration timeout) {
    return http(null, address, port, path, timeout);
  }

  /**
   * Probes whether a server answers an HTTP GET request from the given source address with a status
   * from 200 to 399.
   *
   * @param source an address of this machine, or null to let the operating system choose
   * @since 0.3.0
   */
  public static ProbeResult http(
      @Nullable InetAddress source, InetAddress address, int port, String path, Duration timeout) {
    try (Socket socket = connect(source, address, port, timeout)) {
      String request =
          "GET "
              + encoded(path)
              + " HTTP/1.1\r\nHost: "
              + address.getHostAddress()
              + ":"
              + port
              + "\r\nUser-Agent: swarm4j-probe\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return judge(firstLine(new BufferedInputStream(socket.getInputStream(), MAX_LINE_LENGTH)));
    } catch (IOException failure) {
      return failed(address, port, failure);
    }
  }

  /**
   * Percent-encodes the characters that a request line cannot have, and keeps the query and
   * existing escapes.
   */
  private static String encoded(String path) {
    return UNSAFE
        .matcher(path)
        .replaceAll(found ->
            HexFormat.of()
                .withPrefix("%")
                .withUpperCase()
                .formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Reads the first line of the response. The length is limited, because the server is not trusted.
   */
  private static String firstLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c >= 0 && c != '\n' && line.length() < MAX_LINE_LENGTH; c = in.read()) {
      line.append((char) c);
    }
    return line.toString().strip();
  }

  private static ProbeResult judge(String statusLine) {
    String[] parts = statusLine.split(" ", 3);
    if (parts.length < 2 || !parts[0].startsWith("HTTP/") || !parts[1].matches("\\d{3}")) {
      return new ProbeResult(false, 1, "the server did not send an HTTP response");
    }
    int status = Integer.parseInt(parts[1]);
    boolean healthy = status >= HEALTHY_FROM && status < HEALTHY_BEFORE;
    return new ProbeResult(healthy, healthy ? 0 : 1, statusLine);
  }

  private static Socket connect(
      @Nullable InetAddress source, InetAddress address, int port, Duration timeout)
      throws IOException {
    int millis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, timeout.toMillis()));
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.setSoTimeout(millis);
      if (source != null) {
        socket.bind(new InetSocketAddress(source, 0));
      }
      socket.connect(new InetSocketAddress(address, port), millis);
      return socket;
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
  }

  private static ProbeResult failed(InetAddress address, int port, IOException failure) {
    return new ProbeResult(
        false, 1, address.getHostAddress() + ":" + port + ": " + failure.getMessage());
  }
}
