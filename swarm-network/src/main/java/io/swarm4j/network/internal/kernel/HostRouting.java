package io.swarm4j.network.internal.kernel;

import static io.swarm4j.network.internal.kernel.NamespaceTools.after;

import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Maintains the routes to overlay networks in a separate routing table. An overlay's subnet may
 * overlap with a network of the host, and the host's own traffic must keep using the host's routes.
 * All methods block.
 *
 * <p>The table is used for packets that {@link Steering} has marked, and for packets whose source
 * is the node's address on an overlay. It is also the last resort for the host's own packets. An
 * unmarked packet is never forwarded into an overlay, so the overlays stay isolated if the host
 * loses its nftables rules.
 */
final class HostRouting {
  private static final String TABLE = "5344";

  /**
   * The common prefix of the high-priority {@code ip rule} entries. Their priority of 100 puts them
   * before the host's main table and before the rules of most VPNs.
   */
  private static final String FIRST = "pref 100 from ";

  /**
   * The low-priority routing rule that applies the overlay routes to the host's own packets if they
   * have no other route. It is needed because such a packet must have some route before {@link
   * Steering} can mark it for an overlay network.
   */
  private static final String LAST = "pref 40000 from all iif lo";

  /**
   * The table of routes that lead to each overlay through a gateway that does not exist. A host
   * without a default route needs them, because {@code rp_filter} lets it forward a task's packet
   * only if there is a route back to the task.
   */
  private static final String DEAD_ENDS = "5345";

  /** The IPv4 dummy address of RFC 7600, which no machine has. */
  private static final String NO_GATEWAY = "192.0.0.8";

  private static final String LISTING =
      "ip $0 route show table main proto kernel | sed 's/^/main /'; for table; do"
          + " ip $0 rule show table $table;"
          + " ip $0 route show table $table 2> /dev/null | sed \"s/^/$table /\"; done";

  /**
   * The input for {@code ip -batch} that lists the same rules and routes as {@link #LISTING}, but
   * needs only one process. The output is never parsed, only compared with earlier output.
   */
  private static final String QUICK_LISTING =
      "rule show\nroute show table main proto kernel\nroute show table " + TABLE + "\n";

  private final NamespaceTools host;

  /**
   * The input of the last successful routing check for each address family. It consists of the
   * desired rules and routes, followed by the output of the {@link #QUICK_LISTING} commands. The
   * full check is skipped while this text is unchanged.
   */
  private final Map<Family, String> agreed = new EnumMap<>(Family.class);

  HostRouting(NamespaceTools host) {
    this.host = host;
  }

  /**
   * Makes the routing rules and routes match the given overlay networks, and returns whether
   * anything had to be changed.
   */
  boolean put(List<Overlay> overlays) {
    boolean changed = put(Family.V4, overlays);
    return hasIpv6(overlays) ? put(Family.V6, overlays) || changed : changed;
  }

  /**
   * Restores the routing rules and routes like {@link #put}, but is cheaper if nothing has changed
   * since the last call. Returns whether anything had to be changed.
   */
  boolean restore(List<Overlay> overlays) {
    boolean changed = restore(Family.V4, overlays);
    return hasIpv6(overlays) ? restore(Family.V6, overlays) || changed : changed;
  }

  private boolean restore(Family family, List<Overlay> overlays) {
    String queries =
        QUICK_LISTING + (family == Family.V4 ? "route show table " + DEAD_ENDS + "\n" : "");
    String seen;
    try {
      seen =
          wanted(family, overlays)
              + host.commands()
                  .run(host.namespace().command("ip", option(family), "-batch", "-"), queries);
    } catch (KernelException noTable) {
      return put(family, overlays);
    }
    if (!seen.equals(agreed.get(family)) && put(family, overlays)) {
      return true;
    }
    agreed.put(family, seen);
    return false;
  }

  /**
   * Updates the routing rules and routes if the overlay networks {@code after} need other entries
   * than {@code before}.
   */
  void change(List<Overlay> before, List<Overlay> after) {
    // Writes the entries for both IPv4 and IPv6, even if only one family has changed. A bridge
    // loses all of its routes when either of its addresses changes.
    if (Stream.of(Family.values()).anyMatch(of -> !wanted(of, before).equals(wanted(of, after)))) {
      put(Family.V4, after);
      if (hasIpv6(before) || hasIpv6(after)) {
        put(Family.V6, after);
      }
    }
  }

  void remove() {
    put(Family.V4, List.of());
    try {
      put(Family.V6, List.of());
    } catch (KernelException noIpv6) {
      // The host does not support IPv6, so there are no IPv6 routes to remove.
    }
  }

