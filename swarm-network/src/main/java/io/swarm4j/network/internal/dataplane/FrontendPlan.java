package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.internal.PortRoutes;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.network.dataplane.ClosedPort;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.SocketLimit;
import io.swarm4j.network.internal.endpoint.BindAddresses;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.endpoint.ServiceBalancing;
import io.swarm4j.network.internal.endpoint.ServiceFrontend;
import io.swarm4j.network.internal.lb.Algorithm;
import io.swarm4j.network.internal.lb.Backend;
import io.swarm4j.network.internal.lb.BindFailure;
import io.swarm4j.network.internal.lb.Frontend;
import io.swarm4j.network.internal.lb.FrontendOptions;
import io.swarm4j.network.internal.lb.Listening;
import io.swarm4j.network.internal.lb.Protocol;
import io.swarm4j.network.internal.lb.ProxyProtocol;
import io.swarm4j.network.internal.lb.Serving;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the configuration of the user-space balancer from one state of the swarm: the addresses
 * on which the balancer listens for each service, and the tasks to which it forwards connections.
 *
 * <p>A plan holds the resulting frontends and the ports that cannot be opened on this machine.
 * {@link UserSpacePlane} builds and uses it on the data plane's loop, and it is not thread-safe. A
 * plan is either whole, or covers only the services that its {@link FrontendCache} selects.
 *
 * @since 0.2.0
 */
public final class FrontendPlan {
  private static final String LOCALHOST = "127.0.0.1";

  private final View view;
  private final EndpointTable endpoints;
  private final boolean localhost;
  private final MachineAddresses machine;
  private final @Nullable PortMap ports;
  private final List<Frontend> frontends = new ArrayList<>();
  private FrontendCache.Selection selection =
      new FrontendCache.Selection(true, List.of(), List.of());

  /**
   * The host-mode ports that cannot be opened because another node with the same address already
   * uses them.
   */
  private final List<ServiceFrontend> conflictingHostPorts = new ArrayList<>();

  /**
   * The published UDP ports whose tasks all run on other machines, to which the user-space data
   * plane cannot forward datagrams.
   */
  private final Set<ServiceFrontend> unreachableUdpPorts = new LinkedHashSet<>();

  /** The first port of each service that is left out because the service has too many. */
  private final Map<ServiceId, ServiceFrontend> beyondLimit = new LinkedHashMap<>();

  /** The nodes that run on other machines. */
  private final Set<NodeId> elsewhere = new HashSet<>();

  /** The number of backends so far whose address was found not to belong to this machine. */
  private int foreignBackends;

  private FrontendPlan(View view, EndpointTable endpoints, MachineAddresses machine) {
    this.view = view;
    this.endpoints = endpoints;
    this.machine = machine;
    this.ports = machine.ports();
    this.localhost = machine.localhost() && ports == null;
  }

  /**
   * Returns the address at which a node's published ports are opened, or an empty string if the
   * node is down.
   */
  static String address(Node node) {
    return node.status().state() == NodeState.DOWN ? "" : node.status().address();
  }

  /**
   * Computes the listeners and backends that the user-space load balancer needs for a state of the
   * swarm.
   *
   * @param machine describes the local addresses on which the load balancer may listen
   * @param halted the nodes that were halted, whose published ports must stay closed
   * @param down the services whose published ports must stay closed
   */
  static FrontendPlan of(
      View view,
      EndpointTable endpoints,
      MachineAddresses machine,
      Set<NodeId> halted,
      Set<ServiceId> down) {
    return of(view, endpoints, machine, halted, down, new FrontendCache());
  }

  /** Computes a plan for the services that are outdated in the cache, and updates the cache. */
  static FrontendPlan of(
      View view,
      EndpointTable endpoints,
      MachineAddresses machine,
      Set<NodeId> halted,
      Set<ServiceId> down,
      FrontendCache cache) {
    FrontendPlan plan = new FrontendPlan(view, endpoints, machine);
    plan.fill(halted, down, cache);
    return plan;
  }

  boolean isWhole() {
    return selection.whole();
  }

  /** Returns the former frontends of the planned services, if this plan is not whole. */
  List<Frontend> replaced() {
    return selection.replaced();
  }

  /** Returns the frontends of the planned services, ordered by service id. */
  List<Frontend> frontends() {
    return frontends;
  }

