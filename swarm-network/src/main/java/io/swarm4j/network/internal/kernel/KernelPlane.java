package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.ipam.HostRoutes;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel data plane of one node. It configures bridges, VXLAN devices, routes, nftables and
 * IPsec so that the Linux kernel carries the swarm's traffic. It needs the privilege to administer
 * the network, and the programs {@code ip}, {@code bridge}, {@code nft} and {@code nsenter}.
 * Encrypted networks also need {@code tc}.
 *
 * <p>The plane remembers the last {@link KernelConfig} that it applied, and normally sends only the
 * differences to the kernel. This keeps updates cheap, but changes by other programs go unnoticed
 * until {@link #diagnose} or {@link #restoreIfFlushed} checks for them. After a failed step the
 * kernel's state is unknown, so the next configuration is applied in full, as it is after a start.
 *
 * <p>This class is thread-safe. It does its work on a dedicated loop, which it blocks while
 * external programs run.
 */
public final class KernelPlane implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KernelPlane.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_LOGGED_PARTS = 20;
  private static final Duration IDLE_ROUND = Duration.ofSeconds(5);

  private final Loop loop;
  private final NetworkNamespace host;
  private final KernelState kernel;
  private final ForeignPorts foreign;
  private final @Nullable PortReservations reservations;
  private @Nullable KernelConfig inForce;
  private boolean kernelStateKnown;
  private boolean watchingSessions;
  private volatile String noEncryption = "the check has not finished yet";
  private volatile String noIpv6 = "the check has not finished yet";
  private volatile boolean closed;
  private volatile Ip node;

  private KernelPlane(Builder builder) {
    loop = builder.loop;
    node = builder.node;
    host = builder.namespace;
    kernel = new KernelState(builder.namespace, builder.node, builder.port, builder.commands);
    foreign = new ForeignPorts(kernel::listeners);
    Runnable enter = builder.enter;
    reservations = enter == null ? null : new PortReservations(builder.node);
    if (enter != null) {
      loop.execute(enter);
    }
    checkEncryption();
    loop.execute(() -> noIpv6 = kernel.noIpv6());
  }

  /**
   * Returns a builder for a plane.
   *
   * @param node the node's address on the network that connects the nodes
   * @param loop the loop on which the plane does its blocking work; it is closed together with the
   *     plane
   */
  public static Builder builder(Ip node, Loop loop) {
    return new Builder(node, loop);
  }

  /**
   * Applies a configuration to the kernel. Calls take effect in order, and a configuration that is
   * older than the applied one is ignored. Encrypted networks are left out if the host lacks a
   * feature that they need; see {@link #unsupported}.
   *
   * @return a stage that completes with the applied revision. It fails with a {@link
   *     KernelException} if the kernel rejects the configuration, in which case the next call
   *     applies its configuration in full. It fails with an {@link UnavailableException} if the
   *     plane is closed
   */
  public CompletionStage<Long> apply(KernelConfig config) {
    return onLoop(() -> enforce(config));
  }

  /** Makes the plane apply the next configuration in full, whatever its revision is. */
  void startOver() {
    loop.execute(() -> kernelStateKnown = false);
  }

  private long enforce(KernelConfig wanted) {
    KernelConfig present = inForce;
    if (present != null && kernelStateKnown && wanted.revision() < present.revision()) {
      return present.revision();
    }
    KernelConfig config =
        foreign.withoutForeignPorts(
            noEncryption.isEmpty() ? wanted : wanted.withoutEncrypted(), present);
    boolean wasCertain = kernelStateKnown;
    kernelStateKnown = false;
    if (present != null && wasCertain && present.port() == config.port()) {
      watchSessions();
      kernel.change(present, config);
    } else {
      kernel.replace(config);
    }
    inForce = config;
    kernelStateKnown = true;
    reserve(config);
    return config.revision();
  }

  /**
   * Checks whether the host supports encrypted networks, before the next configuration is applied.
   */
  void checkEncryption() {
    loop.execute(() -> {
      noEncryption = kernel.noEncryption();
      if (noEncryption.isEmpty()) {
        kernelStateKnown = false; // Running tasks may have to be attached to their bridges again.
      }
    });
  }

  /** Returns what the host lacks for encrypted networks, or an empty string if it supports them. */
  String noEncryption() {
    return noEncryption;
  }

  /**
   * Starts a periodic check that stops idle {@code nft} processes. These processes are kept running
   * between changes of the nftables rules. The check ends when none of them is left.
   */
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
   * Changes the addresses that this node uses for overlay traffic. The change takes effect when the
   * next configuration is applied. That configuration is applied in full, not incrementally.
   *
   * @param local the host address from which overlay packets are sent
   * @param advertised the address to which other nodes send overlay packets. It differs from {@code
   *     local} behind NAT
   * @param probePort the local UDP port that receives probes, or 0 for none. A probe is a datagram
   *     that tests the connectivity between two nodes. It is sent to the VXLAN port and begins with
   *     {@link #probeHeader}
   */
  public void useDataPath(Ip local, Ip advertised, int probePort) {
    loop.execute(() -> {
      node = local;
      kernel.useDataPath(local, advertised, probePort);
      if (reservations != null) {
        reservations.moveTo(local);
      }
      kernelStateKnown = false;
    });
  }

  /** Returns the bytes that must begin a datagram that probes the data path between two nodes. */
  public static byte[] probeHeader() {
    return ProbeChain.header();
  }

  private void reserve(KernelConfig config) {
    if (reservations != null) {
      reservations.follow(config);
    }
  }

  /**
   * Returns the published ports that are not open because other programs on the host listen on
   * them. Each call of {@link #apply} checks these ports again.
   */
  public List<PublishedPort> held() {
    return foreign.held();
  }

  /**
   * Compares the kernel's actual configuration with the configuration that was last applied.
   *
   * @param repair whether to apply the configuration again if there are differences
   * @return a stage with the differences that were found before any repair; the list is empty if no
   *     configuration has been applied yet
   */
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return onLoop(() -> {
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
   * Applies the configuration again if the host's rules or IPsec settings were flushed, for example
   * by a firewall reload, and logs what was missing. Also adds the node's rules to a firewall that
   * was enabled in the meantime. This check is much cheaper than {@link #diagnose}.
   *
   * @return a stage that completes with whether any rules or routes were missing or misplaced
   */
  public CompletionStage<Boolean> restoreIfFlushed() {
    return onLoop(() -> {
      KernelConfig present = inForce;
      if (present == null) {
        return false;
      }
      List<Difference> encryption = kernel.restoreEncryption();
      logRestored(encryption);
      List<Difference> rules = kernel.lostRules(present);
      if (rules.isEmpty()) {
        return kernel.restoreRules(present) || !encryption.isEmpty();
      }
      restore(present);
      logRestored(rules);
      return true;
    });
  }

  private static void logRestored(List<Difference> lost) {
    if (!lost.isEmpty()) {
      // A large swarm has thousands of IPsec states, so each kind is named only once.
      List<String> parts =
          lost.stream()
              .map(each -> each.place().replaceFirst("^(IPsec \\w+) .*", "$1"))
              .distinct()
              .toList();
      log.warn(
          "the node has restored these missing parts of the host's network configuration: {}{}",
          String.join(", ", parts.subList(0, Math.min(parts.size(), MAX_LOGGED_PARTS))),
          parts.size() > MAX_LOGGED_PARTS ? ", and others" : "");
    }
  }

  /**
   * Repairs the host's network configuration. If the bridge of an overlay network has been deleted
   * or replaced, the whole configuration is applied again. If all bridges are intact, only the
   * routes and the iptables rules are restored.
   */
  CompletionStage<Void> restoreBridges() {
    return onLoop(() -> {
      KernelConfig present = inForce;
      if (present != null && kernelStateKnown && !kernel.devices().areJoined(present.overlays())) {
        restore(present);
      } else if (present != null && kernelStateKnown) {
        // Restores the order of the firewall rules, because the Docker Engine may have inserted
        // its own rules before the node's.
        kernel.restoreRules(present);
      }
      return null;
    });
  }

  private void restore(KernelConfig present) {
    kernelStateKnown = false;
    kernel.replace(present);
    kernelStateKnown = true;
  }

  /**
   * Recreates the IPsec associations that are approaching their packet limit, so that encrypted
   * networks keep working when the keys are not rotated. Calling this method once a minute is
   * enough.
   *
   * @return a stage that completes with the number of recreated associations
   */
  public CompletionStage<Integer> renewWornAssociations() {
    return onLoop(() -> inForce == null ? 0 : kernel.renewWornAssociations(inForce));
  }

  /** Stops changing a task's network namespace, which has been removed or is about to be. */
  public void forget(String task) {
    loop.execute(() -> {
      kernel.tasks().forget(task);
      KernelConfig present = inForce;
      if (present != null) {
        List<LocalTask> others =
            present.tasks().stream().filter(other -> !other.id().equals(task)).toList();
        inForce = present.withTasks(others);
      }
    });
  }

  /**
   * Removes the swarm's nftables tables from a network namespace after its last task has been
   * removed. Does nothing if the namespace no longer exists.
   */
  CompletionStage<Void> vacate(NetworkNamespace namespace) {
    return onLoop(() -> {
      kernel.tasks().vacate(namespace);
      return null;
    });
  }

  /**
   * Redirects the DNS queries of a starting container to the node's DNS server; see {@link
   * TaskNamespaces#redirectDns}. This runs on the caller's thread and blocks it, so that it does
   * not wait behind other work on the loop.
   */
  void redirectDns(NetworkNamespace container, Ip server) {
    kernel.tasks().redirectDns(container, server);
  }

  /** Returns whether the namespace exists and is not the host's namespace. This method blocks. */
  boolean isSeparateFromHost(NetworkNamespace namespace) {
    return namespace.differsFrom(host);
  }

  /**
   * Looks up the Docker Engine's DNS resolver in a container's namespace. The result is empty if
   * the container has none.
   */
  CompletionStage<Optional<EngineResolver>> resolverIn(NetworkNamespace namespace) {
    return onLoop(() -> kernel.tasks().resolverIn(namespace));
  }

  /**
   * Returns the MTU of unencrypted overlay networks in bytes, which is the MTU of the network
   * between the nodes minus the VXLAN overhead.
   */
  public CompletionStage<Integer> mtu() {
    return onLoop(kernel.devices()::mtu);
  }

  /**
   * Returns the IPv4 addresses of each interface of the host, except for the devices of overlay
   * networks.
   */
  public CompletionStage<Map<String, List<Ip>>> interfaces() {
    return onLoop(kernel.devices()::interfaces);
  }

  /**
   * Removes all devices, rules and routes that this plane, or an earlier plane of the node, has
   * created on the host.
   */
  public CompletionStage<Void> remove() {
    return onLoop(() -> {
      if (inForce != null) {
        inForce.tasks().stream()
            // Remove the DNS redirection from each task that has one. The task's queries would
            // otherwise go to a DNS server that no longer exists.
            .filter(task -> task.detour() != null)
            .forEach(task -> kernel.tasks().vacate(task.namespace()));
      }
      kernel.remove();
      reserve(KernelConfig.empty(0));
      inForce = null;
      kernelStateKnown = false;
      return null;
    });
  }

  private <T> CompletionStage<T> onLoop(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(new UnavailableException("the data plane is closed"));
      return result;
    }
    loop.execute(() -> {
      try {
        result.complete(work.get());
      } catch (RuntimeException e) {
        log.debug("An operation of the kernel's data plane failed", e);
        result.completeExceptionally(e);
      }
    });
    return result.minimalCompletionStage();
  }

  /**
   * Returns a fault for each setting of a network spec that this data plane does not support. This
   * method does not block.
   */
  public List<Fault> unsupported(NetworkSpec spec) {
    List<Fault> faults = new ArrayList<>();
    if (spec.encrypted() && !noEncryption.isEmpty()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "encrypted",
              "true",
              "false, or a kernel with ESP and AES-GCM on every node; result of the kernel check: "
                  + noEncryption
                  + "; alternatively, encrypt the underlying network between the nodes"));
    }
    MtuOption.fault(spec, Underlay.extraHeader(node)).ifPresent(faults::add);
    long v4 = spec.pools().stream().filter(pool -> pool.subnet().address().isV4()).count();
    long v6 = spec.pools().size() - v4;
    if (v4 > 1 || v6 > 1) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "pools",
              spec.pools().stream().map(IpPool::subnet).toList().toString(),
              "at most one IPv4 pool and, if ipv6 is enabled, one IPv6 pool, because a bridge"
                  + " network of a Docker Engine has only one subnet of each address family; choose"
                  + " a subnet that is large enough, or use several networks"));
    }
    if (v6 > 0 && !spec.ipv6()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "ipv6",
              "false",
              "true, because the network has an IPv6 pool; enable ipv6 when you create the"
                  + " network"));
    }
    if (spec.ipv6() && !noIpv6.isEmpty()) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "ipv6",
              "true",
              "false, or a kernel that supports IPv6 and nftables for IPv6 on every node; result of"
                  + " the kernel check: "
                  + noIpv6));
    }
    return faults;
  }

  /**
   * Returns the MAC address that an interface with the given IPv4 address must have on an overlay
   * network. Other nodes derive the MAC address from the IP address instead of sending ARP
   * requests.
   */
  public static String linkAddress(Ip address) {
    return OverlayDevices.linkAddress(address);
  }

  /**
   * Returns the subnets to which a host has routes, except for the routes to the swarm's overlay
   * networks. This method blocks.
   *
   * @throws KernelException if the routes cannot be read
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
   * Returns the addresses at which other machines may be able to reach a host, except for its
   * addresses on overlay networks. This method blocks.
   *
   * @throws KernelException if the addresses cannot be read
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
   * Returns the subnets that a host reaches without a gateway, except for overlay networks and
   * routes that act as a default route. This method blocks.
   *
   * @throws KernelException if the routes cannot be read
   */
  public static List<Subnet> attachedSubnets(NetworkNamespace host) {
    NamespaceTools tools = new NamespaceTools(host, new ProcessCommands(TIMEOUT));
    return Stream.of("-4", "-6")
        .flatMap(family -> tools.lines("ip", "-o", family, "route", "show").stream())
        .filter(words -> words.length > 2 && words[1].equals("dev") && words[0].contains("/"))
        .filter(words -> !HostDevices.isOurs(words[2]))
        .map(words -> Subnet.parse(words[0]))
        .filter(subnet -> subnet.prefix() >= 8)
        .toList();
  }

  /**
   * Checks that the host has the privileges, programs and nftables support that the kernel data
   * plane needs. This method blocks.
   *
   * @throws KernelException if a requirement is not met; the message names it
   */
  public static void require(NetworkNamespace host) {
    HostCheck.require(new NamespaceTools(host, new ProcessCommands(TIMEOUT)));
  }

  /**
   * Stops the plane's loop and helper processes, and releases its port reservations. The applied
   * configuration stays in the kernel, so traffic continues to flow.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      loop.close();
      // Closes the kernel helpers on this thread, because the closed loop no longer runs queued
      // work.
      kernel.close();
      if (reservations != null) {
        reservations.close();
      }
    }
  }

  /** A builder for a {@link KernelPlane}. This class is not thread-safe. */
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
    }

    /** Sets the network namespace of the host. The default is the namespace of this process. */
    public Builder namespace(NetworkNamespace namespace) {
      this.namespace = namespace;
      return this;
    }

    /**
     * Sets the UDP port of VXLAN that is used if the swarm specifies none. The default is 4789. All
     * nodes must use the same port.
     *
     * @throws io.swarm4j.model.InvalidSpecException if the port is not between 1024 and 49151
     */
    public Builder dataPathPort(int port) {
      Check.of("KernelPlane")
          .that(port >= LOWEST_PORT && port <= HIGHEST_PORT, "dataPathPort", port, "1024 to 49151")
          .orThrow();
      this.port = port;
      return this;
    }

    /**
     * Reserves each published port by binding a socket to it, so that other programs cannot bind
     * that port. By default no ports are reserved.
     *
     * @param enter an action that moves the calling thread into the host's network namespace. It is
     *     run once, on the event loop of the {@link KernelPlane}
     */
    public Builder reservePorts(Runnable enter) {
      this.enter = enter;
      return this;
    }

    Builder commands(CommandRunner commands) {
      this.commands = commands;
      return this;
    }

    /** Creates the plane. The plane sets up no networks until it receives a configuration. */
    public KernelPlane build() {
      return new KernelPlane(this);
    }
  }
}
