package io.swarm4j.programs.internal.agent;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** The addresses that have a meaning of their own in a task. */
final class Addresses {
  static final InetAddress MACHINE = literal("127.0.0.1");
  static final InetAddress HOST_GATEWAY = literal(Settings.HOST_GATEWAY);
  static final InetAddress OWN = literal(Settings.ADDRESS);

  /** The address that sockets of the task have on this machine. */
  static final InetAddress BOUND = Settings.MAPPED ? MACHINE : OWN;

  /** Whether the task has an address that no other has. */
  static final boolean ISOLATED = !OWN.equals(MACHINE);

  private Addresses() {}

  /** Whether a destination means this host, as {@code localhost} and the wildcard do. */
  static boolean isLocalhost(InetAddress address) {
    return address.isAnyLocalAddress()
        || address.equals(MACHINE)
        || (address.isLoopbackAddress() && address.getAddress().length > 4);
  }

  /** Whether it is a loopback address, or one of the swarm: those share their first 16 bits. */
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

  /** Reads {@code ADDRESS PORT}. */
  static InetSocketAddress socket(String text) {
    int blank = text.indexOf(' ');
    return new InetSocketAddress(
        literal(text.substring(0, blank)), Integer.parseInt(text.substring(blank + 1)));
  }

  /** Writes {@code ADDRESS PORT}. */
  static String text(InetAddress address, int port) {
    return address.getHostAddress() + " " + port;
  }
}
