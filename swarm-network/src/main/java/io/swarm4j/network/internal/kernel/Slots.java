package io.swarm4j.network.internal.kernel;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how many slots the nftables load-balancing map of a service has. Each connection goes to
 * one slot, and each slot belongs to one endpoint.
 *
 * <p>All services with the same number of slots share a map. With few endpoints, each endpoint gets
 * exactly one slot. With many, the number of slots is rounded up to a power of two and each
 * endpoint gets several, which keeps the number of maps small and the shares nearly equal.
 */
final class Slots {
  /**
   * The maximum number of slots in the nftables load-balancing map of a service. Each slot leads to
   * one endpoint.
   */
  static final int MAX_COUNT = 1024;

  /**
   * The largest number of backends for which the nftables load-balancing map has exactly one entry
   * per backend. With more backends, the size of the map is rounded up to a power of two.
   */
  private static final int EXACT = 16;

  private static final int PER_ENDPOINT = 4;

  private Slots() {}

  /**
   * Distributes the entries of an nftables load-balancing map among endpoints, in proportion to
   * their weights. Element {@code i} of the result is the index in {@code weights} of the endpoint
   * that gets entry {@code i}. The proportions are exact unless the weights add up to more than
   * {@link #MAX_COUNT}.
   */
  static List<Integer> weighted(List<Integer> weights) {
    long total = weights.stream().mapToLong(Integer::longValue).sum();
    long slots = Math.min(total, MAX_COUNT);
    List<Integer> owners = new ArrayList<>();
    long sum = 0;
    for (int index = 0; index < weights.size(); index++) {
      sum += weights.get(index);
      while (owners.size() < sum * slots / total) {
        owners.add(index);
      }
    }
    return owners;
  }

  static int of(int endpoints) {
    if (endpoints <= EXACT) {
      return Math.max(1, endpoints);
    }
    int slots = Integer.highestOneBit(PER_ENDPOINT * endpoints - 1) << 1;
    return Math.min(slots, MAX_COUNT);
  }
}
