package io.swarm4j.network.internal.kernel;

import static io.swarm4j.network.internal.kernel.NamespaceTools.after;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.Links.Link;
import io.swarm4j.network.internal.kernel.OverlayDevices.Entries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads and configures the bridges and VXLAN devices of a host. All methods block. */
final class HostDevices {
  private static final int DEFAULT_MTU = 1500;

  private final NamespaceTools host;
  private Ip node;

  HostDevices(NamespaceTools host, Ip node) {
    this.host = host;
    this.node = node;
  }

  /**
   * Sets the source address of VXLAN packets. Existing devices keep the old address until the next
   * {@link #replace}.
   */
  void sendFrom(Ip address) {
    node = address;
  }

  /**
   * Makes the swarm's devices on the host match the given overlay networks, whatever their current
   * state. Devices that are already correct are kept.
   *
   * @param protect runs when the devices exist, and before a new device can send to other nodes
   */
  void replace(List<Overlay> overlays, int port, Runnable protect) {
    Map<String, Link> present = host.links().ours();
    List<String> ip = new ArrayList<>();
    Set<String> fresh = new HashSet<>();
    for (Overlay overlay : overlays) {
      Link bridge = present.remove(overlay.bridge());
      if (bridge == null) {
        ip.addAll(OverlayDevices.createBridge(overlay, overlay.mtu(mtu())));
      } else if (!OverlayDevices.hasAddresses(bridge, overlay)) {
        ip.addAll(OverlayDevices.move(overlay));
      } else {
        if (!bridge.linkAddress().equals(OverlayDevices.linkAddress(overlay.address()))) {
          host.announceChangesOfLinkAddress(overlay.bridge());
        }
        ip.add(OverlayDevices.setLinkAddress(overlay));
      }
      if (bridge == null || !present.containsKey(overlay.vxlan()) || !fits(overlay.vxlan(), port)) {
        ip.addAll(OverlayDevices.createVxlan(overlay, node, port, overlay.mtu(mtu())));
        fresh.add(overlay.vxlan());
      } else {
        present.remove(overlay.vxlan());
        ip.addAll(OverlayDevices.join(overlay));
      }
    }
    ip.addAll(0, present.keySet().stream().map(name -> "link del " + name).toList());
    configure(ip, overlays, port);
    protect.run();
    overlays.forEach(this::loosenRouting);
    overlays.forEach(this::enableIpv6);
    for (Overlay overlay : overlays) {
      List<Remote> known = fresh.contains(overlay.vxlan()) ? List.of() : remotes(overlay);
      entries(OverlayDevices.changes(known, overlay));
    }
  }

  /** Runs commands that create VXLAN devices, and explains a collision with another program. */
  private void configure(List<String> commands, List<Overlay> overlays, int port) {
    try {
      host.ip(commands);
    } catch (KernelException refused) {
      String error = String.valueOf(refused.getMessage());
      String taken;
      if (error.contains("VNI already exists")) {
        Set<String> present = host.links().ours().keySet();
        Overlay first =
            overlays.stream()
                .filter(overlay -> !present.contains(overlay.vxlan()))
                .findFirst()
                .orElseThrow(() -> refused);
        taken = "the VXLAN identifier " + first.vni() + " on UDP port " + port;
      } else if (error.contains("Address already in use")) {
        taken = "UDP port " + port;
      } else {
        throw refused;
      }
      throw new KernelException(
          "another program on this host, such as Docker swarm mode, uses "
              + taken
              + "; let the engine leave its swarm, or found this swarm with another --data-path-port (see docs/moving-from-docker.md)",
          refused);
    }
  }

  /**
   * Returns whether an existing VXLAN device has the right UDP port and source address. An earlier
   * swarm may have left the device with another port, or the node's address may have changed.
   */
  private boolean fits(String vxlan, int port) {
    return host.lines("ip", "-d", "link", "show", "dev", vxlan).stream()
        .anyMatch(words ->
            after(words, "dstport", "").equals(Integer.toString(port))
                && after(words, "local", "").equals(node.toString()));
  }

