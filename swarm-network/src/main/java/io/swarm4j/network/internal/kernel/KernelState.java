package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes everything that the swarm configures in a node's kernel: devices, routes,
 * nftables tables, iptables rules, traffic control filters and IPsec. All methods block, and this
 * class is not thread-safe.
 */
final class KernelState {
  private static final Logger log = LoggerFactory.getLogger(KernelState.class);

  private final NamespaceTools host;
  private final int defaultPort;
  private final HostDevices devices;
  private final TaskNamespaces tasks;
  private final IngressLinks links;
  private final NftChanges session;
  private final Ipsec ipsec;
  private final Gates gates;
  private final HostFirewall firewall;
  private final HostRouting routing;

  private Ip node;
  private Ip local;
  private int probes;
  private int idleRounds;

  /**
   * The configuration from which IPsec was last set up. It is newer than the applied configuration
   * while a later step keeps failing, and a repair must not go back to older keys then.
   */
  private KernelConfig keyed = KernelConfig.empty(0);

  /** Whether the kernel supports the nftables features that {@link StaleFlows} needs. */
  private boolean movesFlows;

  KernelState(NetworkNamespace namespace, Ip node, int defaultPort, CommandRunner commands) {
    this.host = new NamespaceTools(namespace, commands);
    this.node = node;
    this.local = node;
    this.defaultPort = defaultPort;
    this.devices = new HostDevices(host, node);
    this.tasks = new TaskNamespaces(host);
    this.links = new IngressLinks(host, devices);
    this.session = commands.nft(namespace);
    this.ipsec = new Ipsec(namespace, commands);
    this.gates = new Gates(host);
    this.firewall = new HostFirewall(host);
    this.routing = new HostRouting(host);
  }

  /**
   * Sets the addresses for overlay traffic, as described at {@link KernelPlane#useDataPath}. They
   * take effect with the next {@link #replace}.
   */
  void useDataPath(Ip own, Ip advertised, int probePort) {
    node = advertised;
    local = own;
    probes = probePort;
    devices.sendFrom(own);
  }

  HostDevices devices() {
    return devices;
  }

  TaskNamespaces tasks() {
    return tasks;
  }

  /** Returns the sockets on which programs of the host listen. */
  HostListeners listeners() {
    return host.listeners();
  }

  /**
   * Applies a configuration in full, replacing whatever the swarm has configured in the kernel
   * before.
   */
  void replace(KernelConfig config) {
    keyed = config;
    EncryptionTable encrypted = encryptionTable(config);
    if (!encrypted.networks().isEmpty()) {
      ipsec.replace(encryption(config), encrypted);
    }
    IsolationTable isolation = isolation(config);
    if (!isolation.isEmpty()) {
      host.nft(isolation.create());
    }
    devices.replace(config.overlays(), port(config), () -> gates.replace(config));
    if (encrypted.networks().isEmpty()) {
      ipsec.remove();
    }
    if (isolation.isEmpty()) {
      removeIsolation();
    }
    links.change(Isolation.NONE, config);
    tasks.connect(config.tasks(), config);
    host.nft(NatTable.ofHost(config).create(true));
    NatTable ipv6 = NatTable.ofHostIpv6(config);
    if (!ipv6.isEmpty()) {
      host.nft(ipv6.create(true));
    } else {
      removeIpv6();
    }
    routing.put(config.overlays());
    tryToAdd(
        FlowTimeouts.inHost(),
        "cannot set the timeouts of connection tracking, so half-closed connections will be dropped"
            + " after a minute of silence");
    tryToAdd(
        DroppedQueries.create(),
        "cannot add the nftables rules that monitor DNS queries, so the doctor will not detect a"
            + " firewall that drops them");
    if (probes != 0) {
      tryToAdd(
          ProbeChain.create(Family.of(local), port(config), probes),
          "cannot add the nftables rule that receives probes of the data path, so the doctor will"
              + " report this node as unreachable");
    }
    followFlows(NatTable.ofHost(config));
    firewall.open();
    tasks.replace(config.tasks(), movesFlows);
  }

  private Encryption encryption(KernelConfig config) {
    return Encryption.of(node, local, port(config), config);
  }

