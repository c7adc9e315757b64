package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.allocator.NetworkRequests.Wish;
import io.swarm4j.network.internal.ports.PortAllocator;
import io.swarm4j.network.internal.ports.PortAllocator.Assignment;
import io.swarm4j.network.internal.ports.PortConflicts;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the published ports and virtual addresses of services, and reserves the fixed addresses
 * of their tasks.
 */
final class ServiceAllocations {
  private static final Pattern PORT_OF_ADDRESS = Pattern.compile(":([0-9]{1,5})$");

  private final PortAllocator ports;
  private final Map<ServiceId, List<VirtualIp>> virtualIps = new HashMap<>();
  private final Map<ServiceId, List<VirtualIp>> reservations = new HashMap<>();
  private final Map<ServiceId, Shortage> shortages = new HashMap<>();
  private final NetworkAllocations networks;
  private final Waiters waiters;

  private final AllocatorOptions options;

  ServiceAllocations(NetworkAllocations networks, Waiters waiters, AllocatorOptions options) {
    this.options = options;
    this.ports = new PortAllocator(options.firstDynamicPort());
    this.networks = networks;
    this.waiters = waiters;
  }

  PortAllocator ports() {
    return ports;
  }

  /**
   * Returns the missing resource that prevents the allocation of addresses or ports for the
   * service's current spec. Returns null if the allocation is not blocked.
   */
  @Nullable Shortage shortage(ServiceId id) {
    return shortages.isEmpty() ? null : shortages.get(id);
  }

  /**
   * Returns whether anything must be cleaned up for the service: published ports, virtual
   * addresses, reserved addresses, or a recorded allocation failure.
   */
  boolean holdsAnything(ServiceId id) {
    return virtualIps.containsKey(id)
        || reservations.containsKey(id)
        || shortages.containsKey(id)
        || !ports.portsOf(id).isEmpty();
  }

  /**
   * Marks the ports and virtual addresses that a stored service already has as allocated. Returns a
   * message for each port or address that is unavailable, for example because another service has
   * it. The addresses of all stored tasks must have been restored before this call.
   */
  List<String> restore(State state, Service service) {
    List<String> defects = new ArrayList<>();
    for (PortSpec refused : ports.restore(service.id(), service.endpoint().ports())) {
      defects.add("port " + refused.published() + " is already published by another service");
    }
    List<VirtualIp> restored = new ArrayList<>();
    for (VirtualIp vip : service.endpoint().virtualIps()) {
      if (networks.addresses().restore(vip.network(), vip.address(), service.id())) {
        restored.add(vip);
      } else {
        defects.add(
            "address " + vip.address() + " is already in use or does not belong to its network");
      }
    }
    remember(virtualIps, service.id(), restored);
    if (!service.isRemoved()) {
      List<VirtualIp> reserved = new ArrayList<>();
      reserve(
          state,
          service,
          NetworkRequests.of(state.in(service.scope()), service.stable().spec(), null),
          reserved);
      remember(reservations, service.id(), reserved);
    }
    return defects;
  }

  /**
   * Allocates the ports and addresses that a service's spec requires, either all of them or none.
   *
   * @param spoken the ports that services request by number, which must not be assigned dynamically
   * @return null on success, or otherwise a description of the resource that is not available
   */
  @Nullable Shortage allocate(Transaction tx, ServiceId id, Set<PortKey> spoken) {
    Service service = tx.service(id);
    if (service == null || service.isRemoved()) {
      return null;
    }
    Shortage shortage = tryAllocate(tx, service, spoken);
    if (shortage != null) {
      shortages.put(id, shortage);
    } else if (shortages.remove(id) != null) {
      waiters.freed(id);
    }
    return shortage;
  }

  /**
   * Returns the ports that must not be chosen when a service is assigned a published port
   * dynamically. The result contains {@code spoken}, the ports that services have requested
   * explicitly. It also contains the ports on which the nodes themselves listen.
   */
  private static Set<PortKey> withPortsOfNodes(State state, ServiceSpec spec, Set<PortKey> spoken) {
    if (spec.endpoint().ports().stream().noneMatch(port -> port.published() == 0)) {
      return spoken;
    }
    Set<PortKey> all = new HashSet<>(spoken);
    for (Node node : state.nodes()) {
      for (int port : node.description().reservedPorts()) {
        all.add(new PortKey(PortSpec.Protocol.TCP, port));
      }
      NodeDescription.Relay relay = node.description().relay();
      if (relay != null) {
        Matcher port = PORT_OF_ADDRESS.matcher(relay.address());
        if (port.find()) {
          all.add(new PortKey(PortSpec.Protocol.TCP, Integer.parseInt(port.group(1))));
        }
      }
    }
    return all;
  }

