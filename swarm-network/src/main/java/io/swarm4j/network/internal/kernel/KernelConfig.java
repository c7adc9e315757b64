package io.swarm4j.network.internal.kernel;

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
 * The complete desired network configuration of one node's kernel.
 *
 * <p>{@code KernelPlanner} computes a configuration from the swarm's state, and {@link KernelPlane}
 * applies it. A configuration is immutable, so any thread may use it. It describes the whole
 * desired state instead of a change, so {@code KernelPlane} can recover from a failure by applying
 * it again. The cost is that {@code KernelPlane} must compare consecutive configurations to find
 * what has changed.
 *
 * @param revision the revision of the swarm's state. A configuration never replaces one with a
 *     higher revision
 * @param overlays the overlay networks on which this node has an address
 * @param published the published ports that are open on this node
 * @param tasksHere the IPv4 addresses on overlay networks that are in use on this node
 * @param tasks the tasks on this node that reach services through virtual addresses
 * @param keys the keys from which the encryption keys of overlay networks are derived, with the
 *     newest last
 * @param port the UDP port of VXLAN, or 0 to use the port with which the {@code KernelPlane} was
 *     built
 * @param called the container addresses and ports on overlay networks to which programs on the host
 *     connect, such as Docker's port proxy
 * @param isolation the settings that isolate the tasks of tenants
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

  /** Creates an instance with immutable copies of the collections. */
  public KernelConfig {
    overlays = List.copyOf(overlays);
    published = List.copyOf(published);
    tasksHere = Set.copyOf(tasksHere);
    tasks = List.copyOf(tasks);
    keys = List.copyOf(keys);
    called = Set.copyOf(called);
  }

  /** Creates a configuration without encryption keys. */
  public KernelConfig(
      long revision,
      List<Overlay> overlays,
      List<PublishedPort> published,
      Set<Ip> tasksHere,
      List<LocalTask> tasks) {
    this(revision, overlays, published, tasksHere, tasks, List.of(), 0, Set.of(), Isolation.NONE);
  }

  /**
   * Returns a copy that omits the published ports and local addresses that {@code other} also has.
   * All other components are unchanged. Callers compute the NAT rule changes from such copies, so
   * that the work depends only on how much two configurations differ.
   */
  @SuppressWarnings("ReferenceEquality")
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

  /** Returns a copy with the given published ports. */
  KernelConfig withPublished(List<PublishedPort> ports) {
    return new KernelConfig(
        revision, overlays, ports, tasksHere, tasks, keys, port, called, isolation);
  }

  /** Returns a copy without the encrypted overlay networks. */
  KernelConfig withoutEncrypted() {
    List<Overlay> plain = overlays.stream().filter(overlay -> !overlay.encrypted()).toList();
    return new KernelConfig(
        revision, plain, published, tasksHere, tasks, keys, port, called, isolation);
  }

  /** Returns a copy with the given tasks. */
  KernelConfig withTasks(List<LocalTask> others) {
    return new KernelConfig(
        revision, overlays, published, tasksHere, others, keys, port, called, isolation);
  }

  /** Returns a configuration without overlay networks, published ports or tasks. */
  public static KernelConfig empty(long revision) {
    return new KernelConfig(revision, List.of(), List.of(), Set.of(), List.of());
  }

  /**
   * The settings that isolate the tasks of tenants on one node. A tenant is any scope other than
   * the default scope.
   *
   * @param overlays the VXLAN identifiers of the tenants' overlay networks
   * @param nodes the addresses of all nodes. The tenants' tasks may reach these addresses only at
   *     the ports in {@code mesh} and {@code routers}
   * @param engines the subnets of the bridges of all Docker Engines. No subnet contains another
   * @param mesh the ports that are published on all addresses of all nodes
   * @param routers the ports that routers publish in host mode. A router is a service that may
   *     reach all tenants, such as a reverse proxy
   * @param callers the addresses that nodes and routers have on the ingress network. These
   *     addresses may connect to the tenants' tasks
   * @param links maps the network namespace of a tenant's task on this node to the task's address
   *     on the ingress network. Tasks without such an address are omitted
   * @param egress the addresses outside the swarm that the tenants' tasks may not reach
   */
  public record Isolation(
      List<Integer> overlays,
      List<Ip> nodes,
      List<Subnet> engines,
      List<PublishedPort> mesh,
      List<PublishedPort> routers,
      List<Ip> callers,
      Map<NetworkNamespace, Ip> links,
      Egress egress) {

    /** The empty settings, for a node that runs no tenant's tasks and so has nothing to isolate. */
    public static final Isolation NONE =
        new Isolation(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Map.of(),
            Egress.OPEN);

    /** Creates an instance with immutable copies of the collections. */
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
      return new Isolation(others, nodes, engines, mesh, routers, callers, links, egress);
    }
  }

  /**
   * The addresses outside the swarm that are closed to the tasks of tenants. No prefix of a list
   * covers another.
   *
   * @param closed the prefixes that the tasks may not reach
   * @param allowed the exceptions for all tenants
   * @param allowedByOverlay further exceptions, by the VXLAN identifier of a tenant's network
   */
  public record Egress(
      List<Subnet> closed, List<Subnet> allowed, Map<Integer, List<Subnet>> allowedByOverlay) {
    /** The settings that close no address. */
    public static final Egress OPEN = new Egress(List.of(), List.of(), Map.of());
  }

  /**
   * An overlay network, which spans several nodes, as one node sees it.
   *
   * @param vni the VXLAN identifier
   * @param subnet the IPv4 subnet
   * @param address this node's IPv4 address on the network, which is the gateway of the local tasks
   * @param ipv6 this node's IPv6 address on the network with its prefix length; null if the network
   *     has no IPv6
   * @param remotes the endpoints on other nodes, sorted by address
   * @param encrypted whether packets between nodes are encrypted
   * @param internal whether the network has no external connectivity; the runtime that sets the
   *     tasks' routes must enforce this
   * @param pathMtu the MTU of the path between nodes if it is lower than the MTU of their
   *     interfaces; otherwise 0. If the nodes use IPv6, its 20 additional header bytes are already
   *     subtracted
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
    /** Creates an instance with a copy of the remote endpoints, sorted by address. */
    public Overlay {
      remotes = remotes.stream().sorted(Comparator.comparing(Remote::address)).toList();
    }

    /**
     * Creates an overlay network that is not internal and derives its MTU from the nodes'
     * interfaces.
     */
    public Overlay(
        int vni,
        Subnet subnet,
        Ip address,
        @Nullable Subnet ipv6,
        List<Remote> remotes,
        boolean encrypted) {
      this(vni, subnet, address, ipv6, remotes, encrypted, false, 0);
    }

    /** Returns whether the address is this node's IPv4 or IPv6 address on the network. */
    boolean isAt(Ip own) {
      return own.equals(address) || (ipv6 != null && own.equals(ipv6.address()));
    }

    /**
     * Returns the MTU of this network, taking the path MTU and the overhead of encryption into
     * account.
     *
     * @param plain the MTU of an unencrypted overlay network on this node
     */
    public int mtu(int plain) {
      int fitting = pathMtu == 0 ? plain : Math.min(plain, pathMtu - OverlayDevices.OVERHEAD);
      return encrypted ? fitting - Encryption.OVERHEAD : fitting;
    }

    /** Returns the name of the network's bridge device. */
    public String bridge() {
      return "s4jb" + vni;
    }

    /** Returns the name of the network's VXLAN device. */
    public String vxlan() {
      return "s4jx" + vni;
    }
  }

  /**
   * An address on an overlay network that is located on another node.
   *
   * @param address the address of a task, or of the other node itself
   * @param link the IPv4 address of the same endpoint, from which its MAC address is derived
   * @param node the other node's address on the underlying network
   */
  public record Remote(Ip address, Ip link, Ip node) {
    /**
     * Creates an entry for an IPv4 overlay address on another node. The MAC address is derived from
     * {@code address} itself.
     */
    public Remote(Ip address, Ip node) {
      this(address, address, node);
    }
  }

  /**
   * A published port that is open on this node.
   *
   * @param bind the only address on which the port is open; null for all addresses of the node
   * @param protocol the transport protocol
   * @param port the port number
   * @param targets the task ports that serve the connections; if the list is empty, connections are
   *     refused
   * @param weights the relative share of each target; empty for round robin
   */
  public record PublishedPort(
      @Nullable Ip bind, Protocol protocol, int port, List<Target> targets, List<Integer> weights) {

    /** Creates a port that distributes connections to its targets by round robin. */
    public PublishedPort(@Nullable Ip bind, Protocol protocol, int port, List<Target> targets) {
      this(bind, protocol, port, targets, List.of());
    }

    /** Creates an instance with immutable copies of the lists. */
    public PublishedPort {
      targets = List.copyOf(targets);
      weights = List.copyOf(weights);
    }

    /**
     * Returns a copy without targets and weights, which identifies the port regardless of the tasks
     * behind it.
     */
    PublishedPort withoutTargets() {
      return new PublishedPort(bind, protocol, port, List.of());
    }
  }

  /** The address and port of a task, to which a published port forwards connections. */
  public record Target(Ip address, int port) {}

  /**
   * A task that runs on this node.
   *
   * @param id the id of the task; for a container with several tasks, their ids joined by {@code +}
   * @param namespace the task's network namespace
   * @param services the virtual addresses of the services on the task's networks
   * @param gateway this node's address on the network through which published ports reach the task;
   *     null to leave the task's default route unchanged
   * @param detour how the task's DNS queries are redirected to the node; null if they need no
   *     redirection
   */
  public record LocalTask(
      String id,
      NetworkNamespace namespace,
      List<VirtualService> services,
      @Nullable Ip gateway,
      @Nullable NameDetour detour) {
    /** Creates an instance with an immutable copy of the list. */
    public LocalTask {
      services = List.copyOf(services);
    }

    /** Returns whether any service on the task's networks has an IPv6 virtual address. */
    boolean usesIpv6() {
      return services.stream().anyMatch(service -> !service.address().isV4());
    }
  }

  /**
   * A virtual address of a service. Connections to any port of this address are balanced across the
   * endpoints.
   *
   * @param address the virtual address
   * @param endpoints the addresses of the tasks behind the virtual address; may be empty
   * @param weights the relative share of each endpoint; empty for round robin
   */
  public record VirtualService(Ip address, List<Ip> endpoints, List<Integer> weights) {

    /** Creates a virtual address that distributes connections to its endpoints by round robin. */
    public VirtualService(Ip address, List<Ip> endpoints) {
      this(address, endpoints, List.of());
    }

    /** Creates an instance with immutable copies of the lists. */
    public VirtualService {
      endpoints = List.copyOf(endpoints);
      weights = List.copyOf(weights);
    }
  }
}
