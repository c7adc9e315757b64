package io.swarm4j.node.internal.config;

import io.swarm4j.model.Check;
import io.swarm4j.model.internal.AddressTexts;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * A host and a port, such as {@code 10.0.0.7:2377} or {@code [fd00::7]:2377}.
 *
 * @param host a host name or IP address, without brackets
 * @param port a port from 0 to 65535
 */
public record HostPort(String host, int port) {
  /** The default port of the node API, which is the same as Docker's. */
  public static final int DEFAULT_PORT = 2377;

  /** The highest valid port number. */
  public static final int HIGHEST = 65_535;

  private static final Pattern HOST = Pattern.compile("[^\\s\\p{Cntrl}]{1,253}");
  private static final Pattern PORT = Pattern.compile("\\d{1,5}");

  /**
   * Parses {@code HOST[:PORT]}, using {@link #DEFAULT_PORT} if the text has no port.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the text is not a valid address
   */
  public static HostPort parse(String text) {
    return parse(text, DEFAULT_PORT);
  }

  /**
   * Parses {@code HOST[:PORT]}, using the port {@code otherwise} if the text has no port.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the text is not a valid address
   */
  public static HostPort parse(String text, int otherwise) {
    boolean bare =
        text.indexOf(':') < 0
            || (text.indexOf(':') != text.lastIndexOf(':') && !text.contains("]:"));
    String host = bare ? text : text.substring(0, text.lastIndexOf(':'));
    String port = bare ? String.valueOf(otherwise) : text.substring(text.lastIndexOf(':') + 1);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    boolean fits =
        HOST.matcher(host).matches()
            && PORT.matcher(port).matches()
            && Integer.parseInt(port) <= HIGHEST;
    Check.of("Address").that(fits, "address", text, "HOST[:PORT], such as 10.0.0.7:2377").orThrow();
    return new HostPort(host, Integer.parseInt(port));
  }

  /** Returns whether the host is an IP address, so that {@link #resolve} needs no lookup. */
  public boolean isNumeric() {
    return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
  }

  /** Returns the socket address, and resolves the host name now. The lookup may block. */
  public InetSocketAddress resolve() {
    return new InetSocketAddress(host, port);
  }

  /**
   * Returns an unresolved socket address, for a client that resolves the host name for each
   * connection.
   */
  public InetSocketAddress unresolved() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /** Returns this address with the canonical spelling of its host. */
  HostPort canonical() {
    return new HostPort(AddressTexts.canonical(host), port);
  }

  /** Returns an address with the same host and the given port. */
  public HostPort withPort(int newPort) {
    return new HostPort(host, newPort);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
