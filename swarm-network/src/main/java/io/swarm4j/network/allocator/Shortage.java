package io.swarm4j.network.allocator;

import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceId;

/**
 * Describes a resource that could not be allocated to a service, task or node.
 *
 * @param key what must change before a retry can succeed: the id of a network or service, or a
 *     {@link Scarce} constant
 * @param reason the reason that is shown to users
 * @param usedUp whether the resource is exhausted, so that all other waiters for the same key would
 *     fail too
 */
record Shortage(Object key, Reason.Allocation reason, boolean usedUp) {

  /** The resource name in the reason of a task that waits for an address. */
  static final String ADDRESS = "address";

  /**
   * The kinds of resources that are shared by the whole swarm, not tied to one network or service.
   */
  enum Scarce {
    /** Networks and their subnets. */
    NETWORKS,
    /** Published ports. */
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
   * Returns the shortage to report for a task that cannot be allocated because its service has this
   * shortage.
   */
  Shortage of(ServiceId service) {
    return new Shortage(service, reason, true);
  }
}
