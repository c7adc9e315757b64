package io.swarm4j.docker.internal.kernel;

import io.swarm4j.NodeOptions;
import io.swarm4j.PortProblem;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Service;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.dns.AddressHolders;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.network.internal.dns.DnsServer;
import io.swarm4j.network.internal.kernel.KernelConfig.Egress;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelNode;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.MissingInterface;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the networking of a node between its start and its stop. That includes the kernel data
 * plane, the DNS server, the data path probes and the watch on the host.
 *
 * <p>A session starts in two phases. The constructor creates the data plane, and {@link #begin}
 * starts following the swarm's state once the node's id is known. Operations that need the state
 * wait for the second phase. A session ends with {@link #leave}, which removes the kernel's
 * configuration, or with {@link #detach}, which keeps traffic flowing.
 *
 * <p>This class is thread-safe. State changes are processed on the session's network loop, and the
 * kernel is configured on a separate loop.
 */
public final class KernelPlaneSession {

  private static final Logger LOG = LoggerFactory.getLogger(KernelPlaneSession.class);
  private static final Duration OBSTACLE_AFTER = Duration.ofSeconds(8);
  private static final Duration WEAR_CHECK = Duration.ofMinutes(1);

  private static final Duration HANDOVER_LIMIT = Duration.ofSeconds(15);
  private static final int VXLAN_OVERHEAD = 50;

  private final DataPathSocket path;
  private final Runnable enter;
  private final Loop loop;
  private final HostWatch host;
  private final HostSubnets hostSubnets;
  private final HostLan lan;
  private final KernelPlane plane;
  private final Ipv6Ports ipv6Ports;
  private final boolean meshIpv6;
  private final Egress egress;
  private volatile List<Subnet> attached = List.of();
  private final ContainerTools tools;
  private final AddressHolders holders = new AddressHolders();
  private final CompletableFuture<KernelNode> node;
  private Set<Ipv6Ports.Port> relayed = Set.of();
  private volatile @Nullable KernelNameSockets names;
  private volatile @Nullable DataPathProbes probes;
  private volatile @Nullable AwaitedTasks awaited;
  private volatile @Nullable AutoCloseable watch;
  private volatile Supplier<List<PortProblem>> problems = List::of;
  private volatile @Nullable Supplier<View> views;

  public KernelPlaneSession(
      ContainerTools tools,
      KernelNetworking networking,
      Ip address,
      NetworkNamespace namespace,
      NodeOptions options,
      Time time,
      boolean meshIpv6,
      Egress egress) {
    this.tools = tools;
    this.egress = egress;
    this.meshIpv6 = meshIpv6;
    enter = networking::enterHost;
    node = networking.node;
    hostSubnets = networking.host;
    lan = networking.lan;
    String name = "swarm-" + options.name();

    loop = time.newLoop(name + "-network");
    plane =
        KernelPlane.builder(address, time.newLoop(name + "-kernel"))
            .namespace(namespace)
            .reservePorts(enter)
            .build();
    path = DataPathSocket.open(address, plane, enter, time, name + "-data-path");
    host =
        new HostWatch(
            namespace,
            enter,
            plane,
            hostSubnets,
            () -> {
              lan.readInterfaces();
              path.check();
            },
            subnets -> {
              attached = subnets;
              Callbacks.thenAccept(node, this::confine);
            },
            time,
            name);
    ipv6Ports = new Ipv6Ports(name + "-ipv6", time, enter, path::local, () -> node.join().held());
    host.start();
    host.moved(); // Reads the interfaces now, so that the node usually registers with them.

    if (tools.engine().isPodman()) {
      tools.urgent().execute(this::enableForwarding);
    }
  }

  /**
   * Enables IPv4 forwarding on the host, which published ports need. Docker does this when it
   * starts, but Podman does it only for a container on one of its own bridges.
   */
  private void enableForwarding() {
    enter.run();
    try {
      Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
    } catch (IOException refused) {
      LOG.warn(
          "the node could not enable IP forwarding, which published ports need; run sysctl -w"
              + " net.ipv4.ip_forward=1 on the host",
          refused);
    }
  }

  /**
   * Returns the runtime's description of the node with the host's subnets, the data path address
   * and any network problems added.
   */
  public NodeDescription describe(NodeDescription description) {
    NodeDescription all = lan.complete(hostSubnets.complete(description));
    String trouble = probes == null ? "" : probes().trouble();
    String between = all.trouble().isEmpty() || trouble.isEmpty() ? "" : "; ";
    return all.withDataPathAddress(path.wanted().toString())
        .withTrouble(all.trouble() + between + trouble);
  }

  /** Changes the address to which other nodes send overlay traffic for this node. */
  public void moveTo(Ip address) {
    path.moveTo(address);
    host.moved();
  }

  private DataPathProbes probes() {
    return Objects.requireNonNull(probes, "the node's data plane has not been started yet");
  }

  /**
   * Ends the session and removes its configuration from the kernel. The runtime must have been
   * closed first.
   */
  public void leave() {
    unfollow(); // Stop following changes first, so that the removed configuration is not restored.
    plane.remove().exceptionally(_ -> null).toCompletableFuture().join();
    plane.close();
  }

  /**
   * Lets other nodes answer the DNS queries of this node's containers, and warns of the containers
   * for which that is impossible. This method blocks.
   */
  public void handOverNames() {
    Supplier<View> states = views;
    View view = states == null ? View.EMPTY : states.get();
    if (view.revision() == 0) {
      return;
    }
    try {
      List<String> unserved =
          node.thenCompose(KernelNode::handOverNames)
              .toCompletableFuture()
              .get(HANDOVER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      if (!unserved.isEmpty()) {
        LOG.warn(
            "the tasks {} resolve no names until this node returns, because no other node can answer"
                + " for their networks; run a task of each of those networks on another node",
            unserved);
      }
    } catch (ExecutionException | TimeoutException | InterruptedException failure) {
      if (failure instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      LOG.warn(
          "this node's containers may resolve no names until it returns, because their queries could"
              + " not be redirected to another node",
          failure);
    }
  }

  /** Ends the session, and leaves the kernel's configuration in place. */
  public void detach() {
    unfollow();
    plane.close();
  }

  private void unfollow() {
    Closeables.quietly(watch);
    Closeables.quietly(names);
    Optional.ofNullable(awaited).ifPresent(AwaitedTasks::close);
    host.close();
    ipv6Ports.close();
    path.close();
    loop.close();
  }

  public void begin(NodeId id, Supplier<View> states, ChangeFeed feed) {
    problems = () -> problems(id, states.get());

    views = states;
    tools.hostNames().follow(states);
    hostSubnets.follow(states);
    lan.follow(states);
    View start = states.get();
    KernelNode made =
        new KernelNode(id, plane, loop, start, overlays -> names().listenOn(overlays));
    DnsServer server =
        DnsServer.builder(path.wanted().toString(), new Discovery(states), holders, Chance.secure())
            .upstreams(() -> tools.description().settings().options().nameServers())
            .askers(new DnsClients(id, states, made))
            .onThread(enter)
            .build();
    names = new KernelNameSockets(server, loop);
    probes = new DataPathProbes(id, states, path, loop);

    awaited = new AwaitedTasks(id, states, new TcpProber(enter), loop, made::avoid);
    made.beginAfter(names()::listenOnExisting);
    path.setCallbacks(probes()::receive, made::refresh);
    confine(made);
    loop.execute(() -> follow(id, made, start, states, feed));
    loop.schedule(WEAR_CHECK, this::renewIpsecAssociations);
    node.complete(made);
  }

  private synchronized void confine(KernelNode made) {
    made.confine(
        Stream.concat(egress.closed().stream(), attached.stream()).toList(), egress.allowed());
  }

  private AwaitedTasks awaited() {
    return Objects.requireNonNull(awaited, "the node's data plane has not been started yet");
  }

  private KernelNameSockets names() {
    return Objects.requireNonNull(names, "the node's data plane has not been started yet");
  }

  private void renewIpsecAssociations() {
    plane
        .renewWornAssociations()
        .whenComplete((renewed, failure) -> {
          if (failure != null) {
            LOG.warn(
                "the packet counters of the encrypted overlay networks could not be checked",
                failure);
          } else if (renewed > 0) {
            LOG.info(
                "{} IPsec security associations were renewed because they had sent 2^31"
                    + " packets",
                renewed);
          }
          loop.schedule(WEAR_CHECK, this::renewIpsecAssociations);
        });
  }

  private void follow(
      NodeId id, KernelNode made, View start, Supplier<View> states, ChangeFeed feed) {
    holders.reset(start);
    made.reset(start);
    relayIpv6(id, made, start);
    awaited().wake();
    ChangeFeed.Listener kernel = made.listener(() -> {});
    watch =
        feed.follow(
            start.revision(),
            loop,
            new ChangeFeed.Listener() {
              @Override
              public void changed(Commit commit, List<Change> changes) {
                holders.apply(commit.changes());
                kernel.changed(commit, changes);
                if (commit.changes().stream()
                    .anyMatch(change ->
                        change.after() instanceof Node other && AwaitedTasks.isAwaited(other))) {
                  awaited().wake();
                }
                if (commit.changes().stream()
                    .anyMatch(change ->
                        change.latest() instanceof Service
                            || (change.latest() instanceof Task task
                                && id.equals(task.nodeId())))) {
                  relayIpv6(id, made, commit.after());
                }
              }

              @Override
              public void lost(long revision) {
                follow(id, made, states.get(), states, feed);
              }
            });
  }

  /**
   * Updates the IPv6 relay once the kernel has applied a state. Only then is it known which ports
   * belong to other programs of the host.
   */
  private void relayIpv6(NodeId id, KernelNode made, View state) {
    Set<Ipv6Ports.Port> ports = Ipv6Ports.portsOf(state, id, meshIpv6);
    if (!ports.equals(relayed)) {
      relayed = ports;
      ipv6Ports.retain(ports);
      Callbacks.thenRun(
          made.inForce(state.revision()),
          () ->
              loop.execute(() -> {
                if (ports.equals(relayed)) {
                  ipv6Ports.follow(ports);
                }
              }));
    }
  }

  public List<Fault> unsupported(NetworkSpec spec) {
    return plane.unsupported(spec);
  }

  /**
   * Checks this node's networking, and returns each difference between its desired and its actual
   * state. The check covers the kernel's configuration, the connectivity to other nodes, the DNS
   * server and the published ports.
   *
   * @param repair whether to fix the kernel's configuration; the result still lists the differences
   *     that were fixed
   */
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return node.thenCompose(made -> diagnose(made, repair))
        .thenApply(kernel -> {
          List<Difference> found = new ArrayList<>(kernel);
          found.addAll(names().differences());
          found.addAll(awaited().differences());
          for (PortProblem problem : portProblems()) {
            found.add(
                new Difference(
                    "port " + problem.address().getPort() + " of service " + problem.service(),
                    "open",
                    problem.cause()));
          }
          return found;
        });
  }

  /** Returns the notices about IPv6 and about the operator's firewall. */
  public CompletionStage<List<Notice>> notices() {
    Supplier<View> states = views;
    return CompletableFuture.completedFuture(
        states == null ? List.of() : Ipv6Notices.ofPorts(states.get()));
  }

  /**
   * Diagnoses the kernel's configuration and then probes the data path. The probes come last,
   * because a repair may unblock the path.
   */
  private CompletionStage<List<Difference>> diagnose(KernelNode made, boolean repair) {
    CompletableFuture<List<Difference>> hindered = new CompletableFuture<>();
    loop.schedule(
        OBSTACLE_AFTER,
        () -> {
          String why = made.obstacle();
          if (!why.isEmpty()) {
            hindered.complete(
                List.of(
                    new Difference(
                        "data plane", "in force", why, "the node retries every second")));
          }
        });
    return made.diagnose(repair)
        .applyToEither(hindered, found -> found)
        .thenCompose(kernel ->
            probes()
                .check()
                .thenCompose(paths ->
                    paths.isEmpty() && !hindered.isDone()
                        ? narrowPaths(made)
                        : CompletableFuture.completedFuture(paths))
                .thenApply(paths -> Stream.concat(kernel.stream(), paths.stream()).toList()));
  }

  /**
   * Returns a problem for each node that full-size overlay packets cannot reach. The result is
   * empty if the MTU is unknown because the host has lost its IP address, which other checks
   * report.
   */
  private CompletionStage<List<Difference>> narrowPaths(KernelNode made) {
    return made.mtu()
        .thenCompose(overlayMtu ->
            probes()
                .checkPacketSize(overlayMtu + VXLAN_OVERHEAD + Underlay.extraHeader(path.local())))
        .exceptionally(_ -> List.of());
  }

  public List<PortProblem> portProblems() {
    return problems.get();
  }

  private List<PortProblem> problems(NodeId id, View view) {
    KernelNode made = node.isDone() ? node.join() : null;
    if (made == null) {
      return List.of();
    }
    Node self = view.node(id);
    String hostname = self == null ? "" : self.hostname();
    List<PortProblem> found = new ArrayList<>();
    for (PublishedPort port : made.held()) {
      Ip at = port.bind() == null ? path.local() : port.bind();
      for (Service service : view.services()) {
        boolean publishes =
            service.endpoint().ports().stream()
                .anyMatch(
                    own -> own.published() == port.port() && own.protocol() == port.protocol());
        if (publishes) {
          found.add(
              new PortProblem(
                  service.name(),
                  hostname,
                  new InetSocketAddress(at.toInetAddress(), port.port()),
                  "another program on the host is listening on this port; stop that program, or"
                      + " choose another port",
                  service.scope()));
        }
      }
    }
    for (MissingInterface asked : made.missing()) {
      Service service = view.service(asked.service());
      found.add(
          new PortProblem(
              service == null ? "" : service.name(),
              hostname,
              InetSocketAddress.createUnresolved(asked.name(), asked.port()),
              "there is no network interface with that name",
              service == null ? "" : service.scope()));
    }
    return found;
  }

  public long appliedRevision() {
    return node.isDone() ? node.join().appliedRevision() : 0;
  }

  public CompletionStage<Void> inForce(long revision) {
    return node.thenCompose(made -> made.inForce(revision));
  }
}