  private @Nullable Shortage tryAllocate(Transaction tx, Service service, Set<PortKey> spoken) {
    // Uses the previous spec while an update waits for jobs, canaries or approval. Ports and
    // addresses must not change until that update is promoted.
    ServiceSpec spec = service.stable().spec();
    State scope = tx.in(service.scope());
    NetworkRequests wishes = NetworkRequests.ofService(scope, spec, networks.ingress(), options);
    if (wishes.shortage() != null) {
      return wishes.shortage();
    }
    for (Wish wish : wishes.networks()) {
      Shortage shortage = networks.open(tx, wish.network());
      if (shortage != null) {
        return shortage;
      }
    }
    List<VirtualIp> former = virtualIps.getOrDefault(service.id(), List.of());
    List<VirtualIp> formerlyReserved = reservations.getOrDefault(service.id(), List.of());
    List<VirtualIp> vips = new ArrayList<>();
    List<VirtualIp> reserved = new ArrayList<>();
    Shortage shortage = reserve(tx, service, wishes, reserved);
    if (shortage == null && spec.endpoint().mode() == EndpointMode.VIP) {
      shortage = allocateVirtualIps(tx, service, wishes, former, vips);
    }
    List<PortSpec> granted = List.of();
    if (shortage == null) {
      List<PortSpec> before = ports.portsOf(service.id());
      Assignment assignment =
          ports.assign(service.id(), spec.endpoint().ports(), withPortsOfNodes(tx, spec, spoken));
      if (assignment instanceof Assignment.Granted all) {
        granted = all.ports();
        if (!before.equals(granted)) {
          waiters.freed(Shortage.Scarce.PORTS);
        }
      } else {
        shortage = Shortage.ofPorts(refusal(tx, service, assignment));
        releaseUnwantedPorts(tx, service);
      }
    }
    if (shortage != null) {
      releaseAll(service.id(), minus(vips, former));
      unreserveAll(service.id(), minus(reserved, formerlyReserved));
      return shortage;
    }
    releaseAll(service.id(), minus(former, vips));
    unreserveAll(service.id(), minus(formerlyReserved, reserved));
    remember(virtualIps, service.id(), vips);
    remember(reservations, service.id(), reserved);
    Endpoint endpoint = new Endpoint(granted, vips);
    if (!endpoint.equals(service.endpoint())) {
      tx.put(service.withEndpoint(endpoint));
    }
    return null;
  }

  /**
   * Releases the ports that a service no longer requests, even though its new ports could not be
   * allocated. Other services may be waiting for the old ports.
   */
  private void releaseUnwantedPorts(Transaction tx, Service service) {
    if (ports.shed(service.id(), service.stable().spec().endpoint().ports())) {
      waiters.freed(Shortage.Scarce.PORTS);
      Endpoint rest = new Endpoint(ports.portsOf(service.id()), service.endpoint().virtualIps());
      tx.put(service.withEndpoint(rest));
    }
  }

  private @Nullable Shortage reserve(
      State state, Service service, NetworkRequests wishes, List<VirtualIp> reserved) {
    for (Wish wish : wishes.networks()) {
      Ip address = wish.address();
      if (address != null) {
        Predicate<Id> own =
            holder -> holder instanceof TaskId id && belongs(state.task(id), service.id());
        if (!networks.addresses().reserve(wish.network(), address, service.id(), own)) {
          return Shortage.ofAddress(
              wish.network(), "address " + address + " " + describeConflict(wish, address));
        }
        reserved.add(new VirtualIp(wish.network(), address));
      }
    }
    return null;
  }

  private String describeConflict(Wish wish, Ip address) {
    Id holder = networks.addresses().holder(wish.network(), address);
    return holder == null
        ? "is outside the subnets of network "
            + wish.network()
            + ", or is reserved for the network itself; choose another address"
        : "is held by "
            + (holder instanceof TaskId ? "task " : holder instanceof NodeId ? "node " : "service ")
            + holder
            + "; choose another address, or wait until this address is free";
  }

  private static boolean belongs(@Nullable Task task, ServiceId service) {
    return task != null && task.serviceId().equals(service);
  }

  private @Nullable Shortage allocateVirtualIps(
      State state,
      Service service,
      NetworkRequests wishes,
      List<VirtualIp> former,
      List<VirtualIp> vips) {
    for (Wish wish : wishes.networks()) {
      int before = vips.size();
      former.stream().filter(vip -> vip.network().equals(wish.network())).forEach(vips::add);
      // Nothing would answer at a virtual address on the LAN.
      if (vips.size() == before && !LanNetworks.isOnLan(state, wish.network())) {
        List<Ip> fresh = networks.addresses().allocate(wish.network(), service.id());
        if (fresh.isEmpty()) {
          return networks.exhausted(state, wish.network());
        }
        fresh.forEach(ip -> vips.add(new VirtualIp(wish.network(), ip)));
      }
    }
    return null;
  }

  private static String refusal(State state, Service service, Assignment assignment) {
    if (assignment instanceof Assignment.Refused refused) {
      Service holder = state.service(refused.holder());
      return PortConflicts.text(
          refused.port().published(), service.scope(), holder, refused.mode());
    }
    return "all ports from "
        + PortAllocator.DYNAMIC_FIRST
        + " to "
        + PortAllocator.DYNAMIC_LAST
        + " are in use; specify a published port outside that range";
  }

  /** Releases all ports, virtual addresses and reserved addresses of a service. */
  void release(ServiceId id) {
    if (ports.release(id)) {
      waiters.freed(Shortage.Scarce.PORTS);
    }
    releaseAll(id, virtualIps.getOrDefault(id, List.of()));
    unreserveAll(id, reservations.getOrDefault(id, List.of()));
    virtualIps.remove(id);
    reservations.remove(id);
    shortages.remove(id);
    waiters.remove(id);
  }

  private void releaseAll(ServiceId id, List<VirtualIp> addresses) {
    addresses.forEach(vip -> networks.release(vip.network(), vip.address(), id));
  }

  private void unreserveAll(ServiceId id, List<VirtualIp> addresses) {
    for (VirtualIp reserved : addresses) {
      networks.addresses().unreserve(reserved.network(), reserved.address(), id);
      waiters.freed(reserved.network());
    }
  }

  private static List<VirtualIp> minus(List<VirtualIp> all, List<VirtualIp> without) {
    return all.stream().filter(vip -> !without.contains(vip)).toList();
  }

  private static void remember(
      Map<ServiceId, List<VirtualIp>> map, ServiceId id, List<VirtualIp> list) {
    if (list.isEmpty()) {
      map.remove(id);
    } else {
      map.put(id, List.copyOf(list));
    }
  }
}
