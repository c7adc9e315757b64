package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets containers reach the services that run outside of the engine, as programs or as Java code.
 * Each such service that shares a network with a container gets a <em>front</em>. That is a helper
 * container which has the service's names, and passes TCP connections on to the service's tasks.
 *
 * <p>This class is thread-safe, and its methods block.
 */
final class ProgramFronts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramFronts.class);

  private final EngineSession session;
  private final Supplier<View> views;
  private final Pods pods;
  private final Map<ServiceId, Front> fronts = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();
  private boolean closed;

  /** A front, with the names that it has on each network of the swarm. */
  private record Front(HelperContainer helper, Map<Network, List<String>> names) {}

  ProgramFronts(EngineSession session, Supplier<View> views, Pods pods) {
    this.session = session;
    this.views = views;
    this.pods = pods;
  }

  /** Checks whether no node has registered the image of a service as a program or as Java code. */
  static boolean isContainer(ServiceSpec service, View view) {
    String image = ImageSupport.normalized(service.task().container().image());
    return ImageSupport.best(view.nodes(), _ -> true, image) != ImageSupport.REGISTERED;
  }

  /** Checks whether the helper of a front has exited. This method does not block. */
  boolean hasLostFront() {
    return fronts.values().stream().anyMatch(front -> front.helper().ended().isDone());
  }

  /** Starts, stops and extends the fronts according to the swarm's current services and ports. */
  synchronized void refresh() throws IOException {
    if (closed) {
      return;
    }
    View view = views.get();
    Map<Boolean, List<Service>> byKind =
        view.services().stream()
            .filter(service -> !service.isRemoved())
            .collect(Collectors.partitioningBy(service -> isContainer(service.spec(), view)));
    Set<NetworkId> withContainers = new HashSet<>();
    for (Service container : byKind.getOrDefault(true, List.of())) {
      names(container, view).keySet().forEach(network -> withContainers.add(network.id()));
    }
    Set<ServiceId> unneeded = new HashSet<>(fronts.keySet());
    for (Service program : byKind.getOrDefault(false, List.of())) {
      Map<Network, List<String>> names = names(program, view);
      names.keySet().removeIf(network -> !withContainers.contains(network.id()));
      if (!names.isEmpty()) {
        unneeded.remove(program.id());
        HelperContainer helper = front(program, names);
        for (int port : ports(program, view)) {
          helper.listen(port, caller -> destination(caller, program.name(), port));
        }
      }
    }
    unneeded.forEach(this::stop);
  }

  private static Map<Network, List<String>> names(Service service, View view) {
    Map<Network, List<String>> names = new LinkedHashMap<>();
    for (NetworkAttachmentSpec attachment : service.spec().task().networks()) {
      Network network = NetworkLookup.find(view.in(service.scope()), attachment.network());
      if (network != null && NetworkLookup.hasAddresses(network)) {
        names.put(
            network,
            NamedNetworks.serviceNames(service.name(), attachment.aliases()).stream()
                .flatMap(name -> Stream.of(name, "tasks." + name))
                .toList());
      }
    }
    return names;
  }

  private HelperContainer front(Service program, Map<Network, List<String>> names)
      throws IOException {
    Front front = fronts.get(program.id());
    if (front == null || front.helper().ended().isDone() || !front.names().equals(names)) {
      stop(program.id());
      if (program.spec().endpoint().ports().stream()
          .anyMatch(port -> port.protocol() == PortSpec.Protocol.UDP)) {
        LOG.warn(
            "containers cannot reach the UDP ports of {}, because it is a program; run it as a"
                + " container if they need to",
            program.name());
      }
      Map<String, ContainerNetwork> endpoints = new LinkedHashMap<>();
      names.forEach((network, aliases) ->
          endpoints.put(
              session.network(network).name(),
              new ContainerNetwork().withAliases(NamedNetworks.alsoQualified(aliases, network))));
      front = new Front(session.start(session.helper(program.name()), endpoints), names);
      fronts.put(program.id(), front);
      session.losses().watch(front.helper(), program.name(), Set::of);
    }
    return front.helper();
  }

  private void stop(ServiceId service) {
    Front front = fronts.remove(service);
    if (front != null) {
      front.helper().close();
      session.remove(front.helper().id());
    }
  }

  /** Returns the TCP ports that a service declares, and those that its tasks have opened. */
  private static Set<Integer> ports(Service service, View view) {
    Set<Integer> ports = new TreeSet<>(service.spec().task().container().exposedPorts());
    service.spec().endpoint().ports().forEach(port -> ports.add(port.target()));
    for (Task task : view.tasksOf(service.id())) {
      ContainerStatus status = task.status().container();
      ports.addAll(status == null ? List.of() : status.exposedPorts());
    }
    return ports;
  }

  /**
   * Chooses a task of the service in turn, and returns the address that leads from the caller to
   * it.
   */
  private InetSocketAddress destination(Ip caller, String service, int port) throws IOException {
    TaskContext from = pods.at(caller);
    if (from == null) {
      throw new ConnectException("the caller " + caller + " is not a task of this swarm");
    }
    List<InetAddress> tasks = TaskAddresses.resolve(from, "tasks." + service);
    InetAddress chosen = tasks.get(Math.floorMod(turn.getAndIncrement(), tasks.size()));
    InetSocketAddress relay =
        from.names() instanceof Relays relays
            ? relays.connect(from.task().id(), new InetSocketAddress(chosen, port))
            : null;
    return relay != null ? relay : TaskAddresses.reach(from, List.of(chosen), port);
  }

  /** Waits for a refresh in progress and prevents further ones. The session removes the fronts. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
