package io.swarm4j.network.internal.dns;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the names of services and tasks to addresses, on the networks to which the client is
 * attached. For a service named {@code customer}, the names are:
 *
 * <ul>
 *   <li>{@code customer}, or an alias: the service's virtual address, or the addresses of its
 *       running tasks if it has no virtual address.
 *   <li>{@code tasks.customer}: the addresses of the running tasks.
 *   <li>{@code canary.customer}: the addresses of the running canary tasks. This includes canaries
 *       that get no share of the traffic, which the service's name does not lead to.
 *   <li>{@code stable.customer} and {@code next.customer}: the running tasks that are not canaries,
 *       and the canaries. These names are for reverse proxies. If one group is empty, its name
 *       resolves to the other group, so a proxy with outdated weights loses no request.
 *   <li>{@code 2.customer}: the address of the running task in slot 2. For a global service, the
 *       slot is the node's id.
 *   <li>{@code customer.2.<task id>}: the address of one running task.
 *   <li>A task's host name, such as {@code customer-2}: the addresses of the running tasks with
 *       that host name.
 *   <li>Any of these names followed by {@code .<network>}: the addresses on that network only.
 * </ul>
 *
 * <p>A task that is starting, unhealthy or about to stop is not found, unless its service selects
 * other {@link MemberNames}. The ingress network is only for routing and has no names. Names are
 * case-insensitive, and the first of the client's networks that has an answer provides it.
 *
 * <p>This class is thread-safe and does not block, so lookups run on the caller's thread. It holds
 * an index of the latest state, which is built on demand. Changes of the state therefore cost
 * nothing, but the first lookup after a change may take longer.
 */
public final class Discovery implements NameResolver {
  private static final String TASKS = "tasks.";
  private static final String CANARY = "canary.";
  private static final String STABLE = "stable.";
  private static final String NEXT = "next.";

  private final Supplier<? extends State> states;
  private final Predicate<Ip> held;
  private final boolean routed;
  private volatile @Nullable Snapshot last;

  /**
   * Creates an instance that answers each lookup from the state that {@code states} supplies at
   * that time.
   *
   * @param states supplies immutable states, such as a store's newest view; it may be called from
   *     any thread
   */
  public Discovery(Supplier<? extends State> states) {
    this(states, _ -> true);
  }

  /**
   * Creates a name lookup that returns only the addresses to which the data plane can deliver
   * traffic.
   *
   * @param held tests whether the data plane serves an address. An address that fails this test is
   *     never returned, even if the swarm has allocated it, because it may belong to a host outside
   *     the swarm
   */
  public Discovery(Supplier<? extends State> states, Predicate<Ip> held) {
    this(states, held, false);
  }

  private Discovery(Supplier<? extends State> states, Predicate<Ip> held, boolean routed) {
    this.states = states;
    this.held = held;
    this.routed = routed;
  }

  /**
   * Returns the resolver for queries from routers. A router is a service, such as a reverse proxy,
   * that may reach the tasks of all tenants.
   *
   * <p>The resolver knows only the services of tenants. Their names have the form {@code
   * <service>.<scope>}, and resolve to IPv4 addresses on the ingress network.
   */
  Discovery forRouters() {
    return new Discovery(states, held.and(Ip::isV4), true);
  }

  /** A state together with its name index and the lookup results that have been cached for it. */
  private record Snapshot(
      State state,
      NameIndex names,
      Map<ServiceId, List<Task>> running,
      Map<ServiceId, List<Task>> members,
      Map<ServiceId, Map<String, List<Task>>> hosts) {}

  private Snapshot snapshot() {
    State state = states.get();
    Snapshot present = last;
    if (present == null || present.state.revision() != state.revision()) {
      NameIndex names = NameIndex.of(state, present == null ? null : present.names, routed);
      present =
          new Snapshot(
              state,
              names,
              new ConcurrentHashMap<>(),
              new ConcurrentHashMap<>(),
              new ConcurrentHashMap<>());
      last = present;
    }
    return present;
  }

  @Override
  public List<Ip> resolve(String name, List<NetworkId> networks) {
    return find(name, networks).addresses();
  }

