package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the kernel of one node shall do: the whole, not a change.
 *
 * @param revision orders configurations; a plane never goes back to a lower one
 * @param overlays the networks that a task of this node is attached to
 * @param published the published ports that are open on this node
 * @param tasksHere IPv4 addresses of the tasks that run on this node
 * @param tasks the tasks of this node that reach services by virtual addresses
 * @param keys from which the encryption of overlays is derived, the newest last
 * @param port UDP port of overlays; 0 for the one that the plane was built with
 * @param called ports of containers on overlays that programs of the host call
 * @param isolation what confines the tasks of scopes
 */
public record KernelConfig(
    long revision,
    List<Overlay> overlays,
    List<PublishedPort> published,
    Set<Ip> tasksHere,
    List<LocalTask> tasks,
    List<OverlayKey> keys,
    int port,
    Set<Target> called,
    Isolation isolation) {

  /** Copies all. */
  public KernelConfig {
    overlays = List.copyOf(overlays);
    published = List.copyOf(published);
    tasksHere = Set.copyOf(tasksHere);
    tasks = List.copyOf(tasks);
    keys = List.copyOf(keys);
    called = Set.copyOf(called);
  }

  /** One without tasks of scopes. */
  public KernelConfig(
      long revision,
      List<Overlay> overlays,
      List<PublishedPort> published,
      Set<Ip> tasksHere,
      List<LocalTask> tasks,
      List<OverlayKey> keys,
      int port,
      Set<Target> called) {
    this(revision, overlays, published, tasksHere, tasks, keys, port, called, Isolation.NONE);
  }

  /** One in which the host calls no container. */
  public KernelConfig(
      long revision,
      List<Overlay> overlays,
      List<PublishedPort> published,
      Set<Ip> tasksHere,
      List<LocalTask> tasks,
      List<OverlayKey> keys,
      int port) {
    this(revision, overlays, published, tasksHere, tasks, keys, port, Set.of());
  }

  /** With the port that the plane was built with. */
  public KernelConfig(
      long revision,
      List<Overlay> overlays,
      List<PublishedPort> published,
      Set<Ip> tasksHere,
      List<LocalTask> tasks,
      List<OverlayKey> keys) {
    this(revision, overlays, published, tasksHere, tasks, keys, 0);
  }

  /** Without any encryption. */
  public KernelConfig(
      long revision,
      List<Overlay> overlays,
      List<PublishedPort> published,
      Set<Ip> tasksHere,
      List<LocalTask> tasks) {
    this(revision, overlays, published, tasksHere, tasks, List.of());
  }

  /**
   * What of this is not in another configuration, so that a change costs no more than what it
   * concerns. Overlays and tasks are left as they are.
   */
  KernelConfig without(KernelConfig other) {
    return new KernelConfig(
        revision,
        overlays,
        ListDifference.of(other.published, published).added(),
        tasksHere == other.tasksHere
            ? Set.of()
            : tasksHere.stream()
                .filter(task -> !other.tasksHere.contains(task))
                .collect(Collectors.toUnmodifiableSet()),
        tasks,
        keys,
        port,
        called,
        isolation);
  }

  /** The same with other published ports. */
  KernelConfig withPublished(List<PublishedPort> ports) {
    return new KernelConfig(
        revision, overlays, ports, tasksHere, tasks, keys, port, called, isolation);
  }

  /** The same with other tasks. */
  KernelConfig withTasks(List<LocalTask> others) {
    return new KernelConfig(
        revision, overlays, published, tasksHere, others, keys, port, called, isolation);
  }

  /** A node without anything to do. */
  public static KernelConfig empty(long revision) {
    return new KernelConfig(revision, List.of(), List.of(), Set.of(), List.of());
  }

  /**
   * What confines the tasks of named scopes on a node.
   *
   * @param overlays the VXLAN identifiers of those overlays that belong to such scopes
   * @param nodes the addresses of all nodes, which these tasks call only at the following ports
   * @param engines the subnets of the bridges of all engines, none within another
   * @param mesh the ports that are published on all addresses of all nodes
   * @param routers the ports that routers publish in host mode
   * @param callers the addresses of nodes and routers on the ingress network
   * @param links the address on the ingress network of each such task that runs here and has one
   */
  public record Isolation(
      List<Integer> overlays,
      List<Ip> nodes,
      List<Subnet> engines,
      List<PublishedPort> mesh,
      List<PublishedPort> routers,
      List<Ip> callers,
      Map<NetworkNamespace, Ip> links) {

    /** For a node without such tasks. */
    public static final Isolation NONE =
        new Isolation(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), Map.of());

    /** Copies all. */
    public Isolation {
      overlays = List.copyOf(overlays);
      nodes = List.copyOf(nodes);
      engines = List.copyOf(engines);
      mesh = List.copyOf(mesh);
      routers = List.copyOf(routers);
      callers = List.copyOf(callers);
      links = Map.copyOf(links);
    }

    Isolation withOverlays(List<Integer> others) {
      return new Isolation(others, nodes, engines, mesh, routers, callers, links);
    }
  }

  /**
   * A network that spans nodes.
   *
   * @param vni its VXLAN identifier
   * @param subnet its addresses
   * @param address this node's own address on it, and the gateway of the tasks here
   * @param ipv6 the same of IPv6, with the length of the prefix; null if it has none
   * @param remotes its endpoints at other nodes, in the order of their addresses
   * @param encrypted whether packets between nodes are
   * @param internal whether it leads nowhere else; up to the runtime that gives tasks their routes
   * @param pathMtu the longest packet between nodes, where that is less than their interfaces say;
   *     else 0
   */
  public record Overlay(
      int vni,
      Subnet subnet,
      Ip address,
      @Nullable Subnet ipv6,
      List<Remote> remotes,
      boolean encrypted,
      boolean internal,
      int pathMtu) {
    /** Copies the list, and sorts it. */
    public Overlay {
      remotes = remotes.stream().sorted(Comparator.comparing(Remote::address)).toList();
    }

    /** One that is not internal, with packets as long as the nodes take. */
    public Overlay(
        int vni,
        Subnet subnet,
        Ip address,
        @Nullable Subnet ipv6,
        List<Remote> remotes,
        boolean encrypted) {
      this(vni, subnet, address, ipv6, remotes, encrypted, false, 0);
    }

    /** One of IPv4 alone that is not encrypted. */
    public Overlay(int vni, Subnet subnet, Ip address, List<Remote> remotes) {
      this(vni, subnet, address, null, remotes, false);
    }

    /** Whether an address is this node's own. */
    boolean isAt(Ip own) {
      return own.equals(address) || (ipv6 != null && own.equals(ipv6.address()));
    }

    /**
     * The longest packet that it carries as one.
     *
     * @param plain the same of overlays that are not encrypted
     */
    public int mtu(int plain) {
      int fitting = pathMtu == 0 ? plain : Math.min(plain, pathMtu - OverlayDevices.OVERHEAD);
      return encrypted ? fitting - Encryption.OVERHEAD : fitting;
    }

    /** The name of its bridge. */
    public String bridge() {
      return "s4jb" + vni;
    }

    /** The name of its VXLAN device. */
    public String vxlan() {
      return "s4jx" + vni;
    }
  }

  /**
   * An address on an overlay that is at another node.
   *
   * @param address the address of a task, or that node's own
   * @param link the IPv4 address of its holder, from which the link-layer address follows
   * @param node the node's address on the network between the nodes
   */
  public record Remote(Ip address, Ip link, Ip node) {
    /** An IPv4 address. */
    public Remote(Ip address, Ip node) {
      this(address, address, node);
    }
  }

  /**
   * A port that is open on this node.
   *
   * @param bind the only address on which it is open; null for all of the node's
   * @param protocol its protocol
   * @param port its number
   * @param targets who serves it; may be empty, and connections are then refused
   * @param weights the share of each target; empty if they take turns
   */
  public record PublishedPort(
      @Nullable Ip bind, Protocol protocol, int port, List<Target> targets, List<Integer> weights) {

    /** One whose targets take turns. */
    public PublishedPort(@Nullable Ip bind, Protocol protocol, int port, List<Target> targets) {
      this(bind, protocol, port, targets, List.of());
    }

    /** Copies the list. */
    public PublishedPort {
      targets = List.copyOf(targets);
      weights = List.copyOf(weights);
    }

    /** Where it is open, regardless of its backends. */
    PublishedPort withoutTargets() {
      return new PublishedPort(bind, protocol, port, List.of());
    }
  }

  /** Where a published port leads to. */
  public record Target(Ip address, int port) {}

  /**
   * A task that runs on this node.
   *
   * @param id its identity
   * @param namespace its network namespace
   * @param services the services on its networks
   * @param gateway this node on the network by which published ports lead to the task; null if its
   *     default route is to stay as it is
   * @param detour how its questions for names reach the node; null if they do by themselves
   */
  public record LocalTask(
      String id,
      NetworkNamespace namespace,
      List<VirtualService> services,
      @Nullable Ip gateway,
      @Nullable NameDetour detour) {
    /** Copies the list. */
    public LocalTask {
      services = List.copyOf(services);
    }

    /** One that asks the node for names by itself. */
    public LocalTask(
        String id,
        NetworkNamespace namespace,
        List<VirtualService> services,
        @Nullable Ip gateway) {
      this(id, namespace, services, gateway, null);
    }

    /** One that keeps its default route. */
    public LocalTask(String id, NetworkNamespace namespace, List<VirtualService> services) {
      this(id, namespace, services, null);
    }

    /** Whether a service has an IPv6 address. */
    boolean usesIpv6() {
      return services.stream().anyMatch(service -> !service.address().isV4());
    }
  }

  /**
   * A virtual address with all its ports.
   *
   * @param address the virtual address
   * @param endpoints addresses of the tasks behind it; may be empty
   * @param weights the share of each endpoint; empty if they take turns
   */
  public record VirtualService(Ip address, List<Ip> endpoints, List<Integer> weights) {

    /** One whose endpoints take turns. */
    public VirtualService(Ip address, List<Ip> endpoints) {
      this(address, endpoints, List.of());
    }

    /** Copies the list. */
    public VirtualService {
      endpoints = List.copyOf(endpoints);
      weights = List.copyOf(weights);
    }
  }
}