  private void fill(Set<NodeId> halted, Set<ServiceId> down, FrontendCache cache) {
    Map<NodeId, String> addresses = new LinkedHashMap<>();
    for (Node node : view.nodes()) {
      if (!address(node).isEmpty() && isAddressHere(node) && !halted.contains(node.id())) {
        addresses.put(node.id(), address(node));
      }
      if (machine.neighbours().elsewhere().test(node)) {
        elsewhere.add(node.id());
      }
    }
    cache.useNodes(addresses, elsewhere, firstLocalNode());
    boolean apart = Set.copyOf(addresses.values()).size() == addresses.size();
    Set<String> ofOneNode = new HashSet<>();
    if (ports != null) {
      cache.clear(); // Mapped ports can change without a commit.
    }
    selection = cache.select(endpoints, down, machine.held());
    Map<ServiceId, Integer> sockets = new HashMap<>();
    for (ServiceFrontend place : selection.places()) {
      if (SocketLimit.isReachedBy(sockets.getOrDefault(place.service(), 0))) {
        beyondLimit.putIfAbsent(place.service(), place);
        cache.invalidate(place.service());
        continue;
      }
      int first = frontends.size();
      int irregularBefore = irregularities();
      if (isSupported(place) && (place.address() != null || !down.contains(place.service()))) {
        addFrontends(place, addresses, apart, ofOneNode);
      }
      List<Frontend> added = frontends.subList(first, frontends.size());
      added.forEach(each -> sockets.merge(place.service(), each.binds().size(), Integer::sum));
      cache.put(place, added);
      // The addresses of network interfaces can change without a commit, and each plan must find
      // all ports that it has to report as closed.
      if (irregularities() > irregularBefore
          || !place.bind().isEmpty()
          || place.protocol() == PortSpec.Protocol.SCTP) {
        cache.invalidate(place.service());
      }
    }
  }

  private int irregularities() {
    return foreignBackends + unreachableUdpPorts.size() + conflictingHostPorts.size();
  }

  /** Makes the next plan cover the services whose addresses could not be bound. */
  void retryLater(List<BindFailure> failures, FrontendCache cache) {
    if (failures.isEmpty()) {
      return;
    }
    Set<String> failed = new HashSet<>();
    failures.forEach(failure -> failed.add(placeOf(failure)));
    selection.places().stream()
        .filter(place -> failed.contains(place.id()))
        .forEach(place -> cache.invalidate(place.service()));
  }

  private static String placeOf(BindFailure failure) {
    return failure.frontend().replaceAll("@.*", "");
  }

  private void addFrontends(
      ServiceFrontend place, Map<NodeId, String> addresses, boolean apart, Set<String> ofOneNode) {
    ServiceBalancing how = balancing(view, place.service());
    if (how.options().sameNodeFirst() && isOpenOnAllNodes(place) && apart) {
      NodeId here = firstLocalNode();
      addresses.forEach((node, address) -> {
        List<InetSocketAddress> binds = new ArrayList<>();
        binds.add(socket(address, place.port()));
        if (node.equals(here)) {
          binds.addAll(outside(place));
        }
        frontends.add(frontend(place, how, binds, node));
      });
      if (localhost) {
        frontends.add(frontend(place, how, List.of(socket(LOCALHOST, place.port())), null));
      }
      return;
    }
    List<InetSocketAddress> binds = binds(place, addresses);
    if (binds.isEmpty()) {
      return;
    }
    if (place.kind() == ServiceFrontend.Kind.HOST
        && !ofOneNode.add(place.protocol() + " " + binds)) {
      if (!shareHostPort(place, frontend(place, how, binds, null))) {
        conflictingHostPorts.add(place);
      }
    } else {
      frontends.add(frontend(place, how, binds, null));
    }
  }

  /**
   * Adds a node's containers to the host port that their service already has on another node with
   * the same address. The nodes of {@code docker()} stand for one machine, so the port leads to the
   * service's containers on that machine.
   *
   * @return false if the port belongs to another service, or the swarm has no {@link PortRoutes}
   */
  private boolean shareHostPort(ServiceFrontend place, Frontend further) {
    if (ports == null || !PortRoutes.of(ports).isInUse()) {
      return false;
    }
    for (int i = 0; i < frontends.size(); i++) {
      Frontend open = frontends.get(i);
      if (open.id().endsWith("/" + place.service())
          && open.protocol() == further.protocol()
          && open.binds().equals(further.binds())) {
        List<Backend> all =
            Stream.concat(open.backends().stream(), further.backends().stream()).toList();
        frontends.set(
            i,
            new Frontend(
                open.id(),
                open.binds(),
                open.protocol(),
                open.algorithm(),
                open.proxyProtocol(),
                all,
                open.options()));
        return true;
      }
    }
    return false;
  }

