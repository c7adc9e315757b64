package io.swarm4j.network.ipam;

import io.swarm4j.model.Subnet;

/**
 * The utilization of one address pool of a network.
 *
 * @param subnet the subnet of the pool
 * @param total the number of addresses that the pool can allocate
 * @param held the number of addresses that are allocated
 */
public record PoolUsage(Subnet subnet, long total, long held) {

  /** Returns the number of addresses that are not allocated. */
  public long free() {
    return total - held;
  }

  @Override
  public String toString() {
    return subnet + ": " + held + " of " + total + " addresses";
  }
}
