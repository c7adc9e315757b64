package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds tasks whose traffic would escape an injected network fault because it does not pass through
 * a relay. This lets the fault be rejected instead of being applied only in part. Thread-safe.
 */
final class FaultCoverage {
  private final Supplier<View> views;
  private final LocalTasks tasks;
  private final PacketSwitch packets;
  private final BooleanSupplier hasRelays;
  private final Set<String> serversOnly = ConcurrentHashMap.newKeySet();

  FaultCoverage(
      Supplier<View> views, LocalTasks tasks, PacketSwitch packets, BooleanSupplier hasRelays) {
    this.packets = packets;
    this.views = views;
    this.tasks = tasks;
    this.hasRelays = hasRelays;
  }

  void serverOnly(String service) {
    if (!hasRelays.getAsBoolean()) {
      throw new ConflictException(
          "network faults cannot affect service "
              + service
              + ", because this swarm has no data plane in user space");
    }
    serversOnly.add(service);
  }

  /**
   * Checks whether the given network fault rules can be applied to the traffic of all live tasks.
   * Returns the reason why one task's traffic cannot be intercepted, or an empty optional if there
   * is no such task.
   */
  Optional<String> findBypass(List<TrafficRule> rules) {
    return tasks.live().stream().flatMap(task -> findBypass(rules, task).stream()).findFirst();
  }

  /**
   * Returns the reason why injected network faults would not affect a task's traffic, or an empty
   * optional if they would. A fault affects only the traffic that passes through a relay. A task
   * that has not started is not checked, because it has had no chance to request relays.
   */
  Optional<String> findBypass(List<TrafficRule> rules, LocalTask task) {
    View view = views.get();
    Task known = view.task(task.id());
    if (known == null || known.status().container() == null || task.addresses().isEmpty()) {
      return Optional.empty();
    }
    Peer owner = tasks.networkOwner(task);
    if (owner != null && separates(rules, task.peer(), owner)) {
      return Optional.of(
          "cannot tell the traffic of task "
              + task.peer().slot()
              + " from that of "
              + owner.slot()
              + ", whose network it shares; name "
              + owner.service()
              + " in the fault");
    }
    String why =
        !hasRelays.getAsBoolean()
            ? "this swarm has no data plane in user space, which network faults require"
            : serversOnly.contains(task.peer().service()) ? null : tasks.bypass(task);
    if (why == null || !concerns(rules, task.peer(), view)) {
      return Optional.empty();
    }
    String text = "cannot intercept the traffic of task " + task.peer().slot();
    Map<InetSocketAddress, String> destinations = tasks.destinations(task);
    if (destinations == null) {
      return Optional.of(text + ": " + why);
    }
    Map<Peer, String> callable = callable(rules, task.peer(), destinations, view);
    return callable.keySet().stream()
        .filter(other -> apply(rules, task.peer(), other))
        .findFirst()
        .map(other -> text + " to " + other.slot() + " (" + callable.get(other) + "): " + why);
  }

  /**
   * Checks whether the rules of an injected network fault can affect a client outside the swarm,
   * such as the test itself. Only containers and the services that publish a port are considered,
   * because such a client can reach others only through the proxy or {@code Services.connect}.
   */
  boolean reachesApplication(List<TrafficRule> rules, boolean hasProxy) {
    View view = views.get();
    List<Peer> published = new ArrayList<>(packets.containers());
    for (Service service : view.services()) {
      if (hasProxy || !service.endpoint().ports().isEmpty()) {
        // Adds a placeholder that stands for any task of the service, because the service's tasks
        // may not have started yet.
        published.add(new Peer("", service.qualifiedName(), ""));
        peersOf(service.qualifiedName()).forEach(published::add);
      }
    }
    Peer application = Peer.ofApplication("");
    return published.stream().anyMatch(task -> apply(rules, application, task));
  }

  /**
   * Returns a text for each container to whose own address the application could connect without
   * meeting the rules. The container's published ports are covered all the same.
   */
  List<String> unguardedAddresses(List<TrafficRule> rules) {
    Peer application = Peer.ofApplication("");
    Map<Peer, String> reasons = new HashMap<>(packets.refusals());
    for (LocalTask task : tasks.live()) {
      if (tasks.hasForeignNetwork(task)) {
        reasons.put(task.peer(), "the swarm does not control its network; remove network_mode");
      }
    }
    return reasons.entrySet().stream()
        .filter(entry -> apply(rules, application, entry.getKey()))
        .map(entry -> unguarded(entry.getKey(), entry.getValue()))
        .sorted()
        .toList();
  }