  private @Nullable NodeId firstLocalNode() {
    return view.nodes().stream()
        .filter(node -> !address(node).isEmpty() && !machine.neighbours().elsewhere().test(node))
        .map(Node::id)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the socket addresses at which other machines reach a published port on this machine.
   */
  private List<InetSocketAddress> outside(ServiceFrontend place) {
    return machine.neighbours().outside().stream()
        .map(address -> new InetSocketAddress(address.toInetAddress(), place.port()))
        .toList();
  }

  /**
   * Returns whether this machine can listen on the node's address. That is the case if the node
   * runs on this machine. It is also the case for a remote node whose address is local on this
   * machine too, such as a loopback address.
   */
  private boolean isAddressHere(Node node) {
    return !machine.neighbours().elsewhere().test(node)
        || machine.held().test(Ip.parse(address(node)));
  }

  private boolean isElsewhere(NodeId id) {
    return elsewhere.contains(id);
  }

  private boolean isSupported(ServiceFrontend place) {
    return switch (place.kind()) {
      case ADDRESS -> false;
      // Serves UDP on a virtual address only if the address really exists on this machine.
      // Otherwise each of its ports is mapped to a different port of the machine, which a UDP
      // client has no way to discover.
      case VIRTUAL ->
          place.protocol() == PortSpec.Protocol.TCP
              || (ports == null && place.protocol() == PortSpec.Protocol.UDP);
      case PUBLISHED, HOST -> place.protocol() != PortSpec.Protocol.SCTP;
    };
  }

  /**
   * Returns the balancing settings from the service's labels, or the defaults if the service does
   * not exist or its labels are invalid.
   */
  static ServiceBalancing balancing(View view, ServiceId id) {
    Service service = view.service(id);
    return service == null
        ? ServiceBalancing.DEFAULT
        : ServiceBalancing.orDefault(service.spec().labels());
  }

  /**
   * Returns how long to wait for a task's connections to close if the data plane cannot count them.
   * Returns zero for a task that cannot have connections, because it has no address or never
   * reached the state RUNNING.
   */
  public static Duration drain(View view, Task task) {
    boolean served = !task.attachments().isEmpty() && !task.state().isBefore(TaskState.RUNNING);
    return served ? balancing(view, task.serviceId()).drain() : Duration.ZERO;
  }

  private static boolean isOpenOnAllNodes(ServiceFrontend place) {
    return place.kind() == ServiceFrontend.Kind.PUBLISHED && place.bind().isEmpty();
  }

  /**
   * Builds the load balancer configuration for one port of a service.
   *
   * @param node the node on which the port listens, if the balancer should prefer tasks on that
   *     node; otherwise null
   */
  private Frontend frontend(
      ServiceFrontend place,
      ServiceBalancing how,
      List<InetSocketAddress> binds,
      @Nullable NodeId node) {
    boolean tcp = place.protocol() == PortSpec.Protocol.TCP;
    FrontendOptions options = tcp ? how.options() : how.options().withProxyProtocolIn(false);
    Algorithm algorithm = how.algorithm();
    if (place.backends().stream().anyMatch(backend -> backend.weight() > 0)) {
      // Disables the preference for the nearest or the least busy task, because it would distort
      // the weighted split of the traffic between canary tasks and stable tasks.
      options = options.withSameNodeFirst(false);
      algorithm = algorithm == Algorithm.LEAST_CONNECTIONS ? Algorithm.ROUND_ROBIN : algorithm;
    }
    return new Frontend(
        node == null ? place.id() : place.id() + "@" + node,
        binds,
        tcp ? Protocol.TCP : Protocol.UDP,
        algorithm,
        tcp ? how.proxyProtocol() : ProxyProtocol.NONE,
        backends(place, node),
        options);
  }

  private List<InetSocketAddress> binds(ServiceFrontend place, Map<NodeId, String> addresses) {
    List<InetSocketAddress> binds = new ArrayList<>();
    Ip address = place.address();
    if (address != null && ports != null && !machine.held().test(address)) {
      return List.of(); // No task of this machine calls virtual addresses.
    } else if (address != null && ports != null) {
      InetSocketAddress reserved = ports.reserved(address, place.port());
      binds.add(reserved == null ? new InetSocketAddress(ports.machine(), 0) : reserved);
    } else if (address != null) {
      binds.add(new InetSocketAddress(address.toInetAddress(), place.port()));
    } else if (!place.bind().isEmpty()) {
      for (String bind : place.bind()) {
        BindAddresses.of(bind, BindAddresses::ofThisMachine)
            .forEach(ip -> binds.add(new InetSocketAddress(ip.toInetAddress(), place.port())));
      }
    } else if (place.node() != null) {
      String own = addresses.get(place.node());
      if (own != null) {
        binds.add(socket(own, place.port()));
        if (place.node().equals(firstLocalNode())) {
          binds.addAll(outside(place));
        }
      }
    } else {
      addresses.values().forEach(each -> binds.add(socket(each, place.port())));
      binds.addAll(outside(place));
      if (localhost) {
        binds.add(socket(LOCALHOST, place.port()));
      }
    }
    // Removes duplicates, because nodes on the same machine may share one address.
    return binds.stream().distinct().toList();
  }

  private static InetSocketAddress socket(String address, int port) {
    return new InetSocketAddress(Ip.parse(address).toInetAddress(), port);
  }

  private List<Backend> backends(ServiceFrontend place, @Nullable NodeId node) {
    List<Backend> backends = new ArrayList<>();
    for (ServiceFrontend.Backend backend : place.backends()) {
      int weight = Math.max(1, backend.weight());
      if (isElsewhere(backend.node())) {
        Task task = view.task(backend.task());
        if (place.protocol() == PortSpec.Protocol.TCP && task != null) {
          Ip own = task.attachments().getFirst().address();
          backends.add(
              new Backend(
                  backend.task().toString(),
                  new InetSocketAddress(own.toInetAddress(), backend.port()),
                  backend.node().equals(node),
                  weight));
        }
        continue;
      }
      InetSocketAddress at =
          ports == null
              ? new InetSocketAddress(backend.address().toInetAddress(), backend.port())
              : ports.find(backend.address(), backend.port());
      boolean held = machine.held().test(backend.address());
      if (!held) {
        foreignBackends++;
      }
      if (at != null && (held || ports != null || isReportedAddress(backend))) {
        backends.add(
            new Backend(backend.task().toString(), at, backend.node().equals(node), weight));
      }
    }
    if (backends.isEmpty()
        && place.kind() == ServiceFrontend.Kind.PUBLISHED
        && place.backends().stream().anyMatch(backend -> isElsewhere(backend.node()))) {
      unreachableUdpPorts.add(place);
    }
    return backends;
  }

  private boolean isReportedAddress(ServiceFrontend.Backend backend) {
    Task task = view.task(backend.task());
    ContainerStatus container = task == null ? null : task.status().container();
    return container != null && backend.address().equals(container.address());
  }

  /**
   * Records which actual port of 127.0.0.1 the balancer has opened for each port of a service's
   * virtual address. This is needed only on a machine that has no other loopback address. On other
   * machines, this method does nothing.
   */
  void opened(List<Listening> listening) {
    if (ports == null) {
      return;
    }
    Map<String, Integer> actual = new HashMap<>();
    listening.forEach(each -> actual.put(each.frontend(), each.actual().getPort()));
    Map<PortMap.Place, Integer> opened = new HashMap<>();
    for (ServiceFrontend place : endpoints.frontends()) {
      Integer port = actual.get(place.id());
      Ip address = place.address();
      if (address != null && port != null) {
        opened.put(new PortMap.Place(address, place.port()), port);
      }
    }
    ports.openedForServices(opened);
  }

  /**
   * Returns all published ports as closed with the given cause. This is used when the balancer as a
   * whole has failed.
   */
  List<ClosedPort> allClosed(String cause) {
    List<BindFailure> failures = new ArrayList<>();
    for (Frontend frontend : frontends) {
      if (!frontend.id().startsWith("virtual/")) {
        frontend
            .binds()
            .forEach(
                at -> failures.add(new BindFailure(frontend.id(), at, new IOException(cause))));
      }
    }
    return problems(failures);
  }

  /**
   * Returns the ports that could not be opened. Either this data plane cannot serve such a port, or
   * the balancer failed to bind it.
   */
  List<ClosedPort> problems(List<BindFailure> failures) {
    Map<String, String> nodes = new HashMap<>();
    view.nodes()
        .forEach(node -> nodes.merge(node.status().address(), node.hostname(), (_, _) -> ""));
    Map<String, @Nullable Service> services = new HashMap<>();
    List<ClosedPort> problems = new ArrayList<>();
    beyondLimit.forEach((id, place) ->
        problems.add(
            closed(view.service(id), "", socket(LOCALHOST, place.port()), SocketLimit.CAUSE)));
    boolean allOpen =
        failures.isEmpty() && unreachableUdpPorts.isEmpty() && conflictingHostPorts.isEmpty();
    for (ServiceFrontend place : selection.places()) {
      if (allOpen && place.protocol() != PortSpec.Protocol.SCTP && place.bind().isEmpty()) {
        continue;
      }
      Service service = view.service(place.service());
      services.put(place.id(), service);
      if (place.protocol() == PortSpec.Protocol.SCTP
          && (place.kind() == ServiceFrontend.Kind.PUBLISHED
              || place.kind() == ServiceFrontend.Kind.HOST)) {
        problems.add(
            closed(
                service,
                "",
                socket(LOCALHOST, place.port()),
                "the user-space data plane does not support SCTP; run the service in containers on"
                    + " the kernel's data plane"));
      }
      for (String bind : place.bind()) {
        if (BindAddresses.of(bind, BindAddresses::ofThisMachine).isEmpty()) {
          InetSocketAddress nowhere = InetSocketAddress.createUnresolved(bind, place.port());
          problems.add(
              closed(service, "", nowhere, "there is no network interface with that name"));
        }
      }
    }
    for (BindFailure failure : failures) {
      String host = failure.address().getAddress().getHostAddress();
      problems.add(
          closed(
              services.get(placeOf(failure)),
              nodes.getOrDefault(host, ""),
              failure.address(),
              BindErrors.explain(failure)));
    }
    for (ServiceFrontend place : unreachableUdpPorts) {
      problems.add(
          closed(
              services.get(place.id()),
              "",
              socket(LOCALHOST, place.port()),
              "the user-space data plane cannot forward UDP to other machines, and no task of the"
                  + " service runs on this machine; run a task on each node, or use the kernel's"
                  + " data plane"));
    }
    for (ServiceFrontend place : conflictingHostPorts) {
      Node node = place.node() == null ? null : view.node(place.node());
      if (node != null) {
        problems.add(
            closed(
                services.get(place.id()),
                node.hostname(),
                socket(node.status().address(), place.port()),
                "another node with the same address already uses this port; publish the port in"
                    + " ingress mode, or give each node its own address (on Linux, run 'ip address"
                    + " add 127.0.0.1/8 dev lo' before the swarm starts)"));
      }
    }
    return problems;
  }

  private static ClosedPort closed(
      @Nullable Service service, String node, InetSocketAddress address, String cause) {
    return service == null
        ? new ClosedPort("", node, address, cause, "")
        : new ClosedPort(service.name(), node, address, cause, service.scope());
  }

  /**
   * Returns the differences between the planned frontends and the listeners that the balancer
   * actually runs.
   */
  static List<Difference> differences(List<Frontend> intended, List<Serving> actual) {
    Map<String, String> wanted = new TreeMap<>();
    for (Frontend frontend : intended) {
      for (InetSocketAddress bind : frontend.binds()) {
        wanted.put(listener(frontend.id(), bind), backends(frontend.backends()));
      }
    }
    Map<String, String> present = new TreeMap<>();
    for (Serving serving : actual) {
      present.put(
          listener(serving.listening().frontend(), serving.listening().requested()),
          backends(serving.backends()));
    }
    TreeSet<String> places = new TreeSet<>(wanted.keySet());
    places.addAll(present.keySet());
    return places.stream()
        .filter(place -> !Objects.equals(wanted.get(place), present.get(place)))
        .map(place ->
            new Difference(place, wanted.getOrDefault(place, ""), present.getOrDefault(place, "")))
        .toList();
  }

  private static String listener(String frontend, InetSocketAddress address) {
    return "listener " + AddressTexts.of(address) + " of " + frontend;
  }

  private static String backends(List<Backend> backends) {
    TreeSet<String> addresses = new TreeSet<>();
    for (Backend backend : backends) {
      InetSocketAddress at = backend.address();
      addresses.add(at.getAddress().getHostAddress() + ":" + at.getPort());
    }
    return "open and forwarding to "
        + (addresses.isEmpty() ? "no backend" : String.join(", ", addresses));
  }
}