  private EncryptionTable encryptionTable(KernelConfig config) {
    return EncryptionTable.of(config, port(config), Family.of(local));
  }

  private IsolationTable isolation(KernelConfig config) {
    return new IsolationTable(config.isolation(), port(config));
  }

  private void removeIsolation() {
    if (host.table("inet", IsolationTable.NAME) != null) {
      host.nft(IsolationTable.removal());
    }
  }

  private int port(KernelConfig config) {
    return config.port() == 0 ? defaultPort : config.port();
  }

  /**
   * Recreates the IPsec security associations that have sent half of the 2^32 packets after which
   * they would stop sending. Returns how many were recreated. See {@link Ipsec#renewWorn}.
   */
  int renewWornAssociations(KernelConfig inForce) {
    return ipsec.renewWorn(encryption(inForce));
  }

  /**
   * Returns the reason why this host cannot encrypt overlay networks, or an empty string if it can.
   */
  String noEncryption() {
    String lack = ipsec.checkSupport(Family.of(local));
    return lack.isEmpty() ? gates.checkSupport() : lack;
  }

  /**
   * Returns the reason why this host cannot use IPv6 on overlay networks, or an empty string if it
   * can.
   */
  String noIpv6() {
    try {
      host.run("sh", "-c", "cd /proc/sys/net/ipv6");
      host.run("ip", "-6", "rule", "show");
      host.checkNft(new NatTable(Family.V6, Map.of()).create(true));
      return "";
    } catch (KernelException refused) {
      return String.valueOf(refused.getMessage()).strip();
    }
  }

  /** Returns the parts of the host's tables for NAT and isolation, and the gates, that are lost. */
  List<Difference> lostRules(KernelConfig inForce) {
    List<Difference> lost = new ArrayList<>(MissingRules.find(host, hostTables(inForce)));
    lost.addAll(gates.differences(inForce));
    return lost;
  }

  private List<String> hostTables(KernelConfig config) {
    List<String> commands = new ArrayList<>(NatTable.ofHost(config).create(true));
    NatTable ipv6 = NatTable.ofHostIpv6(config);
    if (!ipv6.isEmpty()) {
      commands.addAll(ipv6.create(true));
    }
    if (!isolation(config).isEmpty()) {
      commands.addAll(isolation(config).create());
    }
    return commands;
  }

  /** Restores the IPsec states, policies and rules, and returns those that were lost. */
  List<Difference> restoreEncryption() {
    Encryption wanted = encryption(keyed);
    EncryptionTable table = encryptionTable(keyed);
    List<Difference> lost = ipsec.differences(wanted, table);
    if (!lost.isEmpty()) {
      ipsec.replace(wanted, table);
    }
    return lost;
  }

  /**
   * Restores missing or misplaced routes and iptables rules, and returns whether anything had to be
   * changed.
   */
  boolean restoreRules(KernelConfig inForce) {
    boolean routes = routing.restore(inForce.overlays());
    return firewall.open() || routes;
  }

  private void removeIpv6() {
    if (host.table(Family.V6) != null) {
      host.nft(Family.V6.removal());
    }
  }

  /**
   * Runs nft commands that add optional rules to the host's nftables table. If the kernel does not
   * support the rules, logs the message {@code otherwise} instead of failing.
   */
  private void tryToAdd(List<String> part, String otherwise) {
    try {
      host.nft(part);
    } catch (KernelException unsupported) {
      log.info("{}: {}", otherwise, unsupported.getMessage());
    }
  }

  private void followFlows(NatTable table) {
    List<String> commands = StaleFlows.createInHost();
    commands.addAll(StaleFlows.changesInHost(new NatTable(Family.V4, Map.of()), table));
    try {
      host.nft(commands);
      movesFlows = true;
    } catch (KernelException unsupported) {
      movesFlows = false;
      log.warn(
          "cannot add the nftables rules that move UDP flows, so existing flows will keep going to"
              + " tasks that have stopped: {}",
          unsupported.getMessage());
    }
  }

