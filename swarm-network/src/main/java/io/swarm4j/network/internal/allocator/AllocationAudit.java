package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.network.internal.ipam.AddressPool;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the owner of every address and published port from commit to commit, and reports each
 * allocation that has two owners or is invalid.
 *
 * <p>Checking a commit takes time proportional to the objects that it changes, not to the size of
 * the swarm. This class is not thread-safe.
 */
public final class AllocationAudit {
  private final Map<Claim, Id> holders = new LinkedHashMap<>();
  private final Map<ServiceId, List<Claim>> ofServices = new HashMap<>();
  private final Map<NetworkId, List<AddressPool>> pools = new HashMap<>();
  private long revision;

  /** An address or a published port, which must have at most one owner. */
  private sealed interface Claim {}

  private record Address(NetworkId network, Ip ip) implements Claim {
    @Override
    public String toString() {
      return "address " + ip + " of network " + network;
    }
  }

  private record Port(PortKey key) implements Claim {
    @Override
    public String toString() {
      return key.toString();
    }
  }

  private AllocationAudit() {}

  /**
   * Checks a complete state, and returns an audit that can follow the subsequent commits.
   *
   * @param defect receives a description of each violation
   */
  public static AllocationAudit of(State state, Consumer<String> defect) {
    AllocationAudit audit = new AllocationAudit();
    audit.revision = state.revision();
    AllocationCheck.verifyNetworks(state, defect);
    state.networks().forEach(audit::loadPools);
    state.services().forEach(service -> audit.take(state, service, defect));
    state.tasks().forEach(task -> audit.take(task, defect));
    state.nodes().forEach(node -> audit.take(node, defect));
    return audit;
  }

  /** Returns the revision of the last state that was checked. */
  public long revision() {
    return revision;
  }

  /**
   * Checks the addresses and published ports of the objects that a commit has changed. Commits must
   * be passed in order.
   *
   * @param defect receives a description of each invalid or duplicate allocation that the commit
   *     causes
   */
  public void follow(Commit commit, Consumer<String> defect) {
    revision = commit.revision();
    State after = commit.after();
    List<Change> changes = commit.changes().stream().filter(AllocationAudit::concerns).toList();
    Set<ServiceId> services = new LinkedHashSet<>();
    Set<NetworkId> networks = new LinkedHashSet<>();
    for (Change change : changes) {
      claimsOf(change.before()).forEach(claim -> holders.remove(claim, change.id()));
      switch (change.latest()) {
        case Service service -> services.add(service.id());
        case Task task when change.after() == null -> {
          // Checks the service of a deleted task again, because a removed service keeps its
          // allocations only until its last task is deleted.
          services.add(task.serviceId());
        }
        case Network network -> networks.add(network.id());
        case Cluster _,
            Config _,
            Node _,
            Scope _,
            Secret _,
            StoredRecord _,
            Task _,
            UsageAccount _,
            Volume _ -> {}
      }
    }
    services.forEach(this::release);
    if (!networks.isEmpty()) {
      AllocationCheck.verifyNetworks(after, defect);
      networks.forEach(id -> review(after, id, defect));
    }
    for (ServiceId id : services) {
      Service service = after.service(id);
      if (service != null) {
        take(after, service, defect);
      }
    }
    changes.forEach(change -> take(change.after(), defect));
  }

  private static boolean concerns(Change change) {
    if (change.before() instanceof Network before && change.after() instanceof Network after) {
      return before.vni() != after.vni() || !before.pools().equals(after.pools());
    }
    return !(change.before() instanceof Task || change.before() instanceof Node)
        || change.after() == null
        || !claimsOf(change.before()).equals(claimsOf(change.after()));
  }

  private void release(ServiceId service) {
    List<Claim> held = ofServices.remove(service);
    if (held != null) {
      held.forEach(claim -> holders.remove(claim, service));
    }
  }

  private void loadPools(Network network) {
    pools.put(network.id(), network.pools().stream().map(AddressPool::new).toList());
  }

  /**
   * Reloads the pools of a changed or deleted network, and reports the allocated addresses that no
   * longer fit into them.
   */
  private void review(State state, NetworkId id, Consumer<String> defect) {
    pools.remove(id);
    Network network = state.network(id);
    if (network != null) {
      loadPools(network);
    }
    holders.forEach((claim, holder) -> {
      if (claim instanceof Address address && address.network().equals(id)) {
        checkInPool(address, holder, defect);
      }
    });
  }

  private void take(@Nullable StoreObject object, Consumer<String> defect) {
    if (object != null) {
      claimsOf(object).forEach(claim -> take(claim, object.id(), defect));
    }
  }

  private void take(State state, Service service, Consumer<String> defect) {
    if (Holdings.isHolder(state, service)) {
      List<Claim> claims = claimsOf(service);
      ofServices.put(service.id(), claims);
      claims.forEach(claim -> take(claim, service.id(), defect));
    }
  }

  private void take(Claim claim, Id id, Consumer<String> defect) {
    Id other = holders.putIfAbsent(claim, id);
    if (other != null) {
      defect.accept(claim + " is assigned to both " + other + " and " + id);
    }
    switch (claim) {
      case Address address -> checkInPool(address, id, defect);
      case Port port when port.key().port() == 0 ->
          defect.accept(
              "service " + id + " has a published port without a number in its endpoint: " + port);
      case Port _ -> {}
    }
  }

  private void checkInPool(Address address, Id holder, Consumer<String> defect) {
    if (pools.getOrDefault(address.network(), List.of()).stream()
        .noneMatch(pool -> pool.isUsable(address.ip()))) {
      defect.accept(address + ", held by " + holder + ", is not a usable address of that network");
    }
  }

  /** Returns the addresses that a task or node owns, or an empty list for any other object. */
  private static List<Claim> claimsOf(@Nullable StoreObject object) {
    if (object instanceof Task task && Holdings.isHolder(task)) {
      return claimsOf(task.attachments());
    }
    return object instanceof Node node ? claimsOf(node.attachments()) : List.of();
  }

  private static List<Claim> claimsOf(List<Attachment> attachments) {
    return attachments.stream()
        .map(attachment -> (Claim) new Address(attachment.network(), attachment.address()))
        .toList();
  }

  private static List<Claim> claimsOf(Service service) {
    List<Claim> claims = new ArrayList<>();
    for (VirtualIp vip : service.endpoint().virtualIps()) {
      claims.add(new Address(vip.network(), vip.address()));
    }
    for (PortSpec port : service.endpoint().ports()) {
      if (port.publishMode() == PublishMode.INGRESS) {
        claims.add(new Port(PortKey.of(port)));
      }
    }
    return claims;
  }
}
