package io.swarm4j.docker;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.KernelNode;
import io.swarm4j.network.dataplane.kernel.KernelPlane;
import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings containers onto the overlays of a {@link KernelNode}: one bridge network of the engine for
 * each, on the bridge that the data plane has made, as long as a task is on it.
 */
final class KernelNetworking implements ContainerNetworking {
  private static final Logger LOG = LoggerFactory.getLogger(KernelNetworking.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final EngineNetworks networks;
  private final CompletableFuture<KernelNode> node;
  private final HostSubnets host;
  private final Runnable enter;
  private final Object survey = new Object();
  private final Map<TaskId, Set<String>> used = new HashMap<>();
  private final Set<String> unused = new TreeSet<>();

  /**
   * Makes networks on an engine.
   *
   * @param engine the connection of the runtime whose containers come onto them
   */
  /** Makes its sockets where {@code enter} takes a thread: in the host's network namespace. */
  KernelNetworking(
      EngineConnection engine,
      CompletableFuture<KernelNode> node,
      HostSubnets host,
      Runnable enter) {
    this.enter = enter;
    this.host = host;
    this.networks = new EngineNetworks(engine);
    this.node = node;
  }

  @Override
  public Attachments attach(TaskContext task) {
    List<Attachment> attachments = task.task().attachments();
    if (attachments.isEmpty()) {
      refuseForScope(task, "bridge");
      return Attachments.on("bridge");
    }
    Map<NetworkId, Overlay> overlays =
        await(node.thenCompose(present -> present.ready(task.task())), "its networks");
    int mtu = await(node.thenCompose(KernelNode::mtu), "the size of packets");
    List<NetworkEndpoint> endpoints = new ArrayList<>();
    List<String> nameservers = new ArrayList<>();
    for (Attachment attachment : attachments) {
      Overlay overlay = overlays.get(attachment.network());
      if (overlay != null && attachment.address().isV4()) {
        String name = KernelDocker.engineNetwork(attachment.network());
        provide(task.task().id(), name, overlay, overlay.mtu(mtu));
        Ip ipv6 = overlay.ipv6() == null ? null : ipv6(attachments, attachment.network());
        endpoints.add(
            new NetworkEndpoint(
                name,
                attachment.address(),
                ipv6,
                List.of(), // which the engine would answer by one task, and not by the service
                KernelPlane.linkAddress(attachment.address())));
        nameservers.add(overlay.address().toString());
      }
    }
    if (endpoints.isEmpty()) {
      throw EngineFailures.startFailed("none of its networks is an overlay of its scope with IPv4");
    }
    return new Attachments(
        endpoints.get(0).network(), endpoints, nameservers.subList(0, 1), Map.of(), List.of());
  }

  /** The data plane does not reach the engine's own bridge, so the engine publishes ports there. */
  @Override
  public Attachments attachLocally(TaskContext task, String network) {
    refuseForScope(task, network);
    if (!network.equals("bridge")) {
      return Attachments.on(network);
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
              + " is the node's, and closed to the tasks of a scope: name an overlay network, or no"
              + " network at all");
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
    used.computeIfAbsent(task, id -> new TreeSet<>()).add(name);
    removeUnused(); // one of them may still have this subnet
    try {
      if (networks.provide(name, overlay, mtu)) {
        await(node.thenCompose(KernelNode::restoreBridges), "the bridge of " + name);
      }
    } catch (DockerException refused) {
      throw EngineFailures.startFailed(
          "cannot make the network " + name + ": " + EngineFailures.text(refused));
    }
  }

  @Override
  public void started(TaskContext task, long pid) {
    await(
        node.thenCompose(
            present -> present.started(task.task().id(), NetworkNamespace.ofProcess(pid))),
        "the addresses of services");
  }

  @Override
  public synchronized void adopted(TaskId task, long pid, Set<String> names) {
    Set<String> ours = new TreeSet<>(names);
    ours.removeIf(name -> !name.startsWith(KernelDocker.NETWORK_PREFIX));
    used.put(task, ours);
    if (pid > 0 && !ours.isEmpty()) {
      node.thenAccept(present -> present.started(task, NetworkNamespace.ofProcess(pid)));
    }
  }

  /**
   * In place of {@link #adopted} for the task of a container that was connected to its network
   * later.
   *
   * @return completes once the container finds services there, if it runs
   */
  synchronized CompletionStage<Void> joined(
      TaskId task, long pid, Set<String> names, @Nullable Ip server) {
    used.put(task, new TreeSet<>(names));
    return pid == 0
        ? CompletableFuture.completedFuture(null)
        : node.thenCompose(
            present -> present.joined(task, NetworkNamespace.ofProcess(pid), server));
  }

  /** The engine has other networks, and with them other rules in the firewall. Blocks. */
  void networksChanged() {
    node.thenAccept(KernelNode::restoreBridges);
    synchronized (survey) { // so that no older answer replaces a newer one
      try {
        host.engineNetworks(
            networks.foreignSubnets(any -> true),
            networks.foreignSubnets("bridge"::equals).keySet());
      } catch (RuntimeException unknown) {
        LOG.debug("the engine's networks are listed again when it is back", unknown);
      }
    }
  }

  /** See {@link KernelNode#starting}. Blocks. */
  boolean starting(TaskId task, long pid, boolean asksEngine) {
    return node.isDone() && node.join().starting(task, NetworkNamespace.ofProcess(pid), asksEngine);
  }

  /** See {@link KernelNode#proxied}. */
  void proxied(TaskId task, Set<Integer> ports) {
    node.thenAccept(present -> present.proxied(task, ports));
  }

  /** Takes the calling thread, one of the runtime's own, to where the containers are reached. */
  void enterHost() {
    enter.run();
  }

  /**
   * The address from which this process reaches a container on an overlay; null if it is on none.
   * The host tells that also while the swarm's state is not known.
   */
  static @Nullable InetAddress sourceFor(Ip container) throws SocketException {
    return NetworkInterface.networkInterfaces()
        .filter(device -> device.getName().startsWith("s4jb"))
        .flatMap(bridge -> bridge.getInterfaceAddresses().stream())
        .filter(own -> own.getAddress() instanceof Inet4Address)
        .filter(
            own ->
                new Subnet(
                        Ip.parse(own.getAddress().getHostAddress()), own.getNetworkPrefixLength())
                    .contains(container))
        .map(InterfaceAddress::getAddress)
        .findFirst()
        .orElse(null);
  }

  /** Comes before a container that may keep running loses the networks of a task. Blocks. */
  void leaving(TaskId task) {
    await(node.thenCompose(present -> present.left(task)), "the way out of its networks");
  }

  @Override
  public synchronized void detach(TaskId task) {
    node.thenAccept(present -> present.ended(task));
    unused.addAll(Objects.requireNonNullElse(used.remove(task), Set.of()));
    removeUnused();
  }

  /** Removes the networks that a previous incarnation left without a container. Blocks. */
  synchronized void removeAbandoned() {
    unused.addAll(networks.empty());
    removeUnused();
  }

  private void removeUnused() {
    used.values().forEach(unused::removeAll);
    if (unused.removeIf(networks::remove)) { // what stays is tried with the next task
      node.thenAccept(KernelNode::restoreBridges);
    }
  }

  <T> T await(CompletionStage<T> stage, String what) {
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
