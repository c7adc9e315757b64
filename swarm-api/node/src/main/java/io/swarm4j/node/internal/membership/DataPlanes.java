package io.swarm4j.node.internal.membership;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.LoopbackLease;
import io.swarm4j.node.internal.Advertised;
import io.swarm4j.node.internal.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Checks that all nodes of a swarm use the same kind of data plane. */
public final class DataPlanes {

  private DataPlanes() {}

  /** Refuses addresses that the data plane of the node's runtime cannot use. */
  public static void requireAddress(NodeSettings settings) {
    NodeNetwork own = settings.runtime().network();
    if (own != null) {
      place(own, settings);
    }
  }

  /** Tells a data plane the node's data path; returns the address of the node. Looks names up. */
  public static String place(NodeNetwork own, NodeSettings settings) {
    String node =
        own.address().isEmpty()
            ? lookUp("advertise", Advertised.address(settings, 0).host())
            : own.address();
    String data = settings.dataAddress();
    own.useDataPath(data == null || data.equals(node) ? node : lookUp("dataAddress", data));
    return node;
  }

  private static String lookUp(String setting, String host) {
    try {
      return Ip.of(InetAddress.getByName(host)).toString();
    } catch (UnknownHostException unknown) {
      throw new InvalidSpecException(
          List.of(
              new Fault(
                  Fault.Code.INVALID,
                  "SwarmNode." + setting,
                  host,
                  "an IP address, a network interface of this host, or a name that is known here")));
    }
  }

  /**
   * Refuses to join a swarm with another data plane.
   *
   * @param given the address that the swarm gave the node; empty where nodes have their own
   */
  public static void requireSame(NodeSettings settings, String given) {
    requireNoOther(settings, given);
    if (settings.runtime().network() == null && given.isEmpty() && LoopbackLease.isSupported()) {
      throw new ConflictException(
          "the kernels of this swarm's nodes carry its networks: start this node with the kernel's"
              + " data plane, too (--runtime docker --data-plane kernel)");
    }
  }

  /** The same for a member; one that was restored from a backup has yet to learn its address. */
  public static void requireNoOther(NodeSettings settings, String given) {
    if (settings.runtime().network() != null && !given.isEmpty()) {
      throw new ConflictException(
          "this swarm carries its networks in user space, as its first manager was told to: start"
              + " this node without the kernel's data plane (--data-plane user-space)");
    }
  }
}
