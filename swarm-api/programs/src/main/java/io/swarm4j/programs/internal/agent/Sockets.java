package io.swarm4j.programs.internal.agent;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replaces the JDK's socket calls in a program's JVM, so that its sockets bind to and connect from
 * the address of its task.
 */
public final class Sockets {
  /** For each TCP port that the program has bound, the address that the program requested. */
  private static final Map<Integer, InetAddress> STREAMS = new ConcurrentHashMap<>();

  /** For each UDP port that the program has bound, the address that the program requested. */
  private static final Map<Integer, InetAddress> DATAGRAMS = new ConcurrentHashMap<>();

  /**
   * Maps the TCP ports that are actually bound on the machine to the port numbers that the program
   * sees.
   */
  private static final Map<Integer, Integer> SHOWN_STREAMS = new ConcurrentHashMap<>();

  /**
   * Maps the UDP ports that are actually bound on the machine to the port numbers that the program
   * sees. UDP needs its own map, because its port numbers are independent of TCP's.
   */
  private static final Map<Integer, Integer> SHOWN_DATAGRAMS = new ConcurrentHashMap<>();

  private Sockets() {}

  /**
   * Binds a socket to the task's address, regardless of the address that the program requested.
   * Multicast addresses, and tasks without their own address, are bound as requested.
   */
  public static void bind(
      FileDescriptor fd, boolean ipv6, boolean exclusive, InetAddress address, int port)
      throws IOException {
    if (address.isMulticastAddress() || !Addresses.ISOLATED) {
      Natives.bind(fd, ipv6, exclusive, address, port);
      return;
    }
    boolean stream = Natives.isStream(fd);
    Map<Integer, InetAddress> bound = stream ? STREAMS : DATAGRAMS;
    try {
      boolean mapped = Settings.MAPPED && port != 0;
      int place = mapped ? Integer.parseInt(Parent.ask(Parent.PLACE, "" + port)) : port;
      Natives.bind(fd, ipv6, exclusive, Addresses.BOUND, place);
    } catch (BindException taken) {
      // If the program's ports are mapped to other ports of this machine, an unrelated process may
      // have taken the port that was reserved for this bind. In that case, bind any free port
      // instead.
      boolean lost = Settings.MAPPED && !STREAMS.containsKey(port) && !DATAGRAMS.containsKey(port);
      InetAddress earlier = bound.get(port);
      if (!lost && (earlier == null || overlap(earlier, address))) {
        throw taken;
      }
      Natives.bind(fd, ipv6, exclusive, Addresses.BOUND, 0);
      // Handles a program that binds the same port on two addresses, such as 127.0.0.1 and ::1.
      // Both map to one real address, where the first socket already has the port and receives all
      // traffic. This second socket has been bound to a free port instead, but reports the
      // requested port to the program.
      if (!lost) {
        shownPorts(fd).put(Natives.localPort(fd), port);
        return;
      }
    }
    int actual = Natives.localPort(fd);
    int shown = port == 0 ? actual : port;
    bound.put(shown, address);
    if (shown == actual) {
      shownPorts(fd).remove(actual);
    } else {
      shownPorts(fd).put(actual, shown);
    }
    boolean serves = stream && port != 0;
    if (serves || Settings.MAPPED) {
      Parent.ask(Parent.BOUND, shown + " " + actual + " " + stream + " " + serves);
    }
  }

  private static Map<Integer, Integer> shownPorts(FileDescriptor fd) throws IOException {
    return Natives.isStream(fd) ? SHOWN_STREAMS : SHOWN_DATAGRAMS;
  }

  private static boolean overlap(InetAddress one, InetAddress other) {
    return one.equals(other) || one.isAnyLocalAddress() || other.isAnyLocalAddress();
  }

  static boolean hasBoundDatagrams(int port) {
    return DATAGRAMS.containsKey(port);
  }

  /**
   * Connects a socket of the task's program. The destination may be an address within the swarm,
   * which is translated to the address on this machine at which the destination actually listens.
   * The connection originates from the task's own address.
   */
  public static int connect(boolean ipv6, FileDescriptor fd, InetAddress address, int port)
      throws IOException {
    if (Parent.isAt(address, port)) {
      return Natives.connect(ipv6, fd, address, port);
    }
    InetSocketAddress route =
        Natives.isStream(fd)
            ? route(ipv6, fd, address, port)
            : Datagrams.route(fd, new InetSocketAddress(address, port));
    return Natives.connect(ipv6, fd, route.getAddress(), route.getPort());
  }

  private static InetSocketAddress route(
      boolean ipv6, FileDescriptor fd, InetAddress address, int port) throws IOException {
    if (address.equals(Addresses.HOST_GATEWAY)) {
      return Settings.RELAYED && Addresses.ISOLATED
          ? Addresses.socket(Parent.ask(Parent.CONNECT, Addresses.text(address, port) + " 0"))
          : new InetSocketAddress(Addresses.MACHINE, port);
    }
    if (!Addresses.ISOLATED) {
      return new InetSocketAddress(address, port);
    }
    InetAddress to = Addresses.isLocalhost(address) ? Addresses.OWN : address;
    // Use the task's own address as the source address, but only if the destination is on this
    // machine. A socket that is bound to that address cannot reach other machines.
    if (Addresses.isOnMachine(to) && Natives.localPort(fd) == 0) {
      Natives.bind(fd, ipv6, false, Addresses.BOUND, 0);
      SHOWN_STREAMS.remove(Natives.localPort(fd));
    }
    if (Settings.NETWORK_HOST != null
        && Addresses.isLocalhost(address)
        && !STREAMS.containsKey(port)) {
      to = InetAddress.getByName(Settings.NETWORK_HOST);
    }
    if (!Settings.MAPPED && !Settings.RELAYED) {
      return new InetSocketAddress(to, port);
    }
    return Addresses.socket(
        Parent.ask(Parent.CONNECT, Addresses.text(to, port) + " " + Natives.localPort(fd)));
  }

  /**
   * Accepts a connection, and replaces the peer address 127.0.0.1 with the address of the calling
   * task. This is used if all tasks share 127.0.0.1.
   */
  public static int accept(FileDescriptor fd, FileDescriptor accepted, InetSocketAddress[] peer)
      throws IOException {
    int result = Natives.accept(fd, accepted, peer);
    if (result > 0 && Addresses.MACHINE.equals(peer[0].getAddress())) {
      try {
        String caller = Parent.ask(Parent.CALLER, "" + peer[0].getPort());
        if (!caller.isEmpty()) {
          peer[0] = new InetSocketAddress(Addresses.literal(caller), peer[0].getPort());
        }
      } catch (IOException silent) {
        // Keeps the untranslated peer address, because the node could not be asked which task is
        // calling. The connection has already been accepted, so it must still be returned.
        return result;
      }
    }
    return result;
  }

  /**
   * Returns the socket's local port as the program sees it, which may differ from the port that is
   * bound on the machine.
   */
  public static int localPort(FileDescriptor fd) throws IOException {
    int actual = Natives.localPort(fd);
    return shownPorts(fd).getOrDefault(actual, actual);
  }

  /**
   * Returns the socket's local address as the program sees it. This is the task's address even if
   * the socket is actually bound to 127.0.0.1.
   */
  public static InetAddress localAddress(FileDescriptor fd) throws IOException {
    InetAddress actual = Natives.localAddress(fd);
    return actual.equals(Addresses.BOUND) ? Addresses.OWN : actual;
  }
}
