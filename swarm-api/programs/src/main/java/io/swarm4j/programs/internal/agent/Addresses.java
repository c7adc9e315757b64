package io.swarm4j.programs.internal.agent;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * The addresses that have a special meaning in a task's JVM, and helpers to classify, parse and
 * format addresses.
 */
final class Addresses {
  static final InetAddress MACHINE = literal("127.0.0.1");
  static final InetAddress HOST_GATEWAY = literal(Settings.HOST_GATEWAY);
  static final InetAddress OWN = literal(Settings.ADDRESS);

  /** The address to which the task's sockets are actually bound on this machine. */
  static final InetAddress BOUND = Settings.MAPPED ? MACHINE : OWN;

  /** Whether the swarm has assigned the task its own address instead of 127.0.0.1. */
  static final boolean ISOLATED = !OWN.equals(MACHINE);

  private Addresses() {}

  /**
   * Returns whether the address refers to the local host, as 127.0.0.1, {@code ::1} and the
   * wildcard address do.
   */
  static boolean isLocalhost(InetAddress address) {
    return address.isAnyLocalAddress()
        || address.equals(MACHINE)
        || (address.isLoopbackAddress() && address.getAddress().length > 4);
  }

  /**
   * Returns whether the address is a loopback address or an address of the swarm. The swarm's
   * addresses share their first 16 bits with the task's own address.
   */
  static boolean isOnMachine(InetAddress address) {
    byte[] bytes = address.getAddress();
    return address.isLoopbackAddress()
        || (bytes.length == 4 && Arrays.equals(bytes, 0, 2, OWN.getAddress(), 0, 2));
  }

  static InetAddress literal(String text) {
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException malformed) {
      throw new IllegalArgumentException(text, malformed);
    }
  }

  /** Parses a socket address of the form {@code ADDRESS PORT}. */
  static InetSocketAddress socket(String text) {
    int blank = text.indexOf(' ');
    return new InetSocketAddress(
        literal(text.substring(0, blank)), Integer.parseInt(text.substring(blank + 1)));
  }

  /** Formats a socket address as {@code ADDRESS PORT}. */
  static String text(InetAddress address, int port) {
    return address.getHostAddress() + " " + port;
  }
}
