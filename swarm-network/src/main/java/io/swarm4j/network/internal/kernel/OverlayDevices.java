package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.Links.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Builds the commands that configure a node's bridges and VXLAN devices, including the entries that
 * map each remote address to its node.
 *
 * <p>The VXLAN device neither learns nor floods. It answers address resolution requests for remote
 * addresses itself, and sends each packet only to the node that has the address. An endpoint's MAC
 * address is derived from its IP address, so it does not have to be announced.
 */
final class OverlayDevices {
  /** The number of bytes that VXLAN over IPv4 adds to each packet. */
  static final int OVERHEAD = 50;

  /**
   * The flag that suppresses the automatic route to a bridge's subnet. {@link HostRouting} adds
   * that route to a separate routing table instead.
   */
  private static final String NO_ROUTE = " noprefixroute";

  private OverlayDevices() {}

  /** Returns the MAC address of the overlay endpoint that has the IPv4 address {@code ip}. */
  static String linkAddress(Ip ip) {
    long bits = ip.lo();
    return String.format(
        Locale.ROOT,
        "02:42:%02x:%02x:%02x:%02x",
        bits >>> 24 & 0xff,
        bits >>> 16 & 0xff,
        bits >>> 8 & 0xff,
        bits & 0xff);
  }

  /** Returns the IPv4 address from which an overlay MAC address was derived. */
  static Ip holder(String linkAddress) {
    return Ip.v4((int) Long.parseLong(linkAddress.replace(":", "").substring(4), 16));
  }

  /** Returns the IPv4 address of an overlay's bridge, with its prefix length. */
  static String address(Overlay overlay) {
    return overlay.address() + "/" + overlay.subnet().prefix();
  }

  /**
   * Returns the IPv6 address of an overlay's bridge with its prefix length, or an empty string if
   * the overlay has no IPv6.
   */
  static String ipv6(Overlay overlay) {
    return overlay.ipv6() == null ? "" : overlay.ipv6().toString();
  }

  /**
   * Returns whether a bridge has the overlay's addresses. Additional IPv6 addresses are ignored.
   */
  static boolean hasAddresses(Link bridge, Overlay overlay) {
    return bridge.address().equals(address(overlay)) && ipv6(bridge, overlay).equals(ipv6(overlay));
  }

  /**
   * Returns the overlay's IPv6 address if the bridge has that address, and an empty string
   * otherwise.
   */
  static String ipv6(Link bridge, Overlay overlay) {
    String wanted = ipv6(overlay);
    return bridge.addresses().contains(wanted) ? wanted : "";
  }

  /** Returns the {@code ip} commands that create an overlay's bridge, without its IPv6 address. */
  static List<String> createBridge(Overlay overlay, int mtu) {
    String bridge = overlay.bridge();
    return List.of(
        "link add " + bridge + " address " + linkAddress(overlay.address()) + " type bridge",
        "addr add " + address(overlay) + " dev " + bridge + NO_ROUTE,
        "link set " + bridge + " mtu " + mtu + " up");
  }

  /**
   * Returns the {@code ip} commands that replace the addresses of an existing bridge with the
   * overlay's IPv4 address and MAC address.
   */
  static List<String> move(Overlay overlay) {
    String bridge = overlay.bridge();
    return List.of(
        "addr flush dev " + bridge + " scope global",
        setLinkAddress(overlay),
        "addr add " + address(overlay) + " dev " + bridge + NO_ROUTE);
  }

  /**
   * Returns the {@code ip} command that sets the MAC address of an overlay's bridge. After a
   * reboot, the Docker Engine recreates the bridges of its networks with random MAC addresses.
   */
  static String setLinkAddress(Overlay overlay) {
    return "link set " + overlay.bridge() + " address " + linkAddress(overlay.address());
  }

  /**
   * Returns the {@code ip} commands that add the IPv6 address to an overlay's bridge. Duplicate
   * address detection is skipped, so the address is usable immediately.
   */
  static List<String> addIpv6(Overlay overlay) {
    return List.of(
        "addr replace " + ipv6(overlay) + " dev " + overlay.bridge() + " nodad" + NO_ROUTE);
  }