  /**
   * Returns the reason why the rules miss an open connection from the application to a container's
   * own address, or an empty optional if there is no such connection. The rules must be in force.
   */
  Optional<String> findDirectBypass(List<TrafficRule> rules) {
    return packets.refusals().entrySet().stream()
        .filter(entry -> apply(rules, Peer.ofApplication(""), entry.getKey()))
        .filter(entry -> packets.hasDirectConnection(entry.getKey()))
        .map(entry -> unguarded(entry.getKey(), entry.getValue()))
        .findFirst();
  }

  private static String unguarded(Peer container, String why) {
    return "cannot intercept direct connections from the application to task "
        + container.slot()
        + ": "
        + why;
  }

  /**
   * Checks whether a rule names a task, but would miss traffic because that traffic counts as the
   * traffic of {@code owner}.
   */
  private boolean separates(List<TrafficRule> rules, Peer task, Peer owner) {
    Peer unnamed = new Peer(task.node(), "*", "*");
    BiPredicate<BiPredicate<Peer, Peer>, Peer> misses =
        (rule, other) ->
            rule.test(task, other)
                && !rule.test(unnamed, other)
                && (other.equals(owner) || !rule.test(owner, other));
    return peers()
        .filter(other -> !other.equals(task))
        .anyMatch(other ->
            rules.stream()
                .anyMatch(rule ->
                    misses.test(rule::matches, other)
                        || misses.test((from, to) -> rule.matches(to, from), other)));
  }

  /** Checks whether the rules match any traffic of a task, including that with the application. */
  boolean concerns(List<TrafficRule> rules, LocalTask task) {
    Peer peer = tasks.onNetwork(task.peer());
    return apply(rules, Peer.ofApplication(""), peer) || concerns(rules, peer, views.get());
  }

  private boolean concerns(List<TrafficRule> rules, Peer task, View view) {
    return Stream.concat(peers(), nodes(view)).anyMatch(other -> apply(rules, task, other));
  }

  /**
   * Returns the tasks to which {@code task} could connect while bypassing an injected network
   * fault. A fault affects only traffic that passes through a fault injection relay. Each task in
   * the result is mapped to the reason why {@code task} may connect to it.
   */
  private Map<Peer, String> callable(
      List<TrafficRule> rules, Peer task, Map<InetSocketAddress, String> destinations, View view) {
    Map<Peer, String> callable = new LinkedHashMap<>();
    peersOf(task.service())
        .filter(peer -> !peer.slot().equals(task.slot()))
        .forEach(peer -> callable.put(peer, "they belong to one service"));
    destinations.forEach((destination, reason) -> {
      LocalTask called = tasks.at(Ip.of(destination.getAddress()));
      if (called != null) {
        callable.putIfAbsent(called.peer(), reason);
        return;
      }
      for (Service service : view.services()) {
        if (isBalancedAt(service, destination)) {
          // Adds the backends for which a fault would be missed. Traffic through the load
          // balancer does pass the fault injection relays, but the relays attribute it to a
          // node instead of the calling task. A fault is therefore missed only if its rule
          // matches the task and does not match every node.
          peersOf(service.qualifiedName())
              .filter(backend ->
                  !nodes(view).allMatch(node -> rulesAlsoApplyToNode(rules, task, node, backend)))
              .forEach(backend -> callable.putIfAbsent(backend, reason));
        }
      }
    });
    return callable;
  }

  private static boolean isBalancedAt(Service service, InetSocketAddress destination) {
    Ip address = Ip.of(destination.getAddress());
    return service.endpoint().virtualIps().stream().anyMatch(vip -> vip.address().equals(address))
        || service.endpoint().ports().stream()
            .anyMatch(port -> port.published() != 0 && port.published() == destination.getPort());
  }

  /**
   * Returns whether the fault rules for a task's traffic would still apply if the traffic appeared
   * to come from {@code node}, as it does behind the load balancer. Each rule that matches the
   * traffic between {@code task} and {@code backend} must also match the traffic between {@code
   * node} and {@code backend}, in the same direction.
   */
  private static boolean rulesAlsoApplyToNode(
      List<TrafficRule> rules, Peer task, Peer node, Peer backend) {
    return rules.stream()
        .allMatch(rule ->
            (!rule.matches(task, backend) || rule.matches(node, backend))
                && (!rule.matches(backend, task) || rule.matches(backend, node)));
  }

  private static boolean apply(List<TrafficRule> rules, Peer one, Peer other) {
    return !one.equals(other)
        && rules.stream().anyMatch(rule -> rule.matches(one, other) || rule.matches(other, one));
  }

  private Stream<Peer> peers() {
    return tasks.live().stream().map(LocalTask::peer);
  }

  private Stream<Peer> peersOf(String service) {
    return peers().filter(peer -> peer.service().equals(service));
  }

  private static Stream<Peer> nodes(View view) {
    return view.nodes().stream().map(node -> Peer.ofNode(node.hostname()));
  }
}
