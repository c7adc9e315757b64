package io.swarm4j.model.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import java.net.InetSocketAddress;

/** Formats hosts and socket addresses, so that each IPv6 address has one spelling. */
public final class AddressTexts {
  private AddressTexts() {}

  /**
   * Returns an IPv6 address in the form of RFC 5952, without brackets. Names, IPv4 addresses and
   * addresses with a zone are returned unchanged.
   */
  public static String canonical(String host) {
    if (host.indexOf(':') < 0) {
      return host;
    }
    try {
      return Ip.parse(host.replaceFirst("^\\[(.*)]$", "$1")).toString();
    } catch (InvalidSpecException other) {
      return host;
    }
  }

  /** Checks whether a host, which must have no port, is an IPv6 address. */
  public static boolean isIpv6(String host) {
    return canonical(host).indexOf(':') >= 0;
  }

  /** Returns a host and a port as they appear in a URL, such as {@code [fd00::7]:2377}. */
  public static String of(String host, int port) {
    return (isIpv6(host) ? "[" + canonical(host) + "]" : canonical(host)) + ":" + port;
  }

  /** Returns the IP address and the port, or the name and the port of an unresolved address. */
  public static String of(InetSocketAddress address) {
    return of(
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress(),
        address.getPort());
  }
}