  /**
   * Returns the {@code ip} commands that create an overlay's VXLAN device and attach it to the
   * bridge.
   *
   * @param node the node's address on the network that connects the nodes
   */
  static List<String> createVxlan(Overlay overlay, Ip node, int port, int mtu) {
    String vxlan = overlay.vxlan();
    return List.of(
        "link add "
            + vxlan
            + " mtu "
            + mtu
            + " type vxlan id "
            + overlay.vni()
            + " local "
            + node
            + " dstport "
            + port
            + " nolearning proxy"
            // Encrypted networks omit the UDP checksum, because NAT cannot correct it inside ESP.
            + (overlay.encrypted() ? " noudpcsum" : ""),
        "link set " + vxlan + " master " + overlay.bridge() + " up");
  }

  /**
   * Returns the {@code ip} commands that attach an existing VXLAN device to its existing bridge,
   * and bring both up.
   */
  static List<String> join(Overlay overlay) {
    return List.of(
        "link set " + overlay.bridge() + " up",
        "link set " + overlay.vxlan() + " master " + overlay.bridge() + " up");
  }

  /** Returns the {@code ip} commands that remove an overlay's devices. */
  static List<String> remove(Overlay overlay) {
    return List.of("link del " + overlay.vxlan(), "link del " + overlay.bridge());
  }

  /**
   * The {@code ip} and {@code bridge} commands that update the neighbor and forwarding entries of a
   * VXLAN device.
   */
  record Entries(List<String> ip, List<String> bridge) {}

  /**
   * Returns the commands that change a VXLAN device's entries from {@code before} to the overlay's
   * remote endpoints. Both lists must be sorted by address.
   *
   * <p>Only IPv4 addresses get a forwarding entry. Every endpoint with an IPv6 address also has an
   * IPv4 address with the same MAC address.
   */
  @SuppressWarnings("ReferenceEquality")
  static Entries changes(List<Remote> before, Overlay overlay) {
    String vxlan = overlay.vxlan();
    List<Remote> after = overlay.remotes();
    if (before == after) {
      return new Entries(List.of(), List.of());
    }
    List<String> ip = new ArrayList<>();
    List<String> bridge = new ArrayList<>();
    int b = 0;
    int a = 0;
    while (b < before.size() || a < after.size()) {
      int order = order(b, before, a, after);
      if (order < 0) {
        Ip gone = before.get(b).address();
        ip.add("neigh del " + gone + " dev " + vxlan);
        if (gone.isV4()) {
          bridge.addAll(forget(gone, overlay));
        }
      } else if (order > 0 || !before.get(b).equals(after.get(a))) {
        Remote here = after.get(a);
        String link = linkAddress(here.link());
        ip.add(
            "neigh replace "
                + here.address()
                + " lladdr "
                + link
                + " dev "
                + vxlan
                + " nud permanent");
        if (here.address().isV4()) {
          bridge.add("fdb replace " + link + " dev " + vxlan + " dst " + here.node());
        }
      }
      b += order <= 0 ? 1 : 0;
      a += order >= 0 ? 1 : 0;
    }
    return new Entries(ip, bridge);
  }

  /**
   * Returns the {@code bridge} commands that remove the forwarding entries of a remote address from
   * both the VXLAN device and the bridge.
   *
   * <p>The bridge may have learned that the address is behind the VXLAN device. If that entry
   * stayed, a local task that gets the address next would receive nothing from other nodes for five
   * minutes, unless it sent first. The entry is replaced before it is deleted, because deleting a
   * missing entry fails.
   */
  private static List<String> forget(Ip gone, Overlay overlay) {
    String entry = linkAddress(gone) + " dev " + overlay.vxlan();
    if (gone.equals(overlay.address())) {
      // Deletes the forwarding entry only from the VXLAN device. The address has become the
      // bridge's own address, so the bridge must keep its forwarding entry.
      return List.of("fdb del " + entry);
    }
    return List.of("fdb replace " + entry + " master static", "fdb del " + entry + " self master");
  }

  /**
   * Compares the address at index {@code b} of {@code before} with the address at index {@code a}
   * of {@code after}, for a merge of the two sorted lists. Returns a negative number if the address
   * in {@code before} comes first, a positive number if the address in {@code after} comes first,
   * and 0 if they are equal. A list whose end has been reached comes last.
   */
  private static int order(int b, List<Remote> before, int a, List<Remote> after) {
    if (b == before.size() || a == after.size()) {
      return b == before.size() ? 1 : -1;
    }
    return before.get(b).address().compareTo(after.get(a).address());
  }
}
