package io.swarm4j.node.internal.config;

import io.swarm4j.model.UnavailableException;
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
 * A snapshot of the IPv4 addresses of this host.
 *
 * @param links the names of the host's network interfaces
 * @param routes returns the source address that the host uses to reach a peer, or null if there is
 *     no route
 */
public record HostAddresses(
    List<Entry> all, Set<String> links, Function<HostPort, @Nullable String> routes) {
  /** Matches the names of container bridges and interfaces, which other machines cannot reach. */
  private static final Pattern OF_CONTAINERS =
      Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|veth.*|s4j[bx][0-9]+");

  /**
   * An address and the name of the network interface that has it.
   *
   * @param usable whether other machines may be able to reach the address
   */
  record Entry(String address, String link, boolean usable) {}

  /**
   * Reads the current addresses of this host. For each interface, addresses with a subnet come
   * before single-host addresses, which are typically floating IPs.
   */
  public static HostAddresses read() {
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
          "the addresses of this machine cannot be read; specify the address to advertise",
          unknown);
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
      // Lets the operating system choose the source address for reaching the peer. Connecting a UDP
      // socket does this without sending a packet.
      route.connect(peer.resolve());
      InetAddress source = route.getLocalAddress();
      return source.isAnyLocalAddress() ? null : source.getHostAddress();
    } catch (IOException noRoute) {
      return null;
    }
  }

  /**
   * Returns whether the host uses {@code address} as the source address for reaching {@code
   * address}, which proves that the address is local.
   */
  public static boolean isOwnSource(String address) {
    return address.equals(source(new HostPort(address, HostPort.DEFAULT_PORT)));
  }

  boolean has(@Nullable String address) {
    return !linkOf(address).isEmpty();
  }

  /**
   * Returns the name of the interface that has the address, or an empty string if no interface has
   * it.
   */
  String linkOf(@Nullable String address) {
    return all.stream()
        .filter(each -> each.address().equals(address))
        .map(Entry::link)
        .findFirst()
        .orElse("");
  }

  /** Returns the addresses of the given network interface. */
  List<String> on(String link) {
    return all.stream().filter(each -> each.link().equals(link)).map(Entry::address).toList();
  }

  /**
   * Returns the addresses that other machines may be able to reach. Loopback, link-local and
   * container interfaces are excluded, as are interfaces that are down.
   */
  List<String> usable() {
    return all.stream().filter(Entry::usable).map(Entry::address).toList();
  }

  /**
   * Returns the source address of the route to the first peer that has a route, or null if no peer
   * has a route.
   */
  @Nullable String sourceAddressToward(List<String> peers) {
    for (String peer : peers) {
      String source = routes.apply(HostPort.parse(peer));
      if (source != null) {
        return source;
      }
    }
    return null;
  }
}
