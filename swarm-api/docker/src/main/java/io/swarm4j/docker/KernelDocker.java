package io.swarm4j.docker;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.PortProblem;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.docker.internal.kernel.EngineNetworks;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.docker.internal.kernel.KernelPlaneSession;
import io.swarm4j.docker.internal.server.KernelClaim;
import io.swarm4j.docker.internal.server.ServerTools;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Egress;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides both the runtime and the data plane of a node whose tasks are Docker containers on
 * overlay networks in the Linux kernel. The node must run as root on the same machine as the
 * engine.
 *
 * <pre>{@code
 * Swarm.builder().runtime("m1", KernelDocker.on(EngineAddress.LOCAL, Ip.parse("192.168.0.1")))
 * }</pre>
 *
 * <p>A host has only one kernel data plane. A second node fails to start with a {@link
 * io.swarm4j.model.ConflictException}.
 *
 * <p>A halted node can rejoin with the same {@code KernelDocker} object. It then adopts its
 * containers and updates the network configuration that it finds in the kernel. See {@code
 * docs/kernel-data-plane.md} in the manual.
 */
public final class KernelDocker implements RuntimeFactory, NodeNetwork {
  /**
   * The label of the engine's networks that represent the swarm's overlay networks.
   *
   * @since 0.2.0
   */
  public static final String NETWORK_LABEL = EngineNetworks.LABEL;

  /**
   * The name prefix of the engine's networks that represent the swarm's overlay networks.
   *
   * @since 0.2.0
   */
  public static final String NETWORK_PREFIX = EngineNetworks.PREFIX;

  private final EngineAddress engine;
  private final @Nullable Ip address;
  private final NetworkNamespace namespace;
  private final Runnable enter;
  private final List<Consumer<DockerRuntime.Builder>> settings = new CopyOnWriteArrayList<>();
  private volatile @Nullable Ip dataPath;
  private volatile @Nullable Boolean meshIpv6;
  private volatile List<Subnet> privatePrefixes = List.of();
  private volatile List<Subnet> allowedPrefixes = List.of();
  private volatile @Nullable KernelRuntime runtime;

  private KernelDocker(
      EngineAddress engine, @Nullable Ip address, NetworkNamespace namespace, Runnable enter) {
    this.engine = engine;
    this.address = address;
    this.dataPath = address;
    this.namespace = namespace;
    this.enter = enter;
  }

  /**
   * Returns the name of the engine's network that represents a swarm network.
   *
   * @since 0.2.0
   */
  public static String engineNetwork(NetworkId network) {
    return NETWORK_PREFIX + network;
  }

  /**
   * Returns the MAC address of the container that has the given IPv4 address on an overlay network.
   *
   * @since 0.2.0
   */
  public static String linkAddress(Ip address) {
    return KernelPlane.linkAddress(address);
  }

  /**
   * Returns a runtime factory for a {@code SwarmNode} whose Docker Engine runs on this machine.
   * Overlay traffic uses the node's own address, and switches to the new address if that changes.
   * For a node of an embedded swarm, use {@link #on(EngineAddress, Ip)}.
   *
   * @since 0.3.0
   */
  public static KernelDocker on(EngineAddress engine) {
    return new KernelDocker(engine, null, NetworkNamespace.OWN, () -> {});
  }

  /**
   * Returns a factory for a node whose engine runs on this machine and whose overlay traffic uses
   * the given address.
   *
   * @param address the address at which other nodes reach this machine. It may be an address that
   *     NAT forwards to the machine
   */
  public static KernelDocker on(EngineAddress engine, Ip address) {
    return new KernelDocker(engine, address, NetworkNamespace.OWN, () -> {});
  }

  /**
   * Returns a factory for a node whose engine runs in a separate network namespace.
   *
   * @param enter moves the calling thread into that namespace
   */
  static KernelDocker in(
      NetworkNamespace namespace, Runnable enter, EngineAddress engine, Ip address) {
    return new KernelDocker(engine, address, namespace, enter);
  }

