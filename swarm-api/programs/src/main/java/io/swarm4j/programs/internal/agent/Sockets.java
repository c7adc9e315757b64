package io.swarm4j.programs.internal.agent;

import java.io.FileDescriptor;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Binds and connects the sockets of a program as those of its task. */
public final class Sockets {
  /** For each TCP port that was bound, the address that the program has asked for. */
  private static final Map<Integer, InetAddress> STREAMS = new ConcurrentHashMap<>();

  /** The same for UDP. */
  private static final Map<Integer, InetAddress> DATAGRAMS = new ConcurrentHashMap<>();

  /** For TCP ports of the machine, those that the program takes them for. */
  private static final Map<Integer, Integer> SHOWN_STREAMS = new ConcurrentHashMap<>();

  /** The same for UDP, where the machine gives out the same numbers once more. */
  private static final Map<Integer, Integer> SHOWN_DATAGRAMS = new ConcurrentHashMap<>();

  private Sockets() {}

  /** Binds to the task's address, whichever address is asked for. */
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
      // Another program may take a port of the machine between its choice and its use.
      boolean lost = Settings.MAPPED && !STREAMS.containsKey(port) && !DATAGRAMS.containsKey(port);
      InetAddress earlier = bound.get(port);
      if (!lost && (earlier == null || overlap(earlier, address))) {
        throw taken;
      }
      Natives.bind(fd, ipv6, exclusive, Addresses.BOUND, 0);
      if (!lost) { // one port of two addresses, such as 127.0.0.1 and ::1: the first gets all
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

  /** Connects from the task's address to where the destination is on this machine. */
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
      return new InetSocketAddress(Addresses.MACHINE, port);
    }
    if (!Addresses.ISOLATED) {
      return new InetSocketAddress(address, port);
    }
    InetAddress to = Addresses.isLocalhost(address) ? Addresses.OWN : address;
    // A socket with the task's address could not leave the machine.
    if (Addresses.isOnMachine(to) && Natives.localPort(fd) == 0) {
      Natives.bind(fd, ipv6, false, Addresses.BOUND, 0);
      SHOWN_STREAMS.remove(Natives.localPort(fd));
    }
    if (!Settings.MAPPED && !Settings.RELAYED) {
      return new InetSocketAddress(to, port);
    }
    return Addresses.socket(
        Parent.ask(Parent.CONNECT, Addresses.text(to, port) + " " + Natives.localPort(fd)));
  }

  /** Accepts a connection, and tells which task it comes from although all share 127.0.0.1. */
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
        return result; // the connection is open, and has to be handed out
      }
    }
    return result;
  }

  /** The port that the program has asked for. */
  public static int localPort(FileDescriptor fd) throws IOException {
    int actual = Natives.localPort(fd);
    return shownPorts(fd).getOrDefault(actual, actual);
  }

  /** The task's address, also where 127.0.0.1 stands for it. */
  public static InetAddress localAddress(FileDescriptor fd) throws IOException {
    InetAddress actual = Natives.localAddress(fd);
    return actual.equals(Addresses.BOUND) ? Addresses.OWN : actual;
  }
}
