package io.swarm4j.node.internal.membership;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.store.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a node's addresses to its data plane, and checks that the node uses the same kind of data
 * plane as the rest of its swarm.
 */
public final class DataPlanes {

  /** The refusal of a node without the kernel's data plane in a swarm that uses it. */
  private static final String NEEDS_KERNEL =
      "this swarm uses the kernel data plane; start this node with the kernel data plane, too"
          + " (--runtime docker --data-plane kernel)";

  private static final Logger LOG = LoggerFactory.getLogger(DataPlanes.class);

  /**
   * The file in the data directory that has the id under which the node has run the kernel's data
   * plane.
   */
  private static final String KERNEL_MARK = "kernel-data-plane";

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
    String node = nodeAddress(own, settings);
    own.useDataPath(dataPath(node, settings));
    return node;
  }

  private static String nodeAddress(NodeNetwork own, NodeSettings settings) {
    return own.address().isEmpty()
        ? lookUp("advertise", Advertised.address(settings, 0).host())
        : own.address();
  }

  private static String dataPath(String node, NodeSettings settings) {
    String data = settings.dataAddress();
    return data == null || data.equals(node) ? node : lookUp("dataAddress", data);
  }

  /** Returns the IP versions of the other nodes' data paths, or both versions if none is known. */
  static List<Integer> ipVersions(State state, NodeId node) {
    List<Integer> used =
        state.nodes().stream()
            .filter(other -> !other.id().equals(node))
            .map(other -> other.description().dataPathAddress())
            .filter(address -> !address.isEmpty())
            .map(DataPlanes::ipVersion)
            .distinct()
            .toList();
    return used.isEmpty() ? List.of(4, 6) : used;
  }

  private static int ipVersion(String address) {
    return AddressTexts.isIpv6(address) ? 6 : 4;
  }

  /** Rejects a joining node whose kernel data plane has another address family than the swarm's. */
  public static void requireFamily(NodeSettings settings, List<Integer> ipVersions) {
    NodeNetwork own = settings.runtime().network();
    if (own != null) {
      familyProblem(dataPath(nodeAddress(own, settings), settings), ipVersions)
          .ifPresent(problem -> {
            throw new ConflictException(problem);
          });
    }
  }

  private static Optional<String> familyProblem(String address, List<Integer> ipVersions) {
    String family = "IPv" + ipVersions.getFirst();
    return ipVersions.contains(ipVersion(address))
        ? Optional.empty()
        : Optional.of(
            "the kernel's data plane of this swarm uses "
                + family
                + " between its nodes, but this node would use "
                + address
                + "; give the host an "
                + family
                + " address, and name it in --advertise-addr or --data-path-addr (advertise or data-path-addr in node.conf)");
  }

  /** Returns the reason why the data plane of a registering node does not fit its swarm. */
  public static Optional<String> refusal(
      State state, NodeId leader, NodeId node, NodeDescription description) {
    if (lacksKernel(description, state.node(leader))) {
      return Optional.of(NEEDS_KERNEL);
    }
    String address = description.dataPathAddress();
    Node known = state.node(node);
    return address.isEmpty()
            || (known != null && known.description().dataPathAddress().equals(address))
        ? Optional.empty()
        : familyProblem(address, ipVersions(state, node));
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
      throw new ConflictException(NEEDS_KERNEL);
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

  /**
   * Checks whether the leader runs the kernel's data plane, and a registering node runs the one in
   * user space.
   */
  private static boolean lacksKernel(NodeDescription node, @Nullable Node leader) {
    return leader != null
        && !leader.description().dataPathAddress().isEmpty()
        && node.relay() != null
        && node.dataPathAddress().isEmpty();
  }

  /** Records that a node runs the kernel's data plane, for {@link #requireAsBefore}. */
  public static void rememberKernel(NodeSettings settings, NodeId node) {
    try {
      if (!hasRunKernel(settings, node)) {
        Files.writeString(settings.directory().resolve(KERNEL_MARK), node.toString());
      }
    } catch (IOException failure) {
      LOG.debug("the data plane was not recorded, so only the leader will check it", failure);
    }
  }

  private static boolean hasRunKernel(NodeSettings settings, NodeId node) {
    try {
      return Files.readString(settings.directory().resolve(KERNEL_MARK)).equals(node.toString());
    } catch (IOException absent) {
      return false;
    }
  }

  /** Rejects a worker that has run the kernel's data plane, and now starts without it. */
  public static void requireAsBefore(NodeSettings settings, NodeId worker) {
    if (settings.runtime().network() == null && hasRunKernel(settings, worker)) {
      throw new ConflictException(NEEDS_KERNEL);
    }
  }

  /**
   * Rejects a node that would join managers on other machines with a loopback address for its
   * kernel data plane.
   */
  public static void requireReachable(NodeSettings settings, List<HostPort> managers) {
    loopbackProblem(settings)
        .filter(_ -> managers.stream().map(HostPort::host).noneMatch(AddressSelection::isLoopback))
        .ifPresent(problem -> {
          throw new ConflictException(problem);
        });
  }

  /**
   * Returns a message if the node's kernel data plane has a loopback address, which works only in a
   * swarm of one node.
   */
  public static Optional<String> loopbackProblem(NodeSettings settings) {
    NodeNetwork own = settings.runtime().network();
    if (own == null) {
      return Optional.empty();
    }
    String node = own.address().isEmpty() ? Advertised.address(settings, 0).host() : own.address();
    return Optional.of(Objects.requireNonNullElse(settings.dataAddress(), node))
        .filter(AddressSelection::isLoopback)
        .map(address ->
            "node "
                + settings.hostname()
                + " advertises "
                + address
                + " for the kernel's data plane, which other machines cannot reach; give the host an IPv4 address or an IPv6 address, and name it in the setting advertise or data-path-addr");
  }
}
