package io.swarm4j.network.dataplane.kernel;

import static io.swarm4j.network.dataplane.kernel.NamespaceTools.after;

import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the routes to overlays in a routing table of their own, so that the host's own traffic to
 * the same addresses takes the host's routes. Blocks.
 *
 * <p>The table is used for packets that {@link Steering} has marked, for those from the node's
 * address on an overlay, and last for those to which the host has no route at all.
 */
final class HostRouting {
  private static final String TABLE = "5344";

  /** Before the host's main table, and the rules of most VPNs. */
  private static final String FIRST = "pref 100 from ";

  /** A packet needs some route before it can be marked, and its source one to pass rp_filter. */
  private static final String LAST = "pref 40000 from all";

  private static final String LISTING =
      "ip $0 rule show table $1; ip $0 route show table main proto kernel | sed 's/^/main /';"
          + " ip $0 route show table $1 2> /dev/null | sed 's/^/own /'";

  /** The same entries from one process instead of six, in a form that is only compared. */
  private static final String GLANCE =
      "rule show table "
          + TABLE
          + "\nroute show table main proto kernel\nroute show table "
          + TABLE
          + "\n";

  private final NamespaceTools host;

  /** What was wanted and what a glance showed, when the two last agreed. */
  private final Map<Family, String> agreed = new EnumMap<>(Family.class);

  HostRouting(NamespaceTools host) {
    this.host = host;
  }

  /** Makes rules and routes those of these overlays; returns whether they were others. */
  boolean put(List<Overlay> overlays) {
    boolean changed = put(Family.V4, overlays);
    return hasIpv6(overlays) ? put(Family.V6, overlays) || changed : changed;
  }

  /** The same at less cost where nothing has changed since the last call. */
  boolean restore(List<Overlay> overlays) {
    boolean changed = restore(Family.V4, overlays);
    return hasIpv6(overlays) ? restore(Family.V6, overlays) || changed : changed;
  }

  private boolean restore(Family family, List<Overlay> overlays) {
    String seen;
    try {
      seen =
          wanted(family, overlays)
              + host.commands()
                  .run(host.namespace().command("ip", option(family), "-batch", "-"), GLANCE);
    } catch (KernelException noTable) {
      return put(family, overlays);
    }
    if (!seen.equals(agreed.get(family)) && put(family, overlays)) {
      return true;
    }
    agreed.put(family, seen);
    return false;
  }

  /** Turns those of some overlays into those of others. */
  void change(List<Overlay> before, List<Overlay> after) {
    // A bridge that gets another address of one family loses its routes of both.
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
      // then there is nothing of it
    }
  }

  /** What differs from what these overlays need. */
  List<Difference> differences(List<Overlay> overlays) {
    List<Difference> found = new ArrayList<>();
    for (Family family : hasIpv6(overlays) ? List.of(Family.values()) : List.of(Family.V4)) {
      Set<String> wanted = wanted(family, overlays);
      Set<String> present = present(family);
      without(wanted, present).forEach(entry -> found.add(new Difference(entry, "present", "")));
      without(present, wanted).forEach(entry -> found.add(new Difference(entry, "", "present")));
    }
    return found;
  }

  private static boolean hasIpv6(List<Overlay> overlays) {
    return overlays.stream().anyMatch(overlay -> overlay.ipv6() != null);
  }

  /** What is new comes first: traffic continues while a route moves out of the main table. */
  private boolean put(Family family, List<Overlay> overlays) {
    Set<String> wanted = wanted(family, overlays);
    Set<String> present = present(family);
    List<String> commands = new ArrayList<>();
    for (String entry : without(wanted, present)) {
      // systemd-networkd deletes the rules of others, unless they are the kernel's.
      commands.add(
          entry.startsWith("rule")
              ? entry.replaceFirst(" ", " add ") + " protocol kernel"
              : entry.replaceFirst(" ", " replace "));
    }
    without(present, wanted).forEach(entry -> commands.add(entry.replaceFirst(" ", " del ")));
    host.ip(option(family), commands);
    return !commands.isEmpty();
  }

  /** Rules and routes in the words of {@code ip}, without a verb. */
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
          entries.add(rule(FIRST + "127.0.0.0/8")); // the host's calls of its published ports
        }
      }
    }
    return entries;
  }

  /** With the routes that the main table has to bridges which others made or configured. */
  private Set<String> present(Family family) {
    Set<String> entries = new TreeSet<>();
    for (String[] words : host.lines("sh", "-c", LISTING, option(family), TABLE)) {
      String device = after(words, "dev", "");
      if (words[0].matches("\\d+:")) {
        String listed = String.join(" ", words).replaceFirst(":", "");
        entries.add(rule("pref " + listed.replaceFirst(" lookup .*", "")));
      } else if (HostDevices.isOurs(device) && !words[1].startsWith("fe80:")) {
        entries.add(route(words[1], device, words[0].equals("own") ? TABLE : "main"));
      }
    }
    return entries;
  }

  private static String rule(String selector) {
    return "rule " + selector + " table " + TABLE;
  }

  private static String route(String subnet, String device, String table) {
    return "route " + subnet + " dev " + device + " table " + table;
  }

  private static String option(Family family) {
    return family == Family.V4 ? "-4" : "-6";
  }

  private static List<String> without(Set<String> all, Set<String> others) {
    return all.stream().filter(entry -> !others.contains(entry)).toList();
  }
}
