package io.swarm4j.network.ipam;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the fixed addresses in a service spec are available, when the service is created
 * or updated.
 *
 * @deprecated The swarm does not apply these checks. It accepts an address that is taken, and the
 *     service's task then waits for that address. It also accepts the order start-first. Use {@code
 *     services().explain} to find out why a task waits.
 */
@Deprecated(since = "0.11.0")
public final class AddressConflicts {
  private AddressConflicts() {}

  /**
   * Returns a fault for each reason why a fixed address in the spec cannot be used. Tasks are
   * inspected only if the spec has a fixed address.
   *
   * @param self the service that is being updated; null for a new service
   */
  public static List<Fault> check(State state, ServiceSpec spec, @Nullable ServiceId self) {
    List<Fault> faults = new ArrayList<>();
    List<NetworkAttachmentSpec> wishes = spec.task().networks();
    for (int i = 0; i < wishes.size(); i++) {
      Ip address = wishes.get(i).address();
      if (address != null) {
        String path = "task.networks[" + i + "].address";
        checkSingle(spec, path, address, faults);
        Network network = NetworkLookup.find(state, wishes.get(i).network());
        String obstacle = network == null ? null : obstacle(state, network, address, self);
        if (obstacle != null) {
          faults.add(
              new Fault(
                  Fault.Code.IN_USE, path, address.toString(), "another address: " + obstacle));
        }
      }
    }
    return faults;
  }

  private static void checkSingle(ServiceSpec spec, String path, Ip address, List<Fault> faults) {
    boolean single =
        (spec.mode() instanceof ServiceMode.Replicated replicated && replicated.replicas() <= 1)
            || (spec.mode() instanceof ServiceMode.ReplicatedJob job && job.maxConcurrent() == 1);
    if (!single) {
      faults.add(
          contradiction(
              path,
              address,
              "a service that runs only one task at a time, because tasks cannot share a fixed"
                  + " address; use a single replica, or remove the address"));
    }
    if (spec.effectiveUpdate().order() == UpdateOrder.START_FIRST
        || spec.effectiveRollback().order() == UpdateOrder.START_FIRST) {
      faults.add(
          contradiction(
              path,
              address,
              "the order stop-first for updates and rollbacks, because two tasks cannot have the"
                  + " same fixed address at the same time"));
    }
  }

  private static Fault contradiction(String path, Ip address, String accepted) {
    return new Fault(Fault.Code.CONTRADICTION, path, address.toString(), accepted);
  }

  private static @Nullable String obstacle(
      State state, Network network, Ip address, @Nullable ServiceId self) {
    List<IpPool> pools = network.pools().isEmpty() ? network.spec().pools() : network.pools();
    if (pools.stream().noneMatch(pool -> new AddressPool(pool).isUsable(address))) {
      return "network '"
          + network.name()
          + "' cannot assign this address to a task, because the address is reserved or outside its"
          + " subnets: "
          + text(pools);
    }
    for (Service other : state.services()) {
      if (!other.id().equals(self)) {
        String holder = holds(state, other, network, address);
        if (holder != null) {
          return address + " is already in use by " + holder;
        }
      } else if (other.endpoint().virtualIps().contains(new VirtualIp(network.id(), address))) {
        return address + " is the virtual address of the service itself";
      }
    }
    return null;
  }

  private static String text(List<IpPool> pools) {
    return pools.isEmpty()
        ? "the network gets a subnet only when it is first used, so specify a subnet when you"
            + " create the network"
        : String.join(", ", pools.stream().map(pool -> pool.subnet().toString()).toList());
  }

  private static @Nullable String holds(State state, Service service, Network network, Ip address) {
    String name = "service '" + service.name() + "' (" + service.id() + ")";
    NetworkId id = network.id();
    if (service.endpoint().virtualIps().contains(new VirtualIp(id, address))
        || (!service.isRemoved() && wants(state, service.spec(), id, address))) {
      return name;
    }
    for (Task task : state.tasksOf(service.id())) {
      for (Attachment attachment : task.attachments()) {
        if (!task.state().isTerminal()
            && attachment.network().equals(id)
            && attachment.address().equals(address)) {
          return "task " + task.id() + " of " + name;
        }
      }
    }
    return null;
  }

  private static boolean wants(State state, ServiceSpec spec, NetworkId network, Ip address) {
    for (NetworkAttachmentSpec wish : spec.task().networks()) {
      if (address.equals(wish.address())) {
        Network found = NetworkLookup.find(state, wish.network());
        return found != null && found.id().equals(network);
      }
    }
    return false;
  }
}
