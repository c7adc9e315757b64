package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains each {@link Gate} of a host, and the nftables table that marks the packets of tenants
 * for their gates. All methods block, and this class is not thread-safe.
 *
 * <p>{@link IsolationTable} clears that mark when it checks a packet, and {@link NatTable} drops a
 * packet that still has the mark. A tenant therefore stays confined if the host loses one of the
 * three tables, or its whole ruleset.
 *
 * <p>An encrypted network always has gates. A tenant's network has none on a host that does not
 * support them.
 */
final class Gates {
  private static final Logger log = LoggerFactory.getLogger(Gates.class);
  private static final String TABLE = "bridge " + IsolationTable.NAME;
  private static final List<String> REMOVAL =
      List.of("add table " + TABLE, "delete table " + TABLE);

  private final NamespaceTools host;
  private boolean supported;
  private boolean warned;

  Gates(NamespaceTools host) {
    this.host = host;
  }

  /** Returns what the host lacks for gates, or an empty string if it supports them. */
  String checkSupport() {
    String feature = "nftables for bridges (CONFIG_NF_TABLES_BRIDGE)";
    try {
      host.checkNft(table(Set.of("02:42:00:00:00:00")));
      feature = "the program tc with BPF filters (CONFIG_NET_SCH_INGRESS, CONFIG_NET_CLS_BPF)";
      host.batch(Gate.probe().create(), "unshare", "--net", "tc", "-batch", "-");
      return "";
    } catch (KernelException refused) {
      return "the host lacks " + feature + ": " + refused.getMessage();
    }
  }

  /** Makes the gates match a configuration whose devices exist, whatever their current state. */
  void replace(KernelConfig config) {
    if (!supported && !config.isolation().overlays().isEmpty()) {
      String lack = checkSupport();
      supported = lack.isEmpty();
      if (!supported && !warned) {
        warned = true;
        log.warn(
            "a flush of this host's nftables rules would suspend the isolation of tenants (see"
                + " docs/securing-tenants.md#when-the-firewall-is-reloaded), because {}",
            lack);
      }
    }
    Set<String> gateways = gateways(config);
    if (!gateways.isEmpty()) {
      host.nft(table(gateways));
    }
    List<Gate> wanted = wanted(config);
    List<Gate> obsolete;
    try {
      obsolete = existing(possible(config).filter(gate -> !wanted.contains(gate)).toList());
    } catch (KernelException noTc) {
      log.debug("cannot list the traffic control filters of the overlay networks", noTc);
      obsolete = List.of();
    }
    tc(wanted, obsolete);
    if (gateways.isEmpty()) {
      remove();
    }
  }

  /** Changes the gates from one configuration to the next, whose devices must exist. */
  void change(KernelConfig before, KernelConfig after) {
    if (!supported
        && before.isolation().overlays().isEmpty()
        && !after.isolation().overlays().isEmpty()) {
      replace(after);
      return;
    }
    Set<String> gateways = gateways(after);
    if (!gateways.equals(gateways(before))) {
      host.nft(table(gateways));
    }
    ListDifference<Gate> gates = ListDifference.of(wanted(before), wanted(after));
    // The gates of a removed network stay until its devices are deleted.
    tc(
        gates.added(),
        gates.gone().stream().filter(gate -> possible(after).anyMatch(gate::equals)).toList());
  }

  /** Removes the nftables table. The gates disappear together with their devices. */
  void remove() {
    if (host.table("bridge", IsolationTable.NAME) != null) {
      host.nft(REMOVAL);
    }
  }

  /** Returns the gates and the parts of the nftables table that the host has lost. */
  List<Difference> differences(KernelConfig config) {
    List<Difference> found = new ArrayList<>(MissingRules.find(host, table(gateways(config))));
    List<Gate> wanted = wanted(config);
    for (Gate gate : ListDifference.of(wanted, existing(wanted)).gone()) {
      found.add(new Difference("tc filter " + gate.device() + " " + gate.hook(), "present", ""));
    }
    return found;
  }

  private List<Gate> existing(List<Gate> gates) {
    if (gates.isEmpty()) {
      return gates;
    }
    String disciplines = host.run("tc", "qdisc", "show");
    List<String> queries =
        gates.stream()
            .filter(gate -> disciplines.contains("clsact ffff: dev " + gate.device() + " "))
            .map(gate -> gate.command("show") + "\n")
            .toList();
    if (queries.isEmpty()) {
      return List.of();
    }
    String listing =
        host.commands()
            .run(host.namespace().command("tc", "-batch", "-"), String.join("", queries));
    return gates.stream().filter(gate -> listing.contains(gate.listedHandle())).toList();
  }

  private void tc(List<Gate> added, List<Gate> removed) {
    List<String> commands = new ArrayList<>();
    removed.forEach(gate -> commands.add(gate.command("delete")));
    added.forEach(gate -> commands.addAll(gate.create()));
    host.batch(commands, "tc", "-batch", "-");
  }

  private static Stream<Gate> possible(KernelConfig config) {
    return config.overlays().stream()
        .flatMap(of -> Stream.of(Gate.sending(of), Gate.receiving(of), Gate.leavingTenant(of)));
  }

  private List<Gate> wanted(KernelConfig config) {
    return Stream.concat(
            config.overlays().stream()
                .filter(Overlay::encrypted)
                .flatMap(overlay -> Stream.of(Gate.sending(overlay), Gate.receiving(overlay))),
            tenants(config).stream().map(Gate::leavingTenant))
        .toList();
  }

  private List<Overlay> tenants(KernelConfig config) {
    Set<Integer> ids = supported ? Set.copyOf(config.isolation().overlays()) : Set.of();
    return config.overlays().stream().filter(overlay -> ids.contains(overlay.vni())).toList();
  }

  /**
   * Returns the MAC addresses at which tenants reach the host. With IPv6, these include the
   * multicast address of the neighbor solicitations for the gateway. The table cannot match the
   * names of the bridges instead, because that needs an optional module of the kernel.
   */
  private Set<String> gateways(KernelConfig config) {
    Set<String> addresses = new TreeSet<>();
    for (Overlay overlay : tenants(config)) {
      addresses.add(OverlayDevices.linkAddress(overlay.address()));
      Subnet ipv6 = overlay.ipv6();
      if (ipv6 != null) {
        long bits = ipv6.address().lo();
        addresses.add(
            String.format(
                Locale.ROOT,
                "33:33:ff:%02x:%02x:%02x",
                bits >>> 16 & 0xff,
                bits >>> 8 & 0xff,
                bits & 0xff));
      }
    }
    return addresses;
  }

  /** Returns the nft commands that replace the table, or delete it if there are no gateways. */
  private static List<String> table(Set<String> gateways) {
    List<String> commands = new ArrayList<>(REMOVAL);
    if (!gateways.isEmpty()) {
      String mark = "meta mark set meta mark | " + Gate.TENANT_BIT;
      commands.add("table " + TABLE + " { comment \"made by swarm4j\"; }");
      commands.add("add set " + TABLE + " gateways { type ether_addr; }");
      commands.add("add element " + TABLE + " gateways { " + String.join(", ", gateways) + " }");
      commands.add("add chain " + TABLE + " input { type filter hook input priority 1000; }");
      commands.add("add rule " + TABLE + " input ether daddr @gateways " + mark);
    }
    return commands;
  }
}
