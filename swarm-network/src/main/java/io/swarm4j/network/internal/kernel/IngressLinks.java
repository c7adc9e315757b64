package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Manages the ingress network interfaces of the tasks in named scopes (tenants). Such an interface
 * accepts connections from nodes and from router services such as reverse proxies, but cannot open
 * any. An nftables table in the task's namespace enforces this, and is installed before the
 * interface is created. All methods block.
 *
 * <p>The node creates these interfaces instead of the Docker Engine. The Docker Engine would let
 * all containers on the network resolve each other's names, and would let any container claim a
 * name through its host name.
 */
final class IngressLinks {
  private static final String DEVICE = "ingress0";
  private static final String NAME = "swarm4j_ingress";
  private static final String TABLE = "inet " + NAME;

  private final NamespaceTools host;
  private final HostDevices devices;

  IngressLinks(NamespaceTools host, HostDevices devices) {
    this.host = host;
    this.devices = devices;
  }

  /**
   * Creates, updates and removes the tasks' interfaces on the ingress network so that they match
   * {@code config}. {@code before} holds the settings that are currently in effect.
   */
  void change(Isolation before, KernelConfig config) {
    Isolation after = config.isolation();
    before
        .links()
        .forEach((task, address) -> {
          if (!address.equals(after.links().get(task))) {
            TaskNamespaces.unlessGone(task, () -> remove(address));
          }
        });
    boolean sameCallers = before.callers().equals(after.callers());
    after
        .links()
        .forEach((task, address) -> {
          boolean known = address.equals(before.links().get(task));
          if (!known || !sameCallers) {
            TaskNamespaces.unlessGone(task, () -> put(task, address, known, config));
          }
        });
  }

  private void put(NetworkNamespace namespace, Ip address, boolean known, KernelConfig config) {
    NamespaceTools task = new NamespaceTools(namespace, host.commands());
    task.nft(guard(config.isolation().callers()));
    // Creates the interface only if it is missing, because it may be left from before a restart of
    // the node.
    if (!known && !isUpWithAddress(task, address)) {
      config.overlays().stream()
          .filter(overlay -> overlay.subnet().contains(address))
          .forEach(ingress -> create(task, address, ingress));
    }
  }

  /**
   * Returns the nft commands that recreate the table in a task's namespace. The table admits only
   * packets from {@code callers}, and lets only replies leave through the ingress interface.
   */
  static List<String> guard(List<Ip> callers) {
    String addresses = callers.stream().map(Ip::toString).collect(Collectors.joining(", "));
    String in = "add rule " + TABLE + " incoming iifname \"" + DEVICE + "\" ";
    String out = "add rule " + TABLE + " outgoing oifname \"" + DEVICE + "\" ";
    return List.of(
        "add table " + TABLE,
        "delete table " + TABLE,
        "table " + TABLE + " { comment \"made by swarm4j\"; }",
        "add set " + TABLE + " callers { type ipv4_addr; elements = { " + addresses + " }; }",
        "add chain " + TABLE + " incoming { type filter hook prerouting priority -300; }",
        in + "ip saddr @callers accept",
        in + "drop",
        "add chain " + TABLE + " outgoing { type filter hook postrouting priority 0; }",
        out + "ct direction reply accept",
        out + "drop");
  }

  private static boolean isUpWithAddress(NamespaceTools task, Ip address) {
    return task.links().all().stream()
        .filter(link -> link.name().equals(DEVICE) && link.up())
        .anyMatch(link -> link.address().startsWith(address + "/"));
  }

  private void create(NamespaceTools task, Ip address, Overlay ingress) {
    // Removes any old interface first. The interface of an exited task with this address may still
    // exist, because the kernel deletes it with a delay.
    remove(address);
    String mtu = " mtu " + ingress.mtu(devices.mtu());
    String end = hostEnd(address);
    String peer = DEVICE + mtu + " address " + OverlayDevices.linkAddress(address);
    host.ip(
        List.of(
            "link add " + end + mtu + " type veth peer name " + peer + " netns " + path(task),
            "link set " + end + " master " + ingress.bridge() + " up",
            "link set " + end + " type bridge_slave hairpin on"));
    task.ip(
        List.of(
            "addr add " + address + "/" + ingress.subnet().prefix() + " dev " + DEVICE,
            "link set " + DEVICE + " up"));
  }

  private static String path(NamespaceTools task) {
    return task.namespace().path();
  }

  private void remove(Ip address) {
    host.run("sh", "-c", "ip link del \"$0\" 2> /dev/null || true", hostEnd(address));
  }

  private static String hostEnd(Ip address) {
    return String.format(Locale.ROOT, "s4jv%08x", (int) address.lo());
  }

  /**
   * Compares each task's ingress network interface and nftables filter table with the desired
   * configuration, and returns the differences.
   */
  List<Difference> differences(Isolation isolation) {
    List<Difference> found = new ArrayList<>();
    isolation
        .links()
        .forEach((task, address) -> {
          List<Difference> ofTask = new ArrayList<>();
          TaskNamespaces.unlessGone(task, () -> compare(task, address, isolation, ofTask));
          if (task.exists()) { // Ignore a task that has exited, possibly during the check.
            found.addAll(ofTask);
          }
        });
    return found;
  }

  private void compare(
      NetworkNamespace namespace, Ip address, Isolation isolation, List<Difference> found) {
    NamespaceTools task = new NamespaceTools(namespace, host.commands());
    String place = "interface " + DEVICE + " of the task at " + address;
    Differences.add(place, "up", isUpWithAddress(task, address) ? "up" : "", found);
    Differences.add(
        place + ", caller ",
        isolation.callers().stream().collect(Collectors.toMap(Ip::toString, _ -> "")),
        NftListing.read(task.table("inet", NAME)).getOrDefault("callers", Map.of()),
        found);
  }
}
