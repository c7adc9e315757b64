package io.swarm4j.node.internal.config;

import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.AddressTexts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the IP addresses of this host.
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

  private static final Path IPV6_ADDRESSES = Path.of("/proc/thread-self/net/if_inet6");

  /** The flags IFA_F_TEMPORARY, IFA_F_DADFAILED and IFA_F_DEPRECATED of Linux. */
  private static final int UNSTABLE = 0x01 | 0x08 | 0x20;

  /**
   * An address and the name of the network interface that has it.
   *
   * @param usable whether other machines may be able to reach the address, also in the long term
   */
  record Entry(String address, String link, boolean usable) {}

  /**
   * Reads the current addresses of this host. For each interface, addresses with a subnet come
   * before single-host addresses, which are typically floating IPs.
   */
  public static HostAddresses read() {
    List<Entry> all = new ArrayList<>();
    Set<String> links = new HashSet<>();
    Set<Ip> unstable = unstable();
    try {
      for (NetworkInterface link : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        links.add(link.getName());
        link.getInterfaceAddresses().stream()
            .sorted(Comparator.comparingInt(InterfaceAddress::getNetworkPrefixLength))
            .map(each -> entry(link, each.getAddress(), unstable))
            .forEach(all::add);
      }
    } catch (SocketException unknown) {
      throw new UnavailableException(
          "the addresses of this machine cannot be read; specify the address to advertise",
          unknown);
    }
    return new HostAddresses(all, links, HostAddresses::source);
  }

  /** Returns the IPv6 addresses that the host will soon give up. Only Linux reports them. */
  private static Set<Ip> unstable() {
    try {
      return unstable(Files.readAllLines(IPV6_ADDRESSES));
    } catch (IOException unknown) {
      return Set.of();
    }
  }

  /** Returns the temporary, deprecated and duplicate addresses in the lines of {@code if_inet6}. */
  static Set<Ip> unstable(List<String> lines) {
    return lines.stream()
        .map(line -> line.strip().split(" +", -1))
        .filter(columns -> (Long.parseLong(columns[4], 16) & UNSTABLE) != 0)
        .map(columns ->
            new Ip(
                Long.parseUnsignedLong(columns[0], 0, 16, 16),
                Long.parseUnsignedLong(columns[0], 16, 32, 16)))
        .collect(Collectors.toSet());
  }

  private static Entry entry(NetworkInterface link, InetAddress address, Set<Ip> unstable) {
    boolean usable =
        !OF_CONTAINERS.matcher(link.getName()).matches()
            && !address.isLinkLocalAddress()
            && !unstable.contains(Ip.of(address))
            && isConnected(link);
    return new Entry(Ip.of(address).toString(), link.getName(), usable);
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
      return source.isAnyLocalAddress() ? null : AddressTexts.canonical(source.getHostAddress());
    } catch (IOException noRoute) {
      return null;
    }
  }

  /**
   * Returns whether the host uses {@code address} as the source address for reaching {@code
   * address}, which proves that the address is local.
   */
  public static boolean isOwnSource(String address) {
    return AddressTexts.canonical(address)
        .equals(source(new HostPort(address, HostPort.DEFAULT_PORT)));
  }

  boolean has(@Nullable String address) {
    return !linkOf(address).isEmpty();
  }

  /**
   * Returns the name of the interface that has the address, or an empty string if no interface has
   * it.
   */
  String linkOf(@Nullable String address) {
    String wanted = address == null ? "" : AddressTexts.canonical(address);
    return all.stream()
        .filter(each -> each.address().equals(wanted))
        .map(Entry::link)
        .findFirst()
        .orElse("");
  }

  /** Returns the part of this snapshot that has the IPv4 addresses. */
  HostAddresses ipv4() {
    return new HostAddresses(
        all.stream().filter(each -> !AddressTexts.isIpv6(each.address())).toList(), links, routes);
  }

  /**
   * Returns the part of this snapshot that has the usable IPv6 addresses. Its routes have only such
   * addresses as their sources, although the host itself prefers temporary addresses.
   */
  HostAddresses ipv6() {
    List<Entry> stable =
        all.stream().filter(each -> each.usable() && AddressTexts.isIpv6(each.address())).toList();
    return new HostAddresses(stable, links, peer -> closest(stable, routes.apply(peer)));
  }

  /** Returns the part of this snapshot that has the family of the given address. */
  HostAddresses familyOf(@Nullable String address) {
    return address != null && AddressTexts.isIpv6(address) ? ipv6() : ipv4();
  }

  /**
   * Returns the candidate on the interface of an address that shares the longest prefix with it.
   */
  private @Nullable String closest(List<Entry> candidates, @Nullable String address) {
    if (address == null || !has(address)) {
      return null;
    }
    Ip wanted = Ip.parse(address);
    return candidates.stream()
        .filter(each -> each.link().equals(linkOf(address)))
        .map(each -> Ip.parse(each.address()))
        .min(Comparator.comparing(each -> new Ip(each.hi() ^ wanted.hi(), each.lo() ^ wanted.lo())))
        .map(Ip::toString)
        .orElse(null);
  }

  /**
   * Returns the host's IPv6 addresses, except for temporary, link-local and container addresses.
   */
  public List<Ip> stableIpv6() {
    return ipv6().usable().stream().map(Ip::parse).toList();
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
