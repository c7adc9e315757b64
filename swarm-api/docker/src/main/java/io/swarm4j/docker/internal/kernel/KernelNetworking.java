package io.swarm4j.docker.internal.kernel;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerPlan;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelNode;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.time.internal.Callbacks;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects containers to the overlay networks of a {@link KernelNode}. For each overlay that a task
 * uses, this class creates a bridge network in the engine on top of the data plane's bridge. It
 * removes that network when the last task has left.
 */
public final class KernelNetworking implements ContainerNetworking {
  private static final Logger LOG = LoggerFactory.getLogger(KernelNetworking.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Is completed by the {@link KernelPlaneSession} once the node's id is known. */
  final CompletableFuture<KernelNode> node = new CompletableFuture<>();

  final HostSubnets host = new HostSubnets();

  final HostLan lan;
  private final EngineNetworks networks;
  private final Runnable enter;
  private final Object survey = new Object();
  private final Map<TaskId, Set<String>> used = new HashMap<>();
  private final Set<String> unused = new TreeSet<>();
  private final AtomicInteger adopting = new AtomicInteger();

  /**
   * Creates the networking for the containers of one engine.
   *
   * @param engine the connection of the runtime that owns the containers
   * @param enter moves the calling thread into the host's network namespace, where sockets to
   *     containers must be opened
   */
  public KernelNetworking(EngineConnection engine, Runnable enter) {
    this.enter = enter;
    this.lan = new HostLan(engine);
    this.networks = new EngineNetworks(engine);
  }

  @Override
  public Attachments attach(TaskContext task) {
    List<Attachment> attachments = task.task().attachments();
    if (attachments.isEmpty() && lan.networksOf(task).isEmpty()) {
      refuseForScope(task, "bridge");
      return ContainerPlan.onNetwork("bridge");
    }
    Map<NetworkId, Overlay> overlays =
        attachments.isEmpty()
            ? Map.of()
            : await(node.thenCompose(present -> present.ready(task.task())), "the task's networks");
    int mtu = await(node.thenCompose(KernelNode::mtu), "the MTU of the overlay networks");
    List<NetworkEndpoint> endpoints = new ArrayList<>();
    List<String> nameservers = new ArrayList<>();
    for (Attachment attachment : attachments) {
      Overlay overlay = overlays.get(attachment.network());
      if (overlay != null && attachment.address().isV4()) {
        String name = EngineNetworks.PREFIX + attachment.network();
        provide(task.task().id(), name, overlay, overlay.mtu(mtu));
        Ip ipv6 = overlay.ipv6() == null ? null : ipv6(attachments, attachment.network());
        endpoints.add(
            new NetworkEndpoint(
                name,
                attachment.address(),
                ipv6,
                // Pass no DNS aliases. The Docker Engine would resolve an alias to this one task
                // instead of to the whole service.
                List.of(),
                KernelPlane.linkAddress(attachment.address())));
        nameservers.add(overlay.address().toString());
      }
    }
    lan.networksOf(task).forEach(network -> endpoints.add(joinLan(task.task(), network)));
    if (endpoints.isEmpty()) {
      throw EngineFailures.startFailed(
          "none of the task's networks is an IPv4 overlay network in the task's scope; attach the"
              + " service to such a network");
    }
    return new Attachments(
        endpoints.getFirst().network(),
        endpoints,
        nameservers.stream().limit(1).toList(),
        Map.of(),
        List.of());
  }

  /**
   * Checks whether a task cannot get its networks while another container exists. That container
   * has the task's address, or keeps an outdated network with the same subnet on the engine. This
   * method blocks.
   *
   * @param endpoints the other container's endpoints, by the names of the engine's networks
   */
  public boolean isBlockedBy(TaskContext task, Map<String, ContainerNetwork> endpoints) {
    if (task.task().attachments().isEmpty()) {
      return false;
    }
    Map<NetworkId, Overlay> overlays =
        await(node.thenCompose(present -> present.ready(task.task())), "the task's networks");
    for (Attachment attachment : task.task().attachments()) {
      Overlay overlay = overlays.get(attachment.network());
      String name = EngineNetworks.PREFIX + attachment.network();
      for (Map.Entry<String, ContainerNetwork> endpoint : endpoints.entrySet()) {
        String held = Objects.requireNonNullElse(endpoint.getValue().getIpAddress(), "");
        if (overlay != null
            && endpoint.getKey().startsWith(EngineNetworks.PREFIX)
            && !held.isEmpty()
            && overlay.subnet().contains(Ip.parse(held))
            && (Ip.parse(held).equals(attachment.address())
                || !endpoint.getKey().equals(name)
                || networks.hasOtherGateways(name, overlay))) {
          return true;
        }
      }
    }
    return false;
  }

  private synchronized NetworkEndpoint joinLan(Task task, Network network) {
    String name = Macvlan.engineNetwork(network.id());
    used.computeIfAbsent(task.id(), _ -> new TreeSet<>()).add(name);
    removeUnused();
    try {
      lan.provide(network);
    } catch (DockerException refused) {
      throw EngineFailures.startFailed(
          "the container engine could not create the macvlan network "
              + network.name()
              + " from "
              + Macvlan.describe(Macvlan.access(network.spec()))
              + ": "
              + EngineFailures.text(refused));
    }
    if (!NetworkLookup.hasAddresses(network)) {
      return new NetworkEndpoint(name, Ip.v4(0), null, List.of());
    }
    Ip address =
        task.attachments().stream()
            .filter(each -> each.network().equals(network.id()))
            .map(Attachment::address)
            .filter(Ip::isV4)
            .findFirst()
            .orElseThrow(() ->
                EngineFailures.startFailed(
                    "the task has no IPv4 address on the macvlan network "
                        + network.name()
                        + "; give that network an IPv4 subnet"));
    // The MAC address moves with the IP address, so that the neighbors' ARP caches stay valid.
    return new NetworkEndpoint(
        name,
        address,
        ipv6(task.attachments(), network.id()),
        List.of(),
        KernelPlane.linkAddress(address));
  }

  /**
   * Returns the settings for a task on one of the engine's predefined networks. On the default
   * bridge, the engine itself publishes the host-mode ports, because the data plane cannot reach
   * that bridge.
   */
  @Override
  public Attachments attachLocally(TaskContext task, String network) {
    refuseForScope(task, network);
    if (!network.equals("bridge")) {
      return ContainerPlan.onNetwork(network);
    }
    List<PortSpec> ports =
        task.service().endpoint().ports().stream()
            .filter(port -> port.publishMode() == PortSpec.PublishMode.HOST)
            .toList();
    return new Attachments(network, List.of(), List.of(), Map.of(), ports);
  }

  private static void refuseForScope(TaskContext task, String network) {
    if (!task.task().scope().isEmpty() && !network.equals("none")) {
      throw EngineFailures.startFailed(
          "network "
              + network
              + " belongs to the node, and tasks in a scope cannot use it; attach the service to an"
              + " overlay network, or name no network");
    }
  }

  private static @Nullable Ip ipv6(List<Attachment> attachments, NetworkId network) {
    return attachments.stream()
        .filter(each -> each.network().equals(network))
        .map(Attachment::address)
        .filter(address -> !address.isV4())
        .findFirst()
        .orElse(null);
  }

  private synchronized void provide(TaskId task, String name, Overlay overlay, int mtu) {
    used.computeIfAbsent(task, _ -> new TreeSet<>()).add(name);
    removeUnused(); // Removes unused networks first, because one may still occupy this subnet.
    try {
      if (networks.provide(name, overlay, mtu)) {
        await(node.thenCompose(KernelNode::restoreBridges), "the bridge of network " + name);
      }
    } catch (DockerException refused) {
      throw EngineFailures.startFailed(
          "the container engine could not create the network "
              + name
              + ": "
              + EngineFailures.text(refused));
    }
  }

  @Override
  public void started(TaskContext task, long pid) {
    lan.routeThroughLan(task, pid);
    await(
        node.thenCompose(
            present -> present.started(task.task().id(), NetworkNamespace.ofProcess(pid))),
        "access to the virtual IPs of services");
  }

  @Override
  public synchronized void adopted(TaskId task, long pid, Set<String> names) {
    Set<String> ours = new TreeSet<>(names);
    ours.removeIf(name -> !name.startsWith(EngineNetworks.PREFIX));
    used.put(task, ours);
    if (pid > 0 && !ours.isEmpty()) {
      adopting.incrementAndGet();
      var _ =
          node.thenCompose(present -> present.started(task, NetworkNamespace.ofProcess(pid)))
              .whenComplete((_, _) -> adopting.decrementAndGet());
    }
  }

  /** Checks whether an adopted container still has the rules of the node's former process. */
  public boolean isAdopting() {
    return adopting.get() > 0;
  }

  /**
   * Registers a standalone container that was connected to a swarm network after the container had
   * been created. The given task represents the container on that network. Containers that were
   * created on the network are registered with {@link #adopted} instead.
   *
   * @return a stage that completes once the container can resolve and reach services, or
   *     immediately if the container is not running
   */
  public synchronized CompletionStage<Void> joined(
      TaskId task, long pid, Set<String> names, @Nullable Ip server) {
    used.put(task, new TreeSet<>(names));
    return pid == 0
        ? CompletableFuture.completedFuture(null)
        : node.thenCompose(
            present -> present.joined(task, NetworkNamespace.ofProcess(pid), server));
  }

  /**
   * Repairs the overlay bridges and their firewall rules, and lists the container engine's own
   * subnets again. Call this method when the engine's networks may have changed, because the engine
   * also changes firewall rules then. This method blocks.
   */
  public void networksChanged() {
    Callbacks.thenAccept(node, KernelNode::restoreBridges);
    // Lists and stores the engine's subnets under the lock, so that a concurrent call cannot
    // overwrite a newer list with an older one.
    synchronized (survey) {
      try {
        host.engineNetworks(
            networks.foreignSubnets(_ -> true), networks.foreignSubnets("bridge"::equals).keySet());
        lan.readConfigs();
      } catch (RuntimeException unknown) {
        LOG.debug(
            "the container engine's networks could not be listed; they will be listed again when"
                + " the engine is reachable",
            unknown);
      }
    }
  }

  /**
   * Prepares the network namespace of a standalone container that is starting, so that even its
   * first DNS queries reach this node's DNS server. Returns whether that succeeded. This method
   * blocks. See {@link KernelNode#starting}.
   */
  public boolean starting(TaskId task, long pid, boolean asksEngine) {
    return node.isDone() && node.join().starting(task, NetworkNamespace.ofProcess(pid), asksEngine);
  }

  /**
   * Notifies the data plane of the container ports that the Docker Engine publishes itself. The
   * engine forwards these ports through a proxy on the host, so the host needs a route to them. See
   * {@link KernelNode#proxied}.
   */
  public void proxied(TaskId task, Set<Integer> ports) {
    Callbacks.thenAccept(node, present -> present.proxied(task, ports));
  }

  /**
   * Moves the calling thread into the host's network namespace, from which containers are
   * reachable. Only the runtime's own threads may call this method.
   */
  public void enterHost() {
    enter.run();
  }

  /**
   * Returns the host's address on the overlay that contains the container's address, or null if
   * there is no such overlay. The address is read from the host's interfaces, so this also works
   * while the swarm's state is unknown.
   */
  public static @Nullable InetAddress sourceFor(Ip container) throws SocketException {
    return NetworkInterface.networkInterfaces()
        .filter(device -> device.getName().startsWith("s4jb"))
        .flatMap(bridge -> bridge.getInterfaceAddresses().stream())
        .filter(own -> own.getAddress() instanceof Inet4Address)
        .filter(own ->
            new Subnet(Ip.parse(own.getAddress().getHostAddress()), own.getNetworkPrefixLength())
                .contains(container))
        .map(InterfaceAddress::getAddress)
        .findFirst()
        .orElse(null);
  }

  /**
   * Removes a task's configuration from the network namespace of a container that may keep running.
   * Call this method before the container is disconnected from the task's networks. It blocks.
   */
  public void leaving(TaskId task) {
    await(
        node.thenCompose(present -> present.left(task)),
        "confirmation that the container has left its networks");
  }

  @Override
  public synchronized void detach(TaskId task) {
    Callbacks.thenAccept(node, present -> present.ended(task));
    unused.addAll(Objects.requireNonNullElse(used.remove(task), Set.of()));
    removeUnused();
  }

  /**
   * Removes unused networks that a previous run of this node left on the container engine. These
   * are the swarm's networks to which no container is attached. This method blocks.
   */
  public synchronized void removeAbandoned() {
    unused.addAll(networks.networksWithoutContainers());
    removeUnused();
  }

  private void removeUnused() {
    used.values().forEach(unused::removeAll);
    // Remove the unused networks from the engine. If a removal fails, it is retried the next time
    // that a task is attached or detached.
    if (unused.removeIf(networks::remove)) {
      Callbacks.thenAccept(node, KernelNode::restoreBridges);
    }
  }

  public <T> T await(CompletionStage<T> stage, String what) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      String obstacle = node.isDone() ? node.join().obstacle() : "";
      throw EngineFailures.startFailed(
          "the node's data plane did not provide "
              + what
              + " within "
              + TIMEOUT.toSeconds()
              + " s: "
              + (obstacle.isEmpty() ? "run swarm4j doctor on that node" : obstacle));
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
      throw EngineFailures.startFailed(
          "the node's data plane did not provide " + what + ": " + cause.getMessage());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw EngineFailures.startFailed("interrupted while waiting for " + what);
    }
  }
}
