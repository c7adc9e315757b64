package io.swarm4j.node.internal.membership;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.LoopbackLease;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Passes a node's addresses to its data plane, and checks that the node uses the same kind of data
 * plane as the rest of its swarm.
 */
public final class DataPlanes {

  private DataPlanes() {}

  /**
   * Checks that the node's configured addresses can be resolved and used for the traffic of tasks.
   * Does nothing if the node's runtime has no data plane of its own.
   */
  public static void requireAddress(NodeSettings settings) {
    NodeNetwork own = settings.runtime().network();
    if (own != null) {
      configureDataPath(own, settings);
    }
  }

  /**
   * Passes the node's data path address to the data plane, and returns the IP address of the node.
   * This method may block on a DNS lookup.
   */
  public static String configureDataPath(NodeNetwork own, NodeSettings settings) {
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
                  "an IP address, a network interface of this host, or a host name that this host"
                      + " can resolve")));
    }
  }

  /**
   * Checks that a joining node uses the same kind of data plane as the swarm, either kernel or user
   * space.
   *
   * @param given the address that the swarm assigned to the node. It is empty if the swarm uses the
   *     kernel data plane, because only the user-space data plane assigns such addresses
   */
  public static void requireSame(NodeSettings settings, String given) {
    requireNoOther(settings, given);
    if (settings.runtime().network() == null && given.isEmpty() && LoopbackLease.isSupported()) {
      throw new ConflictException(
          "this swarm uses the kernel data plane; start this node with the kernel data plane, too"
              + " (--runtime docker --data-plane kernel)");
    }
  }

  /**
   * Rejects a node that uses the kernel data plane in a swarm that uses the user-space data plane.
   *
   * <p>Unlike {@link #requireSame}, this method does not take an empty {@code given} as proof that
   * the swarm uses the kernel data plane. A manager that was restored from a backup has not learned
   * its address yet.
   *
   * @param given the address that the swarm assigned to the node, or an empty string. Only a swarm
   *     with the user-space data plane assigns addresses
   */
  public static void requireNoOther(NodeSettings settings, String given) {
    if (settings.runtime().network() != null && !given.isEmpty()) {
      throw new ConflictException(
          "this swarm uses the user-space data plane, which was chosen when its first manager"
              + " started; start this node with the user-space data plane, too (--data-plane"
              + " user-space). The kernel data plane needs a new swarm, which you start with an empty"
              + " data directory");
    }
  }
}
