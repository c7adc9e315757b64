package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceId;

/**
 * Describes a failure to allocate a resource, such as an address or a port, to a service, task or
 * node.
 *
 * @param key identifies what the failed allocation is waiting for. It is the id of the network or
 *     service that must change before a retry can succeed, or a {@link Scarce} constant
 * @param reason the reason that is shown to users
 * @param usedUp whether the resource is exhausted, so that all other allocations with the same key
 *     would fail too
 */
record Shortage(Object key, Reason.Allocation reason, boolean usedUp) {

  /**
   * The resource name that a task's status reports in {@link Reason.Allocation} while the task is
   * waiting for an IP address.
   */
  static final String ADDRESS = "address";

  /**
   * The kinds of scarce resources that the whole swarm shares, as opposed to those of one network
   * or service.
   */
  enum Scarce {
    /** The scarce resource is a network or a subnet. */
    NETWORKS,
    /** The scarce resource is the range of published ports. */
    PORTS
  }

  static Shortage ofNetworks(String resource, String detail) {
    return new Shortage(Scarce.NETWORKS, new Reason.Allocation(resource, detail), false);
  }

  static Shortage ofPorts(String detail) {
    return new Shortage(Scarce.PORTS, new Reason.Allocation("port", detail), false);
  }

  static Shortage usedUp(NetworkId network, String detail) {
    return new Shortage(network, new Reason.Allocation(ADDRESS, detail), true);
  }

  static Shortage ofAddress(NetworkId network, String detail) {
    return new Shortage(network, new Reason.Allocation(ADDRESS, detail), false);
  }

  /**
   * Converts the shortage of a service into a shortage for one of its tasks. The task reports the
   * same reason as the service, and is retried when the service's allocation changes.
   */
  Shortage of(ServiceId service) {
    return new Shortage(service, reason, true);
  }
}
