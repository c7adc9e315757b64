package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.ipam.HostRoutes;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the kernel of one node carry the swarm's traffic. Needs Linux, the right to administer the
 * network, and the programs {@code ip}, {@code bridge}, {@code nft} and {@code nsenter}.
 *
 * <p>Thread-safe; the work is done on a loop of its own, which it blocks. If a step fails, what is
 * in force is not known any more: the next configuration is then put in place as a whole, as after
 * a start.
 */
public final class KernelPlane implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KernelPlane.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration IDLE_ROUND = Duration.ofSeconds(5);

  private final Loop loop;
  private final NetworkNamespace host;
  private final KernelState kernel;
  private final ForeignPorts foreign;
  private final @Nullable PortReservations reservations;
  private @Nullable KernelConfig inForce;
  private boolean certain;
  private boolean watchingSessions;
  private volatile String noEncryption = "it is not known yet";
  private volatile String noIpv6 = "it is not known yet";
  private volatile boolean closed;

  private KernelPlane(Builder builder) {
    loop = builder.loop;
    host = builder.namespace;
    kernel = new KernelState(builder.namespace, builder.node, builder.port, builder.commands);
    foreign = new ForeignPorts(kernel::listeners);
    Runnable enter = builder.enter;
    reservations = enter == null ? null : new PortReservations(builder.node);
    if (enter != null) {
      loop.execute(enter);
    }
    loop.execute(() -> noEncryption = kernel.noEncryption());
    loop.execute(() -> noIpv6 = kernel.noIpv6());
  }

  /**
   * Starts to describe a plane.
   *
   * @param node the node's address on the network between the nodes
   * @param loop where the work is done, which blocks it; closed with the plane
   */
  public static Builder builder(Ip node, Loop loop) {
    return new Builder(node, loop);
  }

  /**
   * Puts a configuration in force; calls take effect in their order, and one that is older than
   * what is in force changes nothing.
   *
   * @return completes with the revision in force; exceptionally with a {@link KernelException} if
   *     the kernel refused it, in which case the next call starts afresh, or with {@link
   *     UnavailableException} if the plane is closed
   */
  public CompletionStage<Long> apply(KernelConfig config) {
    return onLoop(() -> enforce(config));
  }

  private long enforce(KernelConfig wanted) {
    KernelConfig present = inForce;
    if (present != null && certain && wanted.revision() < present.revision()) {
      return present.revision();
    }
    KernelConfig config = foreign.spare(wanted, present);
    boolean wasCertain = certain;
    certain = false;
    if (present != null && wasCertain && present.port() == config.port()) {
      watchSessions();
      kernel.change(present, config);
    } else {
      kernel.replace(config);
    }
    inForce = config;
    certain = true;
    reserve(config);
    return config.revision();
  }

  /** Ends the helper processes that have had no change for a while, until none is left. */
  private void watchSessions() {
    if (!watchingSessions) {
      watchingSessions = true;
      loop.schedule(
          IDLE_ROUND,
          () -> {
            watchingSessions = false;
            if (kernel.closeIdleSessions()) {
              watchSessions();
            }
          });
    }
  }

  /**
   * Changes the node's end of the data path; the next configuration is put in place as a whole.
   *
   * @param local the address of the host from which overlays send
   * @param advertised the one to which other nodes send; another if it is translated
   * @param probePort the UDP port of the host that gets those datagrams for the port of overlays
   *     which begin with {@link #probeHeader}; 0 for none
   */
  public void useDataPath(Ip local, Ip advertised, int probePort) {
    loop.execute(
        () -> {
          kernel.useDataPath(local, advertised, probePort);
          if (reservations != null) {
            reservations.moveTo(local);
          }
          certain = false;
        });
  }

  /** How a datagram begins that tries the data path. */
  public static byte[] probeHeader() {
    return ProbeChain.header();
  }

  private void reserve(KernelConfig config) {
    if (reservations != null) {
      reservations.follow(config);
    }
  }

  /**
   * The published ports that are not open since other programs of the host listen on them; each
   * {@link #apply} looks again.
   */
  public List<PublishedPort> held() {
    return foreign.held();
  }

  /**
   * Compares what the kernel has with what it shall have.
   *
   * @param repair whether to put that in place
   * @return what differs, or differed; empty if nothing has been put in force yet
   */
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return onLoop(
        () -> {
          KernelConfig present = inForce;
          if (present == null) {
            return List.of();
          }
          List<Difference> found = kernel.differences(present);
          if (repair && !found.isEmpty()) {
            restore(present);
          }
          return found;
        });
  }

  /**
   * Puts the configuration in place again if the host's rules were flushed, as by the reload of a
   * firewall, and opens a firewall that has come since. Much cheaper than {@link #diagnose}.
   *
   * @return whether rules or routes were missing, or out of place
   */
  public CompletionStage<Boolean> restoreIfFlushed() {
    return onLoop(
        () -> {
          KernelConfig present = inForce;
          if (present == null) {
            return false;
          } else if (kernel.hasTables(present)) {
            return kernel.restoreRules(present);
          }
          restore(present);
          return true;
        });
  }

  /** Puts the configuration in place again if an overlay has lost its bridge, or has another. */
  CompletionStage<Void> restoreBridges() {
    return onLoop(
        () -> {
          KernelConfig present = inForce;
          if (present != null && certain && !kernel.devices().areJoined(present.overlays())) {
            restore(present);
          } else if (present != null && certain) {
            kernel.restoreRules(present); // the engine has put its own first
          }
          return null;
        });
  }

  private void restore(KernelConfig present) {
    certain = false;
    kernel.replace(present);
    certain = true;
  }

  /**
   * Lets encrypted overlays keep sending where the keys have not changed for too many packets. Once
   * a minute is often enough.
   *
   * @return how many associations were made anew
   */
  public CompletionStage<Integer> renewWornAssociations() {
    return onLoop(() -> inForce == null ? 0 : kernel.renewWornAssociations(inForce));
  }

  /** A task's namespace is gone, or is about to go: nothing is changed there any more. */
  public void forget(String task) {
    loop.execute(
        () -> {
          kernel.tasks().forget(task);
          KernelConfig present = inForce;
          if (present != null) {
            List<LocalTask> others =
                present.tasks().stream().filter(other -> !other.id().equals(task)).toList();
            inForce = present.withTasks(others);
          }
        });
  }

  /** Takes what is ours out of a namespace in which no task is any more, if it is still there. */
  CompletionStage<Void> vacate(NetworkNamespace namespace) {
    return onLoop(
        () -> {
          kernel.tasks().vacate(namespace);
          return null;
        });
  }

  /** See {@link TaskNamespaces#leadNames}. Blocks the caller, so as not to wait for the loop. */
  void leadNames(NetworkNamespace container, Ip server) {
    kernel.tasks().leadNames(container, server);
  }

  /** Whether a namespace is known to be another than the host's. Blocks. */
  boolean isApart(NetworkNamespace namespace) {
    return namespace.differsFrom(host);
  }

  /** The name server of its engine in a container; empty if it has none. */
  CompletionStage<Optional<EngineResolver>> resolverIn(NetworkNamespace namespace) {
    return onLoop(() -> kernel.tasks().resolverIn(namespace));
  }

  /**
   * The longest packet, in bytes, that overlays carry as one: what the network between the nodes
   * does, less what it takes to wrap it.
   */
  public CompletionStage<Integer> mtu() {
    return onLoop(kernel.devices()::mtu);
  }

  /** The host's interfaces, those of overlays left out, with their IPv4 addresses. */
  public CompletionStage<Map<String, List<Ip>>> interfaces() {
    return onLoop(kernel.devices()::interfaces);
  }

  /** Removes everything that this or an earlier plane of the node made. */
  public CompletionStage<Void> remove() {
    return onLoop(
        () -> {
          if (inForce != null) {
            inForce.tasks().stream()
                .filter(task -> task.detour() != null) // which would lead nowhere
                .forEach(task -> kernel.tasks().vacate(task.namespace()));
          }
          kernel.remove();
          reserve(KernelConfig.empty(0));
          inForce = null;
          certain = false;
          return null;
        });
  }

  private <T> CompletionStage<T> onLoop(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(new UnavailableException("the data plane is closed"));
      return result;
    }
    loop.execute(
        () -> {
          try {
            result.complete(work.get());
          } catch (RuntimeException e) {
            log.debug("The kernel did not do as asked", e);
            result.completeExceptionally(e);
          }
        });
    return result.minimalCompletionStage();
  }

  /** What a network asks for and this data plane does not do. Does not block. */
  public List<Fault> unsupported(NetworkSpec spec) {
    List<Fault> faults = new ArrayList<>();
    if (spec.encrypted() && !noEncryption.isEmpty()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "encrypted",
              "true",
              "false, or a kernel with ESP and AES-GCM on every node: "
                  + noEncryption
                  + "; else encrypt the network between the nodes"));
    }
    MtuOption.fault(spec).ifPresent(faults::add);
    long v4 = spec.pools().stream().filter(pool -> pool.subnet().address().isV4()).count();
    long v6 = spec.pools().size() - v4;
    if (v4 > 1 || v6 > 1) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "pools",
              spec.pools().stream().map(IpPool::subnet).toList().toString(),
              "one pool of IPv4, and with ipv6 one of IPv6: a bridge network of a Docker Engine"
                  + " has one subnet of each, so choose one that is large enough, or several"
                  + " networks"));
    }
    if (v6 > 0 && !spec.ipv6()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "ipv6",
              "false",
              "true from the beginning of a network that has a pool of IPv6"));
    }
    if (spec.ipv6() && !noIpv6.isEmpty()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "ipv6",
              "true",
              "false, or a kernel with IPv6 and nftables for it on every node: " + noIpv6));
    }
    return faults;
  }

  /**
   * The link-layer address that the holder of an IPv4 address on an overlay must have: other nodes
   * send to it without asking.
   */
  public static String linkAddress(Ip address) {
    return OverlayDevices.linkAddress(address);
  }

  /**
   * The subnets to which a host has routes that are not of the swarm. Blocks.
   *
   * @throws KernelException if they cannot be read
   */
  public static List<Subnet> hostRoutes(NetworkNamespace host) {
    NamespaceTools tools = new NamespaceTools(host, new ProcessCommands(TIMEOUT));
    String table = tools.procNet("route");
    String ipv6 = tools.procNet("ipv6_route");
    List<Subnet> routes = new ArrayList<>(HostRoutes.parse(table, HostDevices::isOurs));
    routes.addAll(HostRoutes.parseIpv6(ipv6, HostDevices::isOurs));
    return routes;
  }

  /**
   * The addresses of a host at which other machines may reach it, but for those on overlays.
   * Blocks.
   *
   * @throws KernelException if they cannot be read
   */
  public static List<Ip> hostAddresses(NetworkNamespace host) {
    return new NamespaceTools(host, new ProcessCommands(TIMEOUT))
        .lines("ip", "-o", "addr", "show", "scope", "global").stream()
            .filter(words -> words.length > 3 && words[2].startsWith("inet"))
            .filter(words -> !HostDevices.isOurs(words[1]))
            .map(words -> Ip.parse(words[3].replaceAll("/.*", "")))
            .toList();
  }

  /**
   * Refuses a host on which this program cannot configure networks. Blocks.
   *
   * @throws KernelException with what is missing
   */
  public static void require(NetworkNamespace host) {
    HostCheck.require(new NamespaceTools(host, new ProcessCommands(TIMEOUT)));
  }

  /** Ends the work; what is in force stays so, and traffic continues. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      loop.close();
      kernel.close(); // what was queued on the loop is not run any more
      if (reservations != null) {
        reservations.close();
      }
    }
  }

  /** Options of a {@link KernelPlane}. Not thread-safe. */
  public static final class Builder {
    private static final int LOWEST_PORT = 1024;
    private static final int HIGHEST_PORT = 49_151;

    private final Ip node;
    private final Loop loop;
    private NetworkNamespace namespace = NetworkNamespace.OWN;
    private int port = ClusterSpec.DEFAULT_DATA_PATH_PORT;
    private CommandRunner commands = new ProcessCommands(TIMEOUT);

    private @Nullable Runnable enter;

    private Builder(Ip node, Loop loop) {
      this.node = node;
      this.loop = loop;
      Check.of("KernelPlane")
          .that(node.isV4(), "node", node, "an IPv4 address: overlays run over IPv4")
          .orThrow();
    }

    /** The host's namespace; by default that of this process. */
    public Builder namespace(NetworkNamespace namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * The port of VXLAN where the swarm names none, 1024 to 49151; by default 4789. The same on all
     * nodes.
     */
    public Builder dataPathPort(int port) {
      Check.of("KernelPlane")
          .that(port >= LOWEST_PORT && port <= HIGHEST_PORT, "dataPathPort", port, "1024 to 49151")
          .orThrow();
      this.port = port;
      return this;
    }

    /**
     * Has the plane bind its published ports, so that other programs are refused them.
     *
     * @param enter takes the thread of the plane's loop into the host's namespace
     */
    public Builder reservePorts(Runnable enter) {
      this.enter = enter;
      return this;
    }

    Builder commands(CommandRunner commands) {
      this.commands = commands;
      return this;
    }

    /** Makes the plane, which leaves the kernel alone until it gets a configuration. */
    public KernelPlane build() {
      return new KernelPlane(this);
    }
  }
}
