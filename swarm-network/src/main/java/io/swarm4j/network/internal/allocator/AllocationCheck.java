package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the allocator's invariant: every allocated subnet, VXLAN identifier, address and published
 * port has exactly one owner, and that owner still exists.
 */
public final class AllocationCheck {
  private AllocationCheck() {}

  /**
   * Checks that every allocated subnet, VXLAN identifier, address and published port has exactly
   * one owner, and that the owner still exists. Returns a description of each violation, or an
   * empty list if there is none.
   */
  public static List<String> verify(State state) {
    List<String> defects = new ArrayList<>();
    AllocationAudit.of(state, defects::add);
    return defects;
  }

  /**
   * Reports each VXLAN identifier that two networks share, and each pair of overlapping subnets.
   */
  static void verifyNetworks(State state, Consumer<String> defect) {
    Map<Integer, NetworkId> vnis = new HashMap<>();
    Map<Subnet, NetworkId> subnets = new TreeMap<>((a, b) -> a.first().compareTo(b.first()));
    for (Network network : state.networks()) {
      if (!network.pools().isEmpty() && vnis.put(network.vni(), network.id()) != null) {
        defect.accept("VXLAN identifier " + network.vni() + " is assigned to two networks");
      }
      for (IpPool pool : network.pools()) {
        if (subnets.put(pool.subnet(), network.id()) != null) {
          defect.accept("subnet " + pool.subnet() + " is assigned to two networks");
        }
      }
    }
    Subnet last = null;
    for (Subnet subnet : subnets.keySet()) {
      if (last != null && last.overlaps(subnet)) {
        defect.accept("subnets " + last + " and " + subnet + " overlap");
      }
      last = subnet;
    }
  }

  private static List<PortSpec> holderPorts(State state, Service service) {
    return Holdings.isHolder(state, service)
        ? service.endpoint().ports().stream()
            .filter(port -> port.publishMode() == PublishMode.INGRESS)
            .toList()
        : List.of();
  }

  /**
   * Returns a description of each task that waits for an address although all of its networks have
   * free addresses.
   */
  public static List<String> needlessWaits(State state) {
    List<String> found = new ArrayList<>();
    Holdings holdings = Holdings.of(state);
    for (Task task : state.tasks()) {
      if (task.isDesiredAlive()
          && task.status().reason() instanceof Reason.Allocation wait
          && wait.resource().equals(Shortage.ADDRESS)
          && hasFreeAddresses(state, holdings, task)) {
        found.add(
            "task "
                + state.nameOf(task)
                + " waits for an address although one is free: "
                + wait.detail());
      }
    }
    return found;
  }

  private static boolean hasFreeAddresses(State state, Holdings holdings, Task task) {
    List<@Nullable Network> networks = new ArrayList<>();
    networks.add(NetworkLookup.ingress(state));
    for (NetworkAttachmentSpec wish : state.specOf(task).task().networks()) {
      if (wish.address() != null) {
        // The task requests a specific address, which may be in use although the network has other
        // free addresses. The task may therefore have a valid reason to wait.
        return false;
      }
      networks.add(NetworkLookup.find(state.in(task.scope()), wish.network()));
    }
    return networks.stream()
        .allMatch(network ->
            network != null
                && holdings.usage(network).stream().anyMatch(usage -> usage.free() > 0));
  }

  /**
   * Returns a description of each difference between the allocator's in-memory allocations and the
   * allocations in the store.
   */
  static List<String> differences(AllocatorState allocations, State state) {
    List<String> found = new ArrayList<>();
    Holdings holdings = Holdings.of(state);
    for (Network network : state.networks()) {
      SortedMap<Ip, Id> remembered = allocations.networks().addresses().holders(network.id());
      SortedMap<Ip, Id> stored = new TreeMap<>();
      holdings.of(network.id()).forEach((ip, holders) -> stored.put(ip, holders.getFirst()));
      remembered.entrySet().removeIf(entry -> isReservation(state, network, entry, stored));
      if (!remembered.equals(stored)) {
        found.add(
            "the addresses of network "
                + network.name()
                + " differ: the store has "
                + stored
                + ", but the allocator has "
                + remembered);
      }
    }
    for (Protocol protocol : Protocol.values()) {
      SortedMap<Integer, ServiceId> stored = new TreeMap<>();
      for (Service service : state.services()) {
        holderPorts(state, service).stream()
            .filter(port -> port.protocol() == protocol)
            .forEach(port -> stored.put(port.published(), service.id()));
      }
      SortedMap<Integer, ServiceId> remembered = allocations.services().ports().holders(protocol);
      if (!remembered.equals(stored)) {
        found.add(
            "the published "
                + protocol
                + " ports differ: the store has "
                + stored
                + ", but the allocator has "
                + remembered);
      }
    }
    return found;
  }

  /**
   * Returns whether {@code held} is a fixed IP address that a service has reserved but that none of
   * its tasks currently uses. Addresses from the service's earlier specs count too. The service
   * keeps these addresses for as long as the allocation for its new spec is blocked by a missing
   * resource.
   */
  private static boolean isReservation(
      State state, Network network, Map.Entry<Ip, Id> held, SortedMap<Ip, Id> stored) {
    if (stored.containsKey(held.getKey()) || !(held.getValue() instanceof ServiceId id)) {
      return false;
    }
    Service service = state.service(id);
    return service != null
        && Stream.concat(
                Stream.of(service.spec()), service.history().stream().map(SpecRevision::spec))
            .flatMap(spec -> spec.task().networks().stream())
            .anyMatch(wish ->
                held.getKey().equals(wish.address())
                    && network.equals(
                        NetworkLookup.find(state.in(service.scope()), wish.network())));
  }
}