  /** Returns whether any of the client's networks belongs to a named scope. */
  boolean isOfScope(List<NetworkId> networks) {
    State state = state();
    return networks.stream()
        .map(state::network)
        .anyMatch(network -> network != null && !network.scope().isEmpty());
  }

  /** Returns the current state from which lookups are answered. */
  State state() {
    return states.get();
  }

  /**
   * The result of a name lookup.
   *
   * @param known whether the name exists in the swarm, as seen from the client's networks
   * @param virtual whether the addresses are virtual addresses of services, which stay the same
   *     when tasks change
   * @param addresses the addresses, without duplicates; empty if the name exists but currently has
   *     no address, such as when no task is running
   */
  public record Found(boolean known, boolean virtual, List<Ip> addresses) {
    static final Found NOTHING = new Found(false, false, List.of());

    private Found or(Found other) {
      return addresses.isEmpty() && other.known ? other : this;
    }
  }

  /**
   * Looks up a name as a client on the given networks sees it.
   *
   * @param networks the networks to which the client is attached
   */
  public Found find(String name, List<NetworkId> networks) {
    Snapshot snapshot = snapshot();
    String key = NameIndex.lower(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
    Found found = Found.NOTHING;
    for (NetworkId network : networks) {
      found = found.or(find(snapshot, key, network));
      if (!found.addresses().isEmpty()) {
        return found;
      }
    }
    int dot = key.lastIndexOf('.');
    for (int i = 0; dot >= 0 && !routed && i < networks.size(); i++) {
      Network network = snapshot.state.network(networks.get(i));
      if (network != null && network.name().equalsIgnoreCase(key.substring(dot + 1))) {
        return found.or(find(snapshot, key.substring(0, dot), network.id()));
      }
    }
    return found;
  }

  private Found find(Snapshot snapshot, String key, NetworkId network) {
    Found found = byService(snapshot, key, network);
    return found.known() ? found : byHostName(snapshot, key, network);
  }

  private Found byService(Snapshot snapshot, String key, NetworkId network) {
    List<ServiceId> services = snapshot.names.services(network, key);
    if (!services.isEmpty()) {
      return ofServices(snapshot, services, network);
    }
    if (key.startsWith(TASKS)) {
      List<ServiceId> named = snapshot.names.services(network, key.substring(TASKS.length()));
      Set<Ip> found = new LinkedHashSet<>();
      named.forEach(id -> found.addAll(addresses(members(snapshot, id), network)));
      return new Found(!named.isEmpty(), false, List.copyOf(found));
    }
    if (key.startsWith(CANARY)) {
      List<ServiceId> named = snapshot.names.services(network, key.substring(CANARY.length()));
      Set<Ip> found = new LinkedHashSet<>();
      named.forEach(id -> found.addAll(addresses(canaries(snapshot.state, id), network)));
      return new Found(!named.isEmpty(), false, List.copyOf(found));
    }
    if (key.startsWith(STABLE) || key.startsWith(NEXT)) {
      List<ServiceId> named = snapshot.names.services(network, key.substring(key.indexOf('.') + 1));
      Set<Ip> found = new LinkedHashSet<>();
      named.forEach(
          id -> found.addAll(addresses(release(snapshot, id, key.startsWith(NEXT)), network)));
      return new Found(!named.isEmpty(), false, List.copyOf(found));
    }
    if (key.indexOf('.') > 0) {
      Found inSlot = inSlot(snapshot, key, network);
      return inSlot.known() ? inSlot : byTaskName(snapshot, key, network);
    }
    return Found.NOTHING;
  }

  private Found ofServices(Snapshot snapshot, List<ServiceId> services, NetworkId network) {
    Set<Ip> found = new LinkedHashSet<>();
    boolean virtual = true;
    for (ServiceId id : services) {
      Service service = snapshot.state.service(id);
      List<Ip> vips = service == null ? List.of() : virtualIps(service, network);
      virtual &= !vips.isEmpty();
      found.addAll(vips.isEmpty() ? addresses(running(snapshot, id), network) : vips);
    }
    return new Found(true, virtual, List.copyOf(found));
  }

  /**
   * Returns the running tasks of the services with the given name or alias, with their addresses on
   * the first of the networks that has such tasks.
   */
  List<Reachable> tasks(String name, List<NetworkId> networks) {
    Snapshot snapshot = snapshot();
    String key = NameIndex.lower(name);
    for (NetworkId network : networks) {
      List<Reachable> found = new ArrayList<>();
      for (ServiceId id : snapshot.names.services(network, key)) {
        for (Task task : running(snapshot, id)) {
          addresses(List.of(task), network).forEach(ip -> found.add(new Reachable(task, ip)));
        }
      }
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  /** A running task and one of its addresses. */
  record Reachable(Task task, Ip address) {}

  /** Returns the services that have the given name or alias on any of the networks. */
  Set<ServiceId> services(String name, List<NetworkId> networks) {
    Snapshot snapshot = snapshot();
    Set<ServiceId> found = new LinkedHashSet<>();
    networks.forEach(
        network -> found.addAll(snapshot.names.services(network, NameIndex.lower(name))));
    return found;
  }

  /**
   * Returns the name for a reverse lookup of an address: the service's name for a virtual address,
   * or {@code <slot>.<service>} for the address of a running task. The result is empty if the
   * client cannot see the address.
   *
   * @param holder the service or task that owns the address
   * @param networks the networks to which the client is attached
   */
  public Optional<String> nameOf(Ip address, Id holder, List<NetworkId> networks) {
    Snapshot snapshot = snapshot();
    Task task = holder instanceof TaskId id ? snapshot.state.task(id) : null;
    ServiceId owner = holder instanceof ServiceId id ? id : task == null ? null : task.serviceId();
    Service service = owner == null ? null : snapshot.state.service(owner);
    if (service == null || (task != null && !membersOf(service).include(task))) {
      return Optional.empty();
    }
    for (NetworkId network : networks) {
      List<Ip> held =
          task == null ? virtualIps(service, network) : addresses(List.of(task), network);
      if (held.contains(address) && !isIngress(snapshot.state, network)) {
        return Optional.of(task == null ? service.name() : task.slot() + "." + service.name());
      }
    }
    return Optional.empty();
  }

  private Found inSlot(Snapshot snapshot, String key, NetworkId network) {
    int dot = key.indexOf('.');
    List<ServiceId> services = snapshot.names.services(network, key.substring(dot + 1));
    SlotKey slot = services.isEmpty() ? null : slot(key.substring(0, dot));
    if (slot == null) {
      return Found.NOTHING;
    }
    List<Ip> found = new ArrayList<>(1);
    for (ServiceId id : services) {
      snapshot.state.tasksIn(id, slot).stream()
          .filter(membersOf(snapshot.state.service(id))::include)
          .forEach(task -> found.addAll(addresses(List.of(task), network)));
    }
    return new Found(true, false, List.copyOf(found));
  }

  private static @Nullable SlotKey slot(String text) {
    if (text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return new SlotKey.Numbered(Integer.parseInt(text));
    }
    try {
      return text.length() == Id.TEXT_LENGTH ? new SlotKey.OnNode(NodeId.parse(text)) : null;
    } catch (InvalidSpecException noId) {
      return null;
    }
  }

  private Found byTaskName(Snapshot snapshot, String key, NetworkId network) {
    int dot = key.length() - Id.TEXT_LENGTH - 1;
    if (dot <= 0 || key.charAt(dot) != '.') {
      return Found.NOTHING;
    }
    Task task;
    try {
      task = snapshot.state.task(TaskId.parse(key.substring(dot + 1)));
    } catch (InvalidSpecException noId) {
      return Found.NOTHING;
    }
    List<Ip> held = task == null ? List.of() : addresses(List.of(task), network);
    return task != null
            && membersOf(snapshot.state.service(task.serviceId())).include(task)
            && !held.isEmpty()
            && NameIndex.lower(snapshot.state.nameOf(task)).equals(key.substring(0, dot))
            && !isIngress(snapshot.state, network)
        ? new Found(true, false, held)
        : Found.NOTHING;
  }

  private Found byHostName(Snapshot snapshot, String key, NetworkId network) {
    Found found = Found.NOTHING;
    for (ServiceId id : snapshot.names.hosts(network, key)) {
      List<Task> named =
          snapshot.hosts.computeIfAbsent(id, service -> hosts(snapshot.state, service)).get(key);
      if (named != null) {
        List<Ip> all = new ArrayList<>(found.addresses());
        all.addAll(addresses(named, network));
        found = new Found(true, false, List.copyOf(all));
      }
    }
    return found;
  }

  /**
   * Maps the host names of a service's tasks to the tasks that a lookup of each name returns. Tasks
   * that have been ordered to stop are ignored. A name maps to an empty list if none of its tasks
   * may be returned now, for example because they are still starting.
   */
  private static Map<String, List<Task>> hosts(State state, ServiceId id) {
    Service service = state.service(id);
    Map<String, List<Task>> hosts = new HashMap<>();
    MemberNames members = membersOf(service);
    for (Task task : state.tasksOf(id)) {
      if (service != null && task.isDesiredAlive()) {
        for (String name : TaskHostNames.of(state, service, task)) {
          List<Task> named = hosts.computeIfAbsent(name, _ -> new ArrayList<>(1));
          if (members.include(task)) {
            named.add(task);
          }
        }
      }
    }
    return hosts;
  }

  private static boolean isIngress(State state, NetworkId id) {
    Network network = state.network(id);
    return network != null && network.spec().ingress();
  }

  /**
   * Returns the ready tasks of a service that receive traffic. The list is computed once per
   * service and state, so that lookups of a large service stay cheap.
   */
  private static List<Task> running(Snapshot snapshot, ServiceId service) {
    return snapshot.running.computeIfAbsent(service, id -> select(snapshot, id, MemberNames.READY));
  }

  /**
   * Returns the tasks to which {@code tasks.<service>} resolves, according to the service's {@link
   * MemberNames}. The list is computed once per service and state.
   */
  private static List<Task> members(Snapshot snapshot, ServiceId service) {
    MemberNames wanted = membersOf(snapshot.state.service(service));
    return wanted == MemberNames.READY
        ? running(snapshot, service)
        : snapshot.members.computeIfAbsent(service, id -> select(snapshot, id, wanted));
  }

  private static List<Task> select(Snapshot snapshot, ServiceId service, MemberNames wanted) {
    Service owner = snapshot.state.service(service);
    return snapshot.state.tasksOf(service).stream()
        .filter(task -> wanted.include(task) && (owner == null || !owner.withholdsTraffic(task)))
        .toList();
  }

  private static List<Task> release(Snapshot snapshot, ServiceId id, boolean next) {
    Service service = snapshot.state.service(id);
    List<Task> all = running(snapshot, id);
    List<Task> own =
        all.stream().filter(task -> service != null && service.isCanary(task) == next).toList();
    return own.isEmpty() ? all : own;
  }

  private static List<Task> canaries(State state, ServiceId id) {
    Service service = state.service(id);
    return service == null
        ? List.of()
        : service.canarySlots().stream()
            .flatMap(slot -> state.tasksIn(id, new SlotKey.Numbered(slot)).stream())
            .filter(MemberNames.READY::include)
            .toList();
  }

  private static MemberNames membersOf(@Nullable Service service) {
    return service == null ? MemberNames.READY : MemberNames.orReady(service.spec().labels());
  }

  private List<Ip> virtualIps(Service service, NetworkId network) {
    List<Ip> found = new ArrayList<>(1);
    for (VirtualIp vip : service.endpoint().virtualIps()) {
      if (vip.network().equals(network) && held.test(vip.address())) {
        found.add(vip.address());
      }
    }
    return found;
  }

  private List<Ip> addresses(List<Task> tasks, NetworkId network) {
    List<Ip> found = new ArrayList<>(tasks.size());
    for (Task task : tasks) {
      for (Attachment attachment : task.attachments()) {
        Ip address = task.reachedAt(attachment);
        // An address that the swarm allocated is returned only if the data plane serves it. If the
        // task's node has reported a different, real address for the task, that address is always
        // returned.
        boolean own = address.equals(attachment.address());
        if (attachment.network().equals(network) && (!own || held.test(address))) {
          found.add(address);
        }
      }
    }
    return found;
  }
}