  /**
   * Applies only the differences between the currently applied configuration {@code before} and the
   * configuration {@code after}.
   */
  void change(KernelConfig before, KernelConfig after) {
    idleRounds = 0;
    keyed = after;
    Encryption last = encryption(before);
    Encryption next = encryption(after);
    EncryptionTable table = encryptionTable(before);
    EncryptionTable nextTable = encryptionTable(after);
    ipsec.begin(last, next, table, nextTable);
    // Isolates both the old and the new networks during the change. A tenant's network must be
    // isolated for as long as its bridge exists, and the bridges are only created and deleted
    // below.
    IsolationTable both = isolation(after).withOverlaysOf(isolation(before));
    change(isolation(before), both);
    // Changes the devices before the NAT rules. Traffic to removed endpoints then stops before the
    // NAT rules begin to send traffic to new endpoints.
    devices.change(
        before.overlays(), after.overlays(), port(after), () -> gates.change(before, after));
    routing.change(before.overlays(), after.overlays());
    NatTable old = NatTable.ofHost(before.without(after));
    NatTable fresh = NatTable.ofHost(after.without(before));
    List<String> changes = old.changesTo(fresh);
    if (movesFlows) {
      changes.addAll(StaleFlows.changesInHost(old, fresh));
    }
    if (!changes.isEmpty()) {
      session.apply(changes);
    }
    changeHostIpv6(NatTable.ofHostIpv6(before), NatTable.ofHostIpv6(after));
    links.change(before.isolation(), after);
    tasks.change(before, after);
    devices.removeGone(before.overlays(), after.overlays());
    change(both, isolation(after));
    ipsec.end(last, next, table, nextTable);
  }

  private void change(IsolationTable before, IsolationTable after) {
    List<String> changes = before.changesTo(after);
    if (changes.containsAll(IsolationTable.removal())) {
      // Runs the commands in a separate nft process, because they delete or recreate a table. Such
      // changes never use the long-lived nft process.
      host.nft(changes);
    } else if (!changes.isEmpty()) {
      session.apply(changes);
    }
  }

  /**
   * Changes the host's nftables table for IPv6 from {@code before} to {@code after}. The table is
   * created if {@code before} is empty.
   */
  private void changeHostIpv6(NatTable before, NatTable after) {
    if (!before.equals(after)) {
      host.nft(before.isEmpty() ? after.create(true) : before.changesTo(after));
    }
  }

  /** Returns the differences between the kernel's actual state and the given configuration. */
  List<Difference> differences(KernelConfig config) {
    List<Difference> found = new ArrayList<>();
    found.addAll(devices.differences(config.overlays()));
    found.addAll(tasks.differences(config));
    found.addAll(ipsec.differences(encryption(config), encryptionTable(config)));
    Differences.add("nftables of the host", host, NatTable.ofHost(config), found);
    found.addAll(isolation(config).differences(host));
    found.addAll(MissingRules.inChains(host, hostTables(config)));
    found.addAll(gates.differences(config));
    found.addAll(links.differences(config.isolation()));
    found.addAll(firewall.differences());
    found.addAll(routing.differences(config.overlays()));
    Differences.add("nftables of the host for IPv6", host, NatTable.ofHostIpv6(config), found);
    return found;
  }

  /**
   * Removes everything that the swarm has configured on the host. The tables in the tasks'
   * namespaces disappear together with those namespaces.
   */
  void remove() {
    firewall.close();
    devices.removeAll(); // The traffic must end before the rules that protect it.
    ipsec.remove();
    gates.remove();
    host.nft(Family.V4.removal());
    removeIpv6();
    removeIsolation();
    ProbeChain.remove(host);
    routing.remove();
  }

  /**
   * Closes the nft processes that have been unused during the last few calls of this method. {@link
   * KernelPlane} calls this method periodically after a configuration change.
   *
   * @return whether an nft process may still be running, in which case the method must be called
   *     again
   */
  boolean closeIdleSessions() {
    tasks.closeIdleSessions();
    if (++idleRounds <= TaskNamespaces.IDLE_ROUNDS) {
      return true;
    }
    session.close(); // Closes the idle nft session. The next change reopens it.
    return false;
  }

  void close() {
    session.close();
    tasks.close();
  }
}
