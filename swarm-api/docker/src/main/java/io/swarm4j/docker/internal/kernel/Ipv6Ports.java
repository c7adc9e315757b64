package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.lb.Algorithm;
import io.swarm4j.network.internal.lb.Applied;
import io.swarm4j.network.internal.lb.Backend;
import io.swarm4j.network.internal.lb.Balancer;
import io.swarm4j.network.internal.lb.BalancerConfig;
import io.swarm4j.network.internal.lb.BindFailure;
import io.swarm4j.network.internal.lb.Frontend;
import io.swarm4j.network.internal.lb.Protocol;
import io.swarm4j.network.internal.lb.ProxyProtocol;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the host-mode ports of this node's tasks, and optionally the routing mesh, on the IPv6
 * addresses of the host.
 *
 * <p>The kernel's data plane translates IPv4 only. Like Docker's {@code docker-proxy}, this class
 * relays each IPv6 connection to the same port on a local IPv4 address, so the task does not see
 * the client's address. It listens on each address separately, because a wildcard socket would also
 * take the IPv4 port. It starts no thread until a task has such a port.
 *
 * <p>Thread-safe. The relay is configured on a loop that is in the host's network namespace.
 */
final class Ipv6Ports implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ipv6Ports.class);

  /**
   * The interval at which the host's IPv6 addresses are read again, and ports that could not be
   * bound are retried.
   */
  private static final Duration REFRESH = Duration.ofSeconds(5);

  private static final Path ADDRESSES = Path.of("/proc/thread-self/net/if_inet6");
  private static final String LINK_LOCAL_SCOPE = "20";

  private final String name;
  private final Time time;
  private final Runnable enter;
  private final Supplier<Ip> local;
  private final Supplier<List<PublishedPort>> heldByOthers;
  private Set<Port> ports = Set.of();
  private @Nullable Loop loop;
  private @Nullable Balancer relay;
  private Timer refresh = Timer.NONE;
  private List<InetSocketAddress> unbound = List.of();
  private long revision;
  private boolean closed;

  record Port(PortSpec.Protocol protocol, int number, PortSpec.PublishMode mode) {}

  /**
   * Creates a relay that does not listen on any port yet.
   *
   * @param enter moves the calling thread into the host's network namespace
   * @param local supplies the host's address on the data path
   * @param heldByOthers supplies the ports on which other programs listen. These ports are not
   *     relayed, so that those programs are not exposed over IPv6
   */
  Ipv6Ports(
      String name,
      Time time,
      Runnable enter,
      Supplier<Ip> local,
      Supplier<List<PublishedPort>> heldByOthers) {
    this.name = name;
    this.time = time;
    this.enter = enter;
    this.local = local;
    this.heldByOthers = heldByOthers;
  }

  /**
   * Returns the ports that need an IPv6 relay on a node. Ports that are bound to specific addresses
   * are excluded. So are the host-mode ports of tasks without an overlay network, because the
   * container engine publishes those ports on IPv6 itself.
   *
   * @param mesh whether to include the ports of the routing mesh
   */
  static Set<Port> portsOf(View view, NodeId node, boolean mesh) {
    Stream<Service> here =
        view.tasksOn(node).stream()
            .filter(task -> task.state() == TaskState.RUNNING && !task.attachments().isEmpty())
            .flatMap(task -> Stream.ofNullable(view.service(task.serviceId())));
    Stream<Service> anywhere =
        mesh ? view.services().stream().filter(service -> !service.isRemoved()) : Stream.empty();
    return Stream.concat(
            portsOf(here, PortSpec.PublishMode.HOST),
            portsOf(anywhere, PortSpec.PublishMode.INGRESS))
        .collect(Collectors.toSet());
  }

  private static Stream<Port> portsOf(Stream<Service> services, PortSpec.PublishMode mode) {
    return services
        .flatMap(service -> service.endpoint().ports().stream())
        .filter(port -> port.publishMode() == mode && port.bind().isEmpty())
        .filter(port -> port.published() != 0 && port.protocol() != PortSpec.Protocol.SCTP)
        .map(port -> new Port(port.protocol(), port.published(), mode));
  }

  /** Sets the ports to relay, and stops relaying all other ports. */
  synchronized void follow(Set<Port> wanted) {
    if (!closed && !wanted.equals(ports)) {
      ports = wanted;
      if (loop == null) {
        loop = time.newLoop(name);
        loop.execute(enter);
      }
      loop.execute(this::apply);
    }
  }

  /** Stops relaying all ports but the given ones, and opens none. */
  synchronized void retain(Set<Port> wanted) {
    follow(ports.stream().filter(wanted::contains).collect(Collectors.toSet()));
  }

  private synchronized void apply() {
    if (closed || loop == null) {
      return;
    }
    List<InetAddress> addresses = hostAddresses();
    List<Frontend> frontends =
        addresses.isEmpty()
            ? List.of()
            : ports.stream()
                .filter(port -> !isHeldByOther(port))
                .map(port -> frontend(port, addresses))
                // While a port passes from one service to another, it can be wanted in both modes.
                .collect(Collectors.toMap(Frontend::id, each -> each, (first, _) -> first))
                .values()
                .stream()
                .toList();
    if (relay == null && !frontends.isEmpty()) {
      // The balancer's thread inherits the host's network namespace from the current thread.
      relay = Balancer.builder(name).build();
    }
    if (relay != null) {
      Loop own = loop;
      var _ =
          relay
              .apply(new BalancerConfig(++revision, frontends))
              .thenAcceptAsync(this::logFailures, own);
    }
    refresh.cancel();
    refresh = ports.isEmpty() ? Timer.NONE : loop.schedule(REFRESH, this::apply);
  }

  private synchronized void logFailures(Applied applied) {
    applied.bindFailures().stream()
        .filter(failure -> !unbound.contains(failure.address()))
        .forEach(failure ->
            LOG.warn(
                "A published port is not open at {}: {}",
                AddressTexts.of(failure.address()),
                failure.cause().getMessage()));
    unbound = applied.bindFailures().stream().map(BindFailure::address).toList();
  }

  private boolean isHeldByOther(Port port) {
    return heldByOthers.get().stream()
        .anyMatch(held -> held.port() == port.number() && held.protocol() == port.protocol());
  }

  private Frontend frontend(Port port, List<InetAddress> addresses) {
    String id = port.number() + "/" + port.protocol();
    // A task with a port in host mode sees the node's IPv4 address as its client, if there is one.
    Ip own = local.get();
    Ip target =
        port.mode() == PortSpec.PublishMode.HOST && own.isV4() ? own : Underlay.RELAY_TARGET;
    return new Frontend(
        id,
        addresses.stream().map(address -> new InetSocketAddress(address, port.number())).toList(),
        port.protocol() == PortSpec.Protocol.UDP ? Protocol.UDP : Protocol.TCP,
        Algorithm.ROUND_ROBIN,
        ProxyProtocol.NONE,
        List.of(
            new Backend(id, new InetSocketAddress(target.toInetAddress(), port.number()), true)));
  }

  /**
   * Returns the IPv6 addresses in the current thread's network namespace, except for link-local
   * addresses and the addresses of overlay interfaces.
   */
  private static List<InetAddress> hostAddresses() {
    Set<InetAddress> found = new LinkedHashSet<>();
    try {
      for (String line : Files.readAllLines(ADDRESSES)) {
        String[] columns = line.strip().split(" +", -1);
        if (!columns[3].equals(LINK_LOCAL_SCOPE) && !columns[5].startsWith("s4j")) {
          found.add(InetAddress.getByAddress(HexFormat.of().parseHex(columns[0])));
        }
      }
    } catch (IOException noIpv6) {
      LOG.debug("The host has no IPv6 addresses.", noIpv6);
    }
    return List.copyOf(found);
  }

  @Override
  public void close() {
    Loop openLoop;
    Balancer openRelay;
    synchronized (this) {
      closed = true;
      openLoop = loop;
      openRelay = relay;
    }
    Closeables.quietly(openRelay);
    Closeables.quietly(openLoop);
  }
}
