package io.swarm4j.programs.internal.agent;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Redirects a program's UDP datagrams to the address on this machine at which their destination
 * really listens, and makes replies appear to come from the original destination.
 */
public final class Datagrams {
  /** The DNS port, to which libraries with their own resolver send their queries. */
  public static final int DNS = 53;

  private static final String CHANNEL = "sun.nio.ch.DatagramChannelImpl";
  private static final Method TARGET =
      Natives.method(CHANNEL, "targetSocketAddress", InetSocketAddress.class);
  private static final Method SOURCE = Natives.method(CHANNEL, "sourceSocketAddress");
  private static final Method DESCRIPTOR = Natives.method(CHANNEL, "getFD");

  /**
   * How long the real address of a datagram destination is cached after the node's JVM has resolved
   * it. The destination is then resolved again, and may lead to another task.
   */
  private static final long FRESH_NANOS = 1_000_000_000L;

  private static final int MAX_ANSWERS = 4096;
  private static final Map<String, Answer> ANSWERS = new ConcurrentHashMap<>();

  /**
   * The original destinations of redirected datagrams, for each UDP socket. The key of the inner
   * map is the address to which the datagrams were actually sent. The value is the destination that
   * the program asked for.
   */
  private static final Map<Object, Map<InetSocketAddress, Destination>> DESTINATIONS_BY_SOCKET =
      new WeakHashMap<>();

  private record Answer(String text, long at) {}

  /**
   * The address to which the program sent a datagram, before the datagram was redirected to a port
   * of this machine.
   *
   * @param owner the address and port of the task that was using that machine port when the
   *     datagram was sent, or an empty string if unknown
   */
  private record Destination(InetSocketAddress address, String owner) {
    boolean isTakenOverBy(String sender) {
      return !owner.isEmpty() && !sender.isEmpty() && !sender.equals(owner);
    }
  }

  private Datagrams() {}

  /**
   * Sets the destination of the datagram that a channel is about to send. The address that the
   * program gave is translated to the address at which this machine reaches the receiver. This
   * method replaces the JDK's call of {@code targetSocketAddress}.
   */
  public static int target(Object channel, InetSocketAddress target) throws IOException {
    FileDescriptor fd = (FileDescriptor) Natives.call(DESCRIPTOR, channel);
    return (Integer) Natives.call(TARGET, channel, route(fd, target));
  }

  /**
   * Returns the sender of the datagram that a channel has just received, as the program should see
   * it. This method replaces the JDK's call of {@code sourceSocketAddress}.
   */
  public static InetSocketAddress source(Object channel) throws IOException {
    InetSocketAddress actual = (InetSocketAddress) Natives.call(SOURCE, channel);
    Destination meant = meant(Natives.call(DESCRIPTOR, channel)).get(actual);
    String sender = owner(actual);
    if (meant != null && !meant.isTakenOverBy(sender)) {
      return meant.address;
    }
    return sender.isEmpty() ? actual : Addresses.socket(sender);
  }

  /**
   * Returns the address and port inside the swarm of the task that has bound the given port of
   * 127.0.0.1. Returns an empty string if there is no such task, or if tasks do not share
   * 127.0.0.1. The result is never cached, because another task can bind the port as soon as it is
   * closed.
   */
  private static String owner(InetSocketAddress place) throws IOException {
    boolean shared = Settings.MAPPED && Addresses.MACHINE.equals(place.getAddress());
    return shared ? Parent.ask(Parent.SENDER, "" + place.getPort()) : "";
  }

  static InetSocketAddress route(FileDescriptor fd, InetSocketAddress target) throws IOException {
    InetSocketAddress route = route(target.getAddress(), target.getPort());
    if (route.equals(target)) {
      meant(fd).remove(route);
    } else {
      meant(fd).put(route, new Destination(target, owner(route)));
    }
    return route;
  }

  private static InetSocketAddress route(InetAddress address, int port) throws IOException {
    if (address.equals(Addresses.HOST_GATEWAY)) {
      return Settings.RELAYED && Addresses.ISOLATED && port != DNS
          ? placeOf(address, port)
          : new InetSocketAddress(Addresses.MACHINE, port);
    }
    boolean localhost = Addresses.isLocalhost(address);
    if (localhost && Sockets.hasBoundDatagrams(port)) {
      return placeOf(Addresses.OWN, port);
    }
    // Leaves the destination unchanged for multicast, and for localhost unless the datagram is a
    // DNS query. Requests from this machine or its load balancer arrive from 127.0.0.1, so the
    // replies must go to that address too.
    if (address.isMulticastAddress() || (localhost && port != DNS)) {
      return new InetSocketAddress(address, port);
    }
    return placeOf(address, port);
  }

  private static Map<InetSocketAddress, Destination> meant(Object fd) {
    synchronized (DESTINATIONS_BY_SOCKET) {
      Map<InetSocketAddress, Destination> known = DESTINATIONS_BY_SOCKET.get(fd);
      if (known == null) {
        known = new ConcurrentHashMap<>();
        DESTINATIONS_BY_SOCKET.put(fd, known);
      }
      return known;
    }
  }

  private static InetSocketAddress placeOf(InetAddress address, int port) throws IOException {
    String key = Addresses.text(address, port);
    long now = System.nanoTime();
    Answer answer = ANSWERS.get(key);
    if (answer == null || now - answer.at > FRESH_NANOS) {
      if (ANSWERS.size() > MAX_ANSWERS) {
        ANSWERS.clear();
      }
      answer = new Answer(Parent.ask(Parent.SEND, key), now);
      ANSWERS.put(key, answer);
    }
    return Addresses.socket(answer.text);
  }
}
