package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.network.ipam.PoolUsage;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.store.internal.ServiceIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A snapshot of which task, service or node owns each allocated IP address, derived from the stored
 * objects.
 *
 * <p>A task owns its addresses until it terminates. It loses them earlier if it is ordered to stop
 * before it was assigned to a node. It keeps an address on the LAN until its node has confirmed its
 * end. A service owns its addresses until it is removed and has no tasks left. A node owns its
 * addresses as long as it belongs to the swarm.
 *
 * <p>Any manager can compute the snapshot, in time proportional to the number of tasks.
 *
 * @param addresses the owners by network and address; more than one owner for an address indicates
 *     a bug
 */
public record Holdings(Map<NetworkId, SortedMap<Ip, List<Id>>> addresses) {

  /** Computes which service, task or node owns each allocated IP address in {@code state}. */
  public static Holdings of(State state) {
    return of(state, state.services(), state.networks());
  }

  /** Computes a snapshot that is complete only for one network. */
  public static Holdings on(State state, Network network) {
    return of(state, ServiceIndex.mayUse(state, network), List.of(network));
  }

  private static Holdings of(State state, List<Service> services, List<Network> networks) {
    Holdings holdings = new Holdings(new TreeMap<>());
    for (Service service : services) {
      if (isHolder(state, service)) {
        for (VirtualIp vip : service.endpoint().virtualIps()) {
          holdings.add(vip.network(), vip.address(), service.id());
        }
      }
    }
    for (Task task :
        services.stream().flatMap(each -> state.tasksOf(each.id()).stream()).toList()) {
      if (isHolder(task)) {
        for (Attachment attachment : task.attachments()) {
          holdings.add(attachment.network(), attachment.address(), task.id());
        }
      }
    }
    for (Node node : state.nodes()) {
      for (Attachment attachment : node.attachments()) {
        holdings.add(attachment.network(), attachment.address(), node.id());
      }
    }
    for (Network network : networks) {
      if (network.onLan()) {
        holdings.addClaims(state, network);
      }
    }
    return holdings;
  }

  private void addClaims(State state, Network network) {
    for (LanClaims.Claim claim : LanClaims.all(state)) {
      claim.addresses().stream()
          .filter(
              ip -> network.pools().stream().anyMatch(pool -> new AddressPool(pool).isUsable(ip)))
          .forEach(ip -> add(network.id(), ip, claim.task()));
    }
  }

  /**
   * Returns whether a service still owns its ports and addresses, which it does until it is removed
   * and has no tasks left.
   */
  public static boolean isHolder(State state, Service service) {
    return !service.isRemoved() || !state.slotsOf(service.id()).isEmpty();
  }

  /**
   * Returns whether a task still owns its IP addresses. A task normally owns them until it
   * terminates. A task that is told to stop before it is assigned to a node loses them at once,
   * because no node would ever report its termination.
   */
  public static boolean isHolder(Task task) {
    return !task.state().isTerminal()
        && (task.isDesiredAlive() || !task.state().isBefore(TaskState.ASSIGNED));
  }

  /** Returns the owners of the addresses of one network, in ascending order of address. */
  public SortedMap<Ip, List<Id>> of(NetworkId network) {
    return addresses.getOrDefault(network, new TreeMap<>());
  }

  /** Returns the size and the number of allocated addresses of each pool of a network. */
  public List<PoolUsage> usage(Network network) {
    List<PoolUsage> usages = new ArrayList<>();
    for (IpPool pool : network.pools()) {
      AddressPool counted = new AddressPool(pool);
      of(network.id()).forEach((ip, holders) -> counted.restore(ip, holders.getFirst()));
      usages.add(new PoolUsage(counted.subnet(), counted.total(), counted.held()));
    }
    return usages;
  }

  private void add(NetworkId network, Ip ip, Id holder) {
    addresses
        .computeIfAbsent(network, _ -> new TreeMap<>())
        .computeIfAbsent(ip, _ -> new ArrayList<>())
        .add(holder);
  }
}
