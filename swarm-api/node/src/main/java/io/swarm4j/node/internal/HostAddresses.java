package io.swarm4j.node.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.rpc.HostPort;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The IPv4 addresses of this host at one moment.
 *
 * @param links the names of its interfaces
 * @param routes gives the source address of packets to a peer; null if there is no route
 */
record HostAddresses(
    List<Entry> all, Set<String> links, Function<HostPort, @Nullable String> routes) {
  /** The interfaces of containers, which other machines do not reach. */
  private static final Pattern OF_CONTAINERS =
      Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|veth.*|s4j[bx][0-9]+");

  /**
   * An address and its interface.
   *
   * @param usable whether other machines may reach it
   */
  record Entry(String address, String link, boolean usable) {}

  /** Reads them. Those of a subnet come before single ones, as floating addresses are. */
  static HostAddresses read() {
    List<Entry> all = new ArrayList<>();
    Set<String> links = new HashSet<>();
    try {
      for (NetworkInterface link : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        links.add(link.getName());
        link.getInterfaceAddresses().stream()
            .filter(each -> each.getAddress() instanceof Inet4Address)
            .sorted(Comparator.comparing(InterfaceAddress::getNetworkPrefixLength))
            .map(each -> entry(link, each.getAddress()))
            .forEach(all::add);
      }
    } catch (SocketException unknown) {
      throw new UnavailableException(
          "the addresses of this machine cannot be read; name the one to advertise", unknown);
    }
    return new HostAddresses(all, links, HostAddresses::source);
  }

  private static Entry entry(NetworkInterface link, InetAddress address) {
    boolean usable =
        !OF_CONTAINERS.matcher(link.getName()).matches()
            && !address.isLinkLocalAddress()
            && isConnected(link);
    return new Entry(address.getHostAddress(), link.getName(), usable);
  }

  private static boolean isConnected(NetworkInterface link) {
    try {
      return link.isUp() && !link.isLoopback();
    } catch (SocketException goneMeanwhile) {
      return false;
    }
  }

  static @Nullable String source(HostPort peer) {
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(peer.resolve()); // which sends nothing
      InetAddress source = route.getLocalAddress();
      return source.isAnyLocalAddress() ? null : source.getHostAddress();
    } catch (IOException noRoute) {
      return null;
    }
  }

  /** Whether the host reaches an address from that address, which it then has. */
  static boolean isOwnSource(String address) {
    return address.equals(source(new HostPort(address, HostPort.DEFAULT_PORT)));
  }

  boolean has(@Nullable String address) {
    return !linkOf(address).isEmpty();
  }

  /** The interface that has an address; empty if none does. */
  String linkOf(@Nullable String address) {
    return all.stream()
        .filter(each -> each.address().equals(address))
        .map(Entry::link)
        .findFirst()
        .orElse("");
  }

  /** Those of an interface. */
  List<String> on(String link) {
    return all.stream().filter(each -> each.link().equals(link)).map(Entry::address).toList();
  }

  /** Those that other machines may reach. */
  List<String> usable() {
    return all.stream().filter(Entry::usable).map(Entry::address).toList();
  }

  /** The one from which the first of some peers is called that has a route; null if none has. */
  @Nullable String toward(List<String> peers) {
    for (String peer : peers) {
      String source = routes.apply(HostPort.parse(peer));
      if (source != null) {
        return source;
      }
    }
    return null;
  }
}
