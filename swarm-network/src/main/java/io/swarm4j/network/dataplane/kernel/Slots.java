package io.swarm4j.network.dataplane.kernel;

import java.util.ArrayList;
import java.util.List;

/**
 * Into how many slots a number of endpoints is laid out. A service uses the map of its number of
 * slots, where each endpoint has one or, if there are many, several; so that there are few maps,
 * and yet each endpoint gets close to its share.
 */
final class Slots {
  /** The highest number of slots. */
  static final int MAX_COUNT = 1024;

  /** Up to here each endpoint has exactly one. */
  private static final int EXACT = 16;

  private static final int PER_ENDPOINT = 4;

  private Slots() {}

  /**
   * For each slot the index of its endpoint, so that each has its weight's share of the slots:
   * exactly, unless the weights add up to more than {@link #MAX_COUNT}.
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