  /**
   * Sets a socket that replaces the Docker Engine's socket in tasks that mount it. Unlike the
   * engine's socket, the replacement serves the swarm API. Call this method before the node starts.
   * See {@link DockerRuntime.Builder#swarmSocket}.
   *
   * @since 0.2.0
   */
  public KernelDocker swarmSocket(@Nullable SwarmSocket inItsPlace) {
    return options(containers -> containers.swarmSocket(inItsPlace));
  }

  /**
   * Sets when images are pulled from their registry. The default is {@link PullPolicy#MISSING}.
   * Call this method before the node starts.
   *
   * @since 0.3.0
   */
  public KernelDocker pull(PullPolicy policy) {
    return options(containers -> containers.pull(policy));
  }

  /**
   * Sets whether the ports of the routing mesh are also open on the IPv6 addresses of the host. By
   * default, they are open there only if the node's data path uses IPv6. Call this method before
   * the node starts.
   *
   * @since 0.10.0
   */
  public KernelDocker meshIpv6(boolean open) {
    meshIpv6 = open;
    return this;
  }

  /**
   * Sets the prefixes that the tasks of tenants may not reach, beside the private ranges and the
   * subnets of this node. By default there are none. See {@code docs/securing-tenants.md} in the
   * manual.
   *
   * @param prefixes address prefixes such as {@code 2001:db8:5::/48}
   * @return this factory
   * @throws io.swarm4j.model.InvalidSpecException if a prefix is malformed
   * @since 0.13.0
   */
  public KernelDocker privatePrefixes(String... prefixes) {
    privatePrefixes = Prefixes.parse(prefixes);
    return this;
  }

  /**
   * Sets the private addresses that the tasks of all tenants may reach from this node. By default
   * there are none. No prefix opens a node's port, an engine's bridge, a metadata address or
   * another scope.
   *
   * @param prefixes address prefixes such as {@code 10.1.0.0/16}
   * @return this factory
   * @throws io.swarm4j.model.InvalidSpecException if a prefix is malformed
   * @since 0.13.0
   */
  public KernelDocker allowedPrefixes(String... prefixes) {
    allowedPrefixes = Prefixes.parse(prefixes);
    return this;
  }

  /**
   * Sets options of the node's {@link DockerRuntime}, such as its admission policy, registry
   * credentials or log rotation. Call this method before the node starts. If it is called several
   * times, the setters are applied in order.
   *
   * <p>{@link DockerRuntime.Builder#networking} has no effect here, because the kernel data plane
   * replaces it.
   *
   * @since 0.3.0
   */
  public KernelDocker options(Consumer<DockerRuntime.Builder> setter) {
    settings.add(Objects.requireNonNull(setter, "setter"));
    return this;
  }

  @Override
  public Runtime create(NodeOptions options, Time time, Loop agentLoop) {
    Ip at = dataPath;
    Check.of("KernelDocker")
        .that(
            at != null,
            "address",
            "",
            "the host's address, because a node of an embedded swarm has no address of its own; use"
                + " KernelDocker.on(engine, address)")
        .orThrow();
    String system = HostFacts.platform().os();
    if (!system.equals("linux")) {
      throw new UnavailableException(
          "the kernel's data plane needs Linux, but this JVM runs on "
              + system
              + "; use a DockerRuntime without the kernel's data plane");
    }
    KernelPlane.require(namespace);
    DockerRuntime.Builder containers = DockerRuntime.builder(time, options.name()).engine(engine);
    settings.forEach(setter -> setter.accept(containers));
    DockerRuntime docker =
        containers.networkingBy(connection -> new KernelNetworking(connection, enter)).build();
    KernelRuntime created = new KernelRuntime(docker, Objects.requireNonNull(at), options, time);
    runtime = created;
    return created;
  }

  /**
   * Disconnects from the engine and stops managing the kernel's configuration, as if this process
   * had died. The containers keep running, and traffic is routed as before. Closing the node
   * afterwards removes nothing. To redeploy a {@code SwarmNode}, call its {@code detach} instead,
   * which also asks the managers to wait.
   */
  public void detach() {
    KernelRuntime open = runtime;
    if (open != null) {
      open.detach();
    }
  }

  @Override
  public NodeNetwork network() {
    return this;
  }

  @Override
  public String address() {
    return Objects.toString(address, "");
  }

