package io.swarm4j.programs.internal.agent;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/** Sends datagrams where their destination is on this machine, and shows replies as from there. */
public final class Datagrams {
  /** The port at which libraries with a resolver of their own ask for names. */
  public static final int DNS = 53;

  private static final String CHANNEL = "sun.nio.ch.DatagramChannelImpl";
  private static final Method TARGET =
      Natives.method(CHANNEL, "targetSocketAddress", InetSocketAddress.class);
  private static final Method SOURCE = Natives.method(CHANNEL, "sourceSocketAddress");
  private static final Method DESCRIPTOR = Natives.method(CHANNEL, "getFD");

  /** How long an answer of the parent is used; after it, a flow may move to another task. */
  private static final long FRESH_NANOS = 1_000_000_000L;

  private static final int MAX_ANSWERS = 4096;
  private static final Map<String, Answer> ANSWERS = new ConcurrentHashMap<>();

  /** For each socket, what the places that it has sent to stand for. */
  private static final Map<Object, Map<InetSocketAddress, Destination>> MEANT = new WeakHashMap<>();

  private record Answer(String text, long at) {}

  /**
   * What the program has sent to.
   *
   * @param owner that of the machine's port at the time
   */
  private record Destination(InetSocketAddress address, String owner) {
    boolean isTakenOverBy(String sender) {
      return !owner.isEmpty() && !sender.isEmpty() && !sender.equals(owner);
    }
  }

  private Datagrams() {}

  /** Sets the target of the datagram that a channel is about to send. */
  public static int target(Object channel, InetSocketAddress target) throws IOException {
    FileDescriptor fd = (FileDescriptor) Natives.call(DESCRIPTOR, channel);
    return (Integer) Natives.call(TARGET, channel, route(fd, target));
  }

  /** The sender of the datagram that a channel has just received. */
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
   * The address and port that a port of the machine stands for; empty for none. Never cached,
   * because another task can get the port as soon as it is closed.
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
      return new InetSocketAddress(Addresses.MACHINE, port);
    }
    boolean localhost = Addresses.isLocalhost(address);
    if (localhost && Sockets.hasBoundDatagrams(port)) {
      return placeOf(Addresses.OWN, port);
    }
    // What comes from the machine or its balancer has 127.0.0.1 as sender, and needs its reply.
    if (address.isMulticastAddress() || (localhost && port != DNS)) {
      return new InetSocketAddress(address, port);
    }
    return placeOf(address, port);
  }

  private static Map<InetSocketAddress, Destination> meant(Object fd) {
    synchronized (MEANT) {
      Map<InetSocketAddress, Destination> known = MEANT.get(fd);
      if (known == null) {
        known = new ConcurrentHashMap<>();
        MEANT.put(fd, known);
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
