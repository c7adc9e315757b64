package io.swarm4j.docker;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.PortProblem;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Runtime;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelPlane;
import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Containers of a Docker Engine on overlays that the Linux kernel carries: runtime and data plane
 * of one node. Needs root on the engine's own machine.
 *
 * <pre>{@code
 * Swarm.builder().runtime("m1", KernelDocker.on(EngineAddress.LOCAL, Ip.parse("192.168.0.1")))
 * }</pre>
 *
 * <p>A node that was halted can join again with the same object: it takes over the containers, and
 * brings what it finds in the kernel up to date.
 */
public final class KernelDocker implements RuntimeFactory, NodeNetwork {
  /** Label of the networks that an engine has for those of the swarm. */
  public static final String NETWORK_LABEL = "io.swarm4j";

  /** How their names begin. */
  public static final String NETWORK_PREFIX = "swarm4j-";

  private final EngineAddress engine;
  private final @Nullable Ip address;
  private final NetworkNamespace namespace;
  private final Runnable enter;
  private final List<Consumer<DockerRuntime.Builder>> settings = new CopyOnWriteArrayList<>();
  private volatile @Nullable Ip dataPath;
  private volatile @Nullable KernelPlaneSession session;

  private KernelDocker(
      EngineAddress engine, @Nullable Ip address, NetworkNamespace namespace, Runnable enter) {
    this.engine = engine;
    this.address = address;
    this.dataPath = address;
    this.namespace = namespace;
    this.enter = enter;
  }

  /** The name of the network that an engine has for one of the swarm. */
  public static String engineNetwork(NetworkId network) {
    return NETWORK_PREFIX + network;
  }

  /** The link-layer address of the container that has an IPv4 address on such a network. */
  public static String linkAddress(Ip address) {
    return KernelPlane.linkAddress(address);
  }

  /** On this machine, for a node that is a process: at that node's addresses, as they change. */
  public static KernelDocker on(EngineAddress engine) {
    return new KernelDocker(engine, null, NetworkNamespace.OWN, () -> {});
  }

  /**
   * On this machine.
   *
   * @param address the machine's address on the network between the nodes; it may be translated
   */
  public static KernelDocker on(EngineAddress engine, Ip address) {
    return new KernelDocker(engine, address, NetworkNamespace.OWN, () -> {});
  }

  /**
   * On an engine that lives in a network namespace of its own.
   *
   * @param enter takes the calling thread into that namespace
   */
  public static KernelDocker in(
      NetworkNamespace namespace, Runnable enter, EngineAddress engine, Ip address) {
    return new KernelDocker(engine, address, namespace, enter);
  }

  /** As {@link DockerRuntime.Builder#swarmSocket}; before the node starts. */
  public KernelDocker swarmSocket(@Nullable SwarmSocket inItsPlace) {
    return options(containers -> containers.swarmSocket(inItsPlace));
  }

  /** As {@link DockerRuntime.Builder#pull}; before the node starts. */
  public KernelDocker pull(PullPolicy policy) {
    return options(containers -> containers.pull(policy));
  }

  /**
   * Sets options of the node's {@link DockerRuntime}, such as its admission policy, registry logins
   * or log rotation; before the node starts. Calls add up. {@link DockerRuntime.Builder#networking}
   * has no effect, because the kernel's data plane takes its place.
   */
  public KernelDocker options(Consumer<DockerRuntime.Builder> setter) {
    settings.add(Objects.requireNonNull(setter, "setter"));
    return this;
  }

  @Override
  public Runtime create(NodeOptions options, Time time, Loop agentLoop) {
    Ip at = dataPath;
    Check.of("KernelDocker")
        .that(at != null, "address", "", "an address: a node of an embedded swarm has none itself")
        .orThrow();
    KernelPlane.require(namespace);
    DockerRuntime.Builder containers = DockerRuntime.builder(time, options.name()).engine(engine);
    settings.forEach(setter -> setter.accept(containers));
    KernelPlaneSession begun =
        new KernelPlaneSession(
            containers, Objects.requireNonNull(at), namespace, enter, options, time);
    session = begun;
    return new ClosingRuntime(begun.runtime(), begun::describe, begun::leave);
  }

  /**
   * Lets go of the engine and of the kernel, as the death of this process would: containers keep
   * running, and traffic is routed as before. Whatever ends the node later finds nothing to end.
   */
  public void detach() {
    KernelPlaneSession open = session;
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
    Check.of("SwarmNode")
        .that(at.isV4(), "dataAddress", at, "an IPv4 address: overlays run over IPv4")
        .orThrow();
    dataPath = at;
    KernelPlaneSession open = session;
    if (open != null) {
      open.moveTo(at);
    }
  }

  @Override
  public List<Fault> unsupported(NetworkSpec spec) {
    return begun().unsupported(spec);
  }

  @Override
  public List<Subnet> hostRoutes() {
    return KernelPlane.hostRoutes(namespace);
  }

  @Override
  public void begin(NodeId id, Supplier<View> states, ChangeFeed feed) {
    begun().begin(id, states, feed);
  }

  @Override
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return begun().diagnose(repair);
  }

  @Override
  public List<PortProblem> portProblems() {
    return begun().portProblems();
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
    KernelPlaneSession present = session;
    if (present == null) {
      throw new IllegalStateException("the runtime comes first");
    }
    return present;
  }
}