  /**
   * Returns the differences between the host's routing rules and routes and those that the given
   * overlay networks need.
   */
  List<Difference> differences(List<Overlay> overlays) {
    List<Difference> found = new ArrayList<>();
    for (Family family : hasIpv6(overlays) ? List.of(Family.values()) : List.of(Family.V4)) {
      Set<String> wanted = wanted(family, overlays);
      Set<String> present = actualEntries(family);
      without(wanted, present).forEach(entry -> found.add(new Difference(entry, "present", "")));
      without(present, wanted).forEach(entry -> found.add(new Difference(entry, "", "present")));
    }
    return found;
  }

  private static boolean hasIpv6(List<Overlay> overlays) {
    return overlays.stream().anyMatch(overlay -> overlay.ipv6() != null);
  }

  /**
   * Makes the rules and routes of one address family match the overlay networks, and returns
   * whether anything changed. New entries are added before old entries are deleted, so traffic
   * continues while a route moves out of the main table.
   */
  private boolean put(Family family, List<Overlay> overlays) {
    Set<String> wanted = wanted(family, overlays);
    Set<String> present = actualEntries(family);
    List<String> commands = new ArrayList<>();
    for (String entry : without(wanted, present)) {
      // Adds each routing rule with "protocol kernel". systemd-networkd deletes the rules that it
      // did not create, unless they have that protocol.
      commands.add(
          entry.startsWith("rule")
              ? entry.replaceFirst(" ", " add ") + " protocol kernel"
              : entry.replaceFirst(" ", " replace "));
    }
    without(present, wanted).forEach(entry -> commands.add(entry.replaceFirst(" ", " del ")));
    host.ip(option(family), commands);
    return !commands.isEmpty();
  }

  /**
   * Returns the desired rules and routes as {@code ip} commands without the verb, such as {@code
   * add} or {@code del}.
   */
  private static Set<String> wanted(Family family, List<Overlay> overlays) {
    Set<String> entries = new TreeSet<>();
    for (Overlay overlay : overlays) {
      Subnet subnet = family == Family.V4 ? overlay.subnet() : overlay.ipv6();
      if (subnet != null) {
        entries.add(route(subnet.first() + "/" + subnet.prefix(), overlay.bridge(), TABLE));
        entries.add(rule(FIRST + (family == Family.V4 ? overlay.address() : subnet.address())));
        entries.add(rule(FIRST + "all fwmark " + Steering.BIT + "/" + Steering.BIT));
        entries.add(rule(LAST));
        if (family == Family.V4) {
          // This rule routes the host's own connections to its published ports.
          entries.add(rule(FIRST + "127.0.0.0/8"));
          entries.add(rule("pref 40001 from all", DEAD_ENDS));
          entries.add(route(subnet.first() + "/" + subnet.prefix(), overlay.bridge(), DEAD_ENDS));
        }
      }
    }
    return entries;
  }

  /**
   * Lists the swarm's routing rules and routes that currently exist in the kernel. The list
   * includes any route to one of the swarm's bridges in the main routing table. Such a route
   * appears when another program has created or configured the bridge.
   */
  private Set<String> actualEntries(Family family) {
    Set<String> entries = new TreeSet<>();
    for (String[] words : host.lines("sh", "-c", LISTING, option(family), TABLE, DEAD_ENDS)) {
      String device = after(words, "dev", "");
      if (words[0].matches("\\d+:")) {
        String listed = String.join(" ", words).replaceFirst(":", "");
        String table = after(words, "lookup", "").equals(DEAD_ENDS) ? DEAD_ENDS : TABLE;
        entries.add(rule("pref " + listed.replaceFirst(" lookup .*", ""), table));
      } else if (HostDevices.isOurs(device) && !words[1].startsWith("fe80:")) {
        entries.add(route(words[1], device, words[0]));
      }
    }
    return entries;
  }

  private static String rule(String selector) {
    return rule(selector, TABLE);
  }

  private static String rule(String selector, String table) {
    return "rule " + selector + " table " + table;
  }

  private static String route(String subnet, String device, String table) {
    String gateway = table.equals(DEAD_ENDS) ? " via " + NO_GATEWAY + " onlink" : "";
    return "route " + subnet + gateway + " dev " + device + " table " + table;
  }

  private static String option(Family family) {
    return family == Family.V4 ? "-4" : "-6";
  }

  private static List<String> without(Set<String> all, Set<String> others) {
    return all.stream().filter(entry -> !others.contains(entry)).toList();
  }
}
