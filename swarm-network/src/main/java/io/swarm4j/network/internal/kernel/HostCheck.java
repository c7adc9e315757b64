package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Checks that a host meets the requirements of the kernel data plane, without changing anything on
 * the host.
 */
final class HostCheck {
  private static final String OLDEST_NFTABLES = "1.0.2";

  // These addresses are reserved for documentation. They appear only in rules that are checked and
  // never applied.
  private static final Subnet SUBNET = Subnet.parse("192.0.2.0/24");
  private static final Ip ADDRESS = Ip.parse("192.0.2.1");
  private static final List<Ip> TASKS = List.of(Ip.parse("192.0.2.2"), Ip.parse("192.0.2.3"));

  private HostCheck() {}

  /**
   * Checks the host's programs, privileges and nftables support. This method blocks.
   *
   * @throws KernelException if a requirement is not met; the message names the requirement and the
   *     remedy
   */
  static void require(NamespaceTools host) {
    String version;
    try {
      host.run("ip", "-o", "link", "show", "lo");
      host.run("ip", "rule", "show");
      version = host.run("nft", "--version").strip();
      host.run("nft", "list", "tables");
    } catch (KernelException unfit) {
      throw new KernelException(
          "the kernel's data plane needs root, iproute2 and nftables "
              + OLDEST_NFTABLES
              + " or later: "
              + unfit.getMessage(),
          unfit);
    }
    try {
      host.checkNft(hostTable().create(true));
      host.checkNft(taskTable().create(false));
    } catch (KernelException refused) {
      throw new KernelException(
          "the kernel's data plane needs nftables "
              + OLDEST_NFTABLES
              + " or later, and a kernel that supports NAT in nftables. This host has "
              + version
              + " and rejects the swarm's nftables rules; upgrade the nftables package or the"
              + " kernel, or use the user-space data plane: "
              + refused.getMessage(),
          refused);
    }
  }

  /**
   * Returns a sample of the NAT table for the host's network namespace, with every kind of entry.
   * The sample is used only to check that nftables accepts such rules.
   */
  private static NatTable hostTable() {
    List<Target> targets = TASKS.stream().map(task -> new Target(task, 80)).toList();
    List<PublishedPort> ports = new ArrayList<>();
    for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
      ports.add(new PublishedPort(null, protocol, 80, targets));
      ports.add(new PublishedPort(ADDRESS, protocol, 81, targets));
    }
    Overlay overlay = new Overlay(4097, SUBNET, ADDRESS, null, List.of(), false);
    return NatTable.ofHost(
        new KernelConfig(1, List.of(overlay), ports, Set.copyOf(TASKS), List.of()));
  }

  private static NatTable taskTable() {
    return NatTable.ofTask(Family.V4, List.of(new VirtualService(ADDRESS, TASKS)));
  }
}