  /**
   * Creates and updates devices to get from one list of overlay networks to another. {@link
   * #removeGone} deletes the devices that are no longer needed.
   *
   * @param protect runs when the devices exist, and before a new device can send to other nodes
   */
  void change(List<Overlay> before, List<Overlay> after, int port, Runnable protect) {
    Map<Integer, Overlay> old = byVni(before);
    for (Overlay overlay : after) {
      Overlay known = old.get(overlay.vni());
      if (known == null) {
        int mtu = overlay.mtu(mtu());
        host.ip(OverlayDevices.createBridge(overlay, mtu));
        configure(OverlayDevices.createVxlan(overlay, node, port, mtu), List.of(overlay), port);
        loosenRouting(overlay);
        enableIpv6(overlay);
      } else if (!OverlayDevices.address(known).equals(OverlayDevices.address(overlay))
          || !OverlayDevices.ipv6(known).equals(OverlayDevices.ipv6(overlay))) {
        host.ip(OverlayDevices.move(overlay));
        enableIpv6(overlay);
      }
    }
    protect.run();
    for (Overlay overlay : after) {
      Overlay known = old.get(overlay.vni());
      List<Remote> remotes = known == null ? List.of() : known.remotes();
      entries(OverlayDevices.changes(remotes, overlay));
    }
  }

  /**
   * Changes two kernel settings of an overlay network's bridge, so that the kernel does not drop
   * valid packets.
   *
   * <p>Reverse path filtering is set to loose, because a task on several networks may reply through
   * the gateway of any of them. The routing of loopback addresses is enabled, because the host
   * connects to published ports from 127.0.0.1.
   */
  private void loosenRouting(Overlay overlay) {
    String settings = "/proc/sys/net/ipv4/conf/" + overlay.bridge();
    String script = "cd " + settings + " && echo 2 > rp_filter && echo 1 > route_localnet";
    host.run("sh", "-c", script);
  }

  /**
   * Adds the IPv6 address to the overlay's bridge, if the overlay has one. IPv6 is enabled
   * explicitly, because the host may disable it on new interfaces.
   */
  private void enableIpv6(Overlay overlay) {
    if (overlay.ipv6() != null) {
      for (String device : List.of(overlay.bridge(), overlay.vxlan())) {
        String setting = "/proc/sys/net/ipv6/conf/" + device + "/disable_ipv6";
        host.run("sh", "-c", "echo 0 > " + setting);
      }
      host.ip(OverlayDevices.addIpv6(overlay));
    }
  }

  void removeGone(List<Overlay> before, List<Overlay> after) {
    Map<Integer, Overlay> wanted = byVni(after);
    for (Overlay overlay : before) {
      if (!wanted.containsKey(overlay.vni())) {
        host.ip(OverlayDevices.remove(overlay));
      }
    }
  }

  private static Map<Integer, Overlay> byVni(List<Overlay> overlays) {
    Map<Integer, Overlay> byVni = new TreeMap<>();
    overlays.forEach(overlay -> byVni.put(overlay.vni(), overlay));
    return byVni;
  }

  /** Returns whether the name is that of a bridge or VXLAN device of the swarm. */
  static boolean isOurs(String name) {
    return name.matches("s4j[bx]\\d+");
  }

  /**
   * Returns the IPv4 addresses of each interface, except for the swarm's bridges and VXLAN devices.
   */
  Map<String, List<Ip>> interfaces() {
    Map<String, List<Ip>> found = new TreeMap<>();
    for (String[] words : host.lines("ip", "-o", "-4", "addr", "show")) {
      String address = after(words, "inet", "").replaceAll("/.*", "");
      if (words.length > 1 && !isOurs(words[1]) && !address.isEmpty()) {
        found.computeIfAbsent(words[1], _ -> new ArrayList<>()).add(Ip.parse(address));
      }
    }
    return found;
  }

