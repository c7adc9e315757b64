package io.swarm4j.internal.faults;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.View;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route from the application to a host name or address by which tasks know each other.
 * Tasks that are not healthy yet are found too, because a test may have to initialize them. Must be
 * used only on the relay loop.
 */
final class NamedRoutes {
  private static final int MAX_WARNINGS = 100;
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(10);

  private final Routes routes;
  private final Set<String> warned = new HashSet<>();
  private final Map<String, Integer> turns = new HashMap<>();

  NamedRoutes(Routes routes) {
    this.routes = routes;
  }

  /** Returns the host names of a task, in lower case. The task of a tenant has none. */
  static List<String> namesOf(TaskContext task) {
    if (task.scope() != null) {
      return List.of();
    }
    String service = task.service().name();
    String stack = task.service().labels().getOrDefault(Quota.NAMESPACE, "");
    SlotKey slot = task.task().slot();
    List<String> ofService = new ArrayList<>(List.of(service));
    task.task().attachments().forEach(attachment -> ofService.addAll(attachment.aliases()));
    List<String> names =
        new ArrayList<>(List.of(task.name(), task.hostname(), task.hostname().replace('_', '-')));
    if (service.startsWith(stack + "_")) {
      names.add(stack + "-" + service.substring(stack.length() + 1) + "-" + slot);
    }
    ofService.forEach(name -> names.addAll(List.of(name, "tasks." + name, slot + "." + name)));
    return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
  }

  /**
   * Returns a stage that completes when an open port of a host is mapped. The ports of a container
   * are only polled, so a port that is not mapped yet is probed, which maps it if it is open.
   */
  CompletionStage<?> awaitMapping(String host, int port) {
    List<LocalTask> tasks = liveIn(slots(normalized(host)));
    return CompletableFuture.allOf(
        tasks.stream()
            .filter(task -> port > 0 && to(task, port).target() == null)
            .filter(routes.tasks()::isContainer)
            .map(task ->
                task.container().probe(new Probe.Tcp(port), PROBE_LIMIT).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private static String normalized(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  private List<LocalTask> liveIn(Set<String> slots) {
    return routes.tasks().live().stream()
        .filter(task -> slots.contains(task.peer().slot()) && !task.addresses().isEmpty())
        .toList();
  }

  /**
   * Returns the route to one of the tasks that a host stands for, or null if there is no such task.
   */
  @Nullable Route find(String host, int port) {
    String name = normalized(host);
    Set<String> slots = slots(name);
    View view = routes.views().get();
    List<LocalTask> tasks = liveIn(slots);
    if (slots.isEmpty()) {
      warn(
          name,
          "no task has had that name or address; let the client pass the proxy the name of a service, such as one of "
              + view.in("").services().stream().map(Service::name).sorted().toList());
    } else if (tasks.stream().map(task -> stackOf(task, view)).distinct().count() > 1) {
      warn(
          name,
          "several stacks have that name; write one of "
              + tasks.stream().map(task -> task.peer().service()).distinct().toList());
      return null;
    }
    List<Route> all =
        preferred(tasks, task -> isReady(view.task(task.id()))).stream()
            .map(task -> to(task, port))
            .toList();
    List<Route> best = preferred(all, route -> route.target() != null);
    return best.isEmpty()
        ? toSilentSlot(slots)
        : best.get(Math.floorMod(turns.merge(name, 1, Integer::sum), best.size()));
  }

  /**
   * Returns a route that stays silent if a fault cuts off a slot whose task has ended, as the
   * power-off of its node does. Returns null if there is no such slot.
   */
  private @Nullable Route toSilentSlot(Set<String> slots) {
    return slots.stream()
        .flatMap(slot -> Stream.ofNullable(routes.tasks().latestOf(slot)))
        .map(peer -> to(peer, null))
        .filter(routes::isBlocked)
        .findFirst()
        .orElse(null);
  }

  /** Returns the slots that a name of the form {@code SERVICE.NETWORK} stands for. */
  private Set<String> slotsOnNetwork(String name) {
    View view = routes.views().get();
    Set<String> found = new HashSet<>();
    for (Network network : view.in("").networks()) {
      String suffix = "." + network.name().toLowerCase(Locale.ROOT);
      if (name.endsWith(suffix)) {
        found.addAll(
            routes.tasks().slotsNamed(name.substring(0, name.length() - suffix.length())).stream()
                .filter(slot -> routes.tasks().isOn(slot, network.id()))
                .collect(Collectors.toSet()));
      }
    }
    return found;
  }

  private Set<String> slots(String name) {
    if (!name.matches("((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(?=.)|$)){4}")) {
      Set<String> named = routes.tasks().slotsNamed(name);
      return named.isEmpty() ? slotsOnNetwork(name) : named;
    }
    LocalTask task = routes.tasks().at(Ip.parse(name));
    return task == null
        ? Set.of()
        : routes.tasks().slotsNamed(task.peer().slot().toLowerCase(Locale.ROOT));
  }

  private static String stackOf(LocalTask task, View view) {
    Service service = view.serviceNamed(task.peer().service());
    return service == null ? "" : service.spec().labels().getOrDefault(Quota.NAMESPACE, "");
  }

  private static boolean isReady(@Nullable Task task) {
    return task != null && task.isDesiredAlive() && task.state() == TaskState.RUNNING;
  }

  private static <T> List<T> preferred(List<T> all, Predicate<T> isPreferred) {
    List<T> some = all.stream().filter(isPreferred).toList();
    return some.isEmpty() ? all : some;
  }

  private Route to(LocalTask task, int port) {
    Ip address = task.addresses().getFirst();
    PortMap ports = routes.ports();
    InetSocketAddress target =
        ports == null
            ? new InetSocketAddress(address.toInetAddress(), port)
            : ports.find(address, port);
    return to(task.peer(), target);
  }

  private Route to(Peer task, @Nullable InetSocketAddress target) {
    return new Route(
        Peer.ofApplication(""),
        routes.tasks().onNetwork(task),
        Route.Kind.DIRECT,
        null,
        null,
        target);
  }

  private void warn(String host, String why) {
    if (warned.size() < MAX_WARNINGS && warned.add(host)) {
      ActiveFaults.report(
          "the proxy refuses connections to '" + Printable.line(host) + "', because " + why);
    }
  }
}
