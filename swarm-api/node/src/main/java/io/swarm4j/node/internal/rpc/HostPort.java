package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Check;
import java.net.InetSocketAddress;

/**
 * A host and a port, as in {@code 10.0.0.7:2377} or {@code [fd00::7]:2377}.
 *
 * @param host name or address, without brackets
 * @param port 0 to 65535
 */
public record HostPort(String host, int port) {
  /** Docker's port for the node API. */
  public static final int DEFAULT_PORT = 2377;

  /** The highest port that there is. */
  public static final int HIGHEST = 65_535;

  /**
   * Reads an address; without a port it gets the default one.
   *
   * @throws io.swarm4j.model.InvalidSpecException if it is none
   */
  public static HostPort parse(String text) {
    return parse(text, DEFAULT_PORT);
  }

  /** The same with another port for one that has none. */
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
        host.matches("[^\\s\\p{Cntrl}]{1,253}")
            && port.matches("\\d{1,5}")
            && Integer.parseInt(port) <= HIGHEST;
    Check.of("Address").that(fits, "address", text, "HOST[:PORT], such as 10.0.0.7:2377").orThrow();
    return new HostPort(host, Integer.parseInt(port));
  }

  /** The socket address, its name looked up now. */
  public InetSocketAddress resolve() {
    return new InetSocketAddress(host, port);
  }

  /** The same for a client that looks the name up with each connection. */
  public InetSocketAddress unresolved() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /** The same host with another port. */
  public HostPort withPort(int newPort) {
    return new HostPort(host, newPort);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