  /**
   * Returns the MTU of overlay networks, which is the MTU of the interface with the node's address
   * minus the VXLAN overhead.
   */
  int mtu() {
    String listing =
        host.run("ip", "-o", "addr", "show", "to", node + (node.isV4() ? "/32" : "/128"));
    String[] words = listing.split("\\s+");
    if (words.length < 2) {
      throw new KernelException(
          "this host does not have the node's address "
              + node
              + ", and has no route through which NAT could translate that address; set advertise"
              + " or data-path-addr to an address of the host, and restart the node");
    }
    String link = host.run("ip", "-o", "link", "show", "dev", words[1]);
    int outer = Integer.parseInt(after(link.split("\\s+"), "mtu", Integer.toString(DEFAULT_MTU)));
    return Math.min(outer, 65_535) - OverlayDevices.OVERHEAD - Underlay.extraHeader(node);
  }

  /**
   * Returns the remote endpoints for which the overlay's VXLAN device has both a neighbor entry and
   * a forwarding entry.
   */
  private List<Remote> remotes(Overlay overlay) {
    Map<String, String> nodes = new TreeMap<>();
    for (String[] words : host.lines("bridge", "fdb", "show", "dev", overlay.vxlan())) {
      String dst = after(words, "dst", "");
      if (!dst.isEmpty()) {
        nodes.put(words[0], dst);
      }
    }
    List<Remote> found = new ArrayList<>();
    for (String[] words : host.lines("ip", "neigh", "show", "dev", overlay.vxlan())) {
      String link = after(words, "lladdr", "");
      String dst = nodes.get(link);
      if (dst != null) {
        Ip holder = OverlayDevices.holder(link);
        found.add(new Remote(Ip.parse(words[0]), holder, Ip.parse(dst)));
      }
    }
    found.sort(Comparator.comparing(Remote::address));
    return found;
  }

  private static void compareDevice(String name, @Nullable Link link, List<Difference> found) {
    if (link == null || !link.up()) {
      found.add(new Difference("device " + name, "up", link == null ? "" : "down"));
    }
  }

  private void compareRemotes(Overlay overlay, List<Difference> found) {
    Map<String, String> intended = new TreeMap<>();
    overlay.remotes().forEach(r -> intended.put(r.address().toString(), r.node().toString()));
    Map<String, String> actual = new TreeMap<>();
    remotes(overlay).forEach(r -> actual.put(r.address().toString(), r.node().toString()));
    Differences.add("entry of " + overlay.vxlan() + " for ", intended, actual, found);
  }

  private void entries(Entries changes) {
    host.ip(changes.ip());
    host.bridge(changes.bridge());
  }

  /**
   * Returns the differences between the host's devices and the devices that the given overlay
   * networks need.
   */
  List<Difference> differences(List<Overlay> overlays) {
    List<Difference> found = new ArrayList<>();
    Map<String, Link> present = host.links().ours();
    for (Overlay overlay : overlays) {
      Link vxlan = present.remove(overlay.vxlan());
      compareDevice(overlay.vxlan(), vxlan, found);
      if (vxlan != null) {
        compareRemotes(overlay, found);
        if (!vxlan.master().equals(overlay.bridge())) {
          found.add(
              new Difference("bridge of " + overlay.vxlan(), overlay.bridge(), vxlan.master()));
        }
      }
      Link bridge = present.remove(overlay.bridge());
      compareDevice(overlay.bridge(), bridge, found);
      if (bridge != null) {
        String place = "address of " + overlay.bridge();
        Differences.add(place, OverlayDevices.address(overlay), bridge.address(), found);
        Differences.add(
            "IPv6 " + place,
            OverlayDevices.ipv6(overlay),
            OverlayDevices.ipv6(bridge, overlay),
            found);
      }
    }
    present.keySet().forEach(name -> found.add(new Difference("device " + name, "", "up")));
    return found;
  }

  /**
   * Returns whether the VXLAN device of every overlay network exists and is attached to the
   * network's bridge.
   */
  boolean areJoined(List<Overlay> overlays) {
    Map<String, Link> present = host.links().ours();
    return overlays.stream()
        .allMatch(overlay -> {
          Link vxlan = present.get(overlay.vxlan());
          return vxlan != null && vxlan.master().equals(overlay.bridge());
        });
  }

  /** Removes all bridges and VXLAN devices of the swarm. */
  void removeAll() {
    host.ip(
        host.links().ours().keySet().stream()
            .sorted((a, b) -> b.compareTo(a))
            .map(d -> "link del " + d)
            .toList());
  }
}