  @Override
  public void useDataPath(String newAddress) {
    Ip at = Ip.parse(newAddress);

    dataPath = at;
    KernelRuntime open = runtime;
    if (open != null) {
      open.session.moveTo(at);
    }
  }

  @Override
  public List<Fault> unsupported(NetworkSpec spec) {
    return begun().unsupported(spec);
  }

  @Override
  public boolean supportsMacvlan() {
    return true;
  }

  @Override
  public List<Subnet> hostRoutes() {
    return KernelPlane.hostRoutes(namespace);
  }

  @Override
  public void begin(NodeId id, Supplier<View> states, ChangeFeed feed) {
    KernelPlaneSession session = begun();
    Objects.requireNonNull(runtime).claimHost(id);
    session.begin(id, states, feed);
  }

  @Override
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return begun().diagnose(repair);
  }

  @Override
  public CompletionStage<List<Notice>> notices() {
    return begun().notices();
  }

  @Override
  public List<PortProblem> portProblems() {
    return begun().portProblems();
  }

  @Override
  public boolean hasTakenOver() {
    KernelRuntime present = runtime;
    return present == null || present.hasTakenOver();
  }

  @Override
  public void prepareRestart() {
    begun().handOverNames();
  }

  @Override
  public long appliedRevision() {
    return begun().appliedRevision();
  }

  @Override
  public CompletionStage<Void> inForce(long revision) {
    return begun().inForce(revision);
  }

  private KernelPlaneSession begun() {
    KernelRuntime present = runtime;
    if (present == null) {
      throw new IllegalStateException(
          "the data plane is not available until KernelDocker.create has created the node's"
              + " runtime");
    }
    return present.session;
  }

  /** Combines a Docker runtime with the data plane that ends when the runtime is closed. */
  private final class KernelRuntime extends ForwardingRuntime {
    private final DockerRuntime docker;
    private final KernelPlaneSession session;
    private final boolean foundContainers;
    private volatile boolean ownsHost;

    KernelRuntime(DockerRuntime docker, Ip at, NodeOptions options, Time time) {
      super(docker);
      this.docker = docker;
      ServerTools server = docker.managed().server();
      foundContainers = hasRunningContainers(server);
      session =
          new KernelPlaneSession(
              server.common(),
              Objects.requireNonNull(server.kernel()),
              at,
              namespace,
              options,
              time,
              Objects.requireNonNullElse(meshIpv6, !at.isV4()),
              new Egress(privatePrefixes, allowedPrefixes, Map.of()));
    }

    /** Checks whether an earlier process of this node may have left containers running. */
    private static boolean hasRunningContainers(ServerTools server) {
      try {
        return server.owned().ofAnyNode().stream()
            .anyMatch(container -> "running".equals(container.getState()));
      } catch (RuntimeException unknown) {
        return true;
      }
    }

    boolean hasTakenOver() {
      return !foundContainers
          || (docker.hasRecovered()
              && !Objects.requireNonNull(docker.managed().server().kernel()).isAdopting());
    }

    private synchronized void claimHost(@Nullable NodeId node) {
      if (!ownsHost) {
        KernelClaim.take(docker.managed().server().owned(), node, namespace);
        ownsHost = true;
      }
    }

    @Override
    public void identify(NodeId node) {
      claimHost(node);
      super.identify(node);
    }

    @Override
    public CompletionStage<List<Container>> recover() {
      claimHost(null);
      return super.recover();
    }

    @Override
    public NodeDescription describe() {
      return session.describe(super.describe());
    }

    @Override
    public void detach() {
      ownsHost = false;
      docker.detach();
      session.detach();
    }

    @Override
    public void close() {
      docker.close(this::endSession);
    }

    private void endSession() {
      // The kernel's configuration stays while a container may need it. That is so if the node has
      // not taken over all containers of an earlier process, or could not stop one of its own.
      if (ownsHost
          && (docker.hasRecovered() || !foundContainers)
          && !docker.managed().mayRunAny()) {
        session.leave();
        docker.managed().server().owned().claim().leaveKernel();
      } else {
        session.detach();
      }
    }
  }
}
