package io.swarm4j.model.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Calculates the load balancer weights that divide a service's new connections between its canaries
 * and its other tasks.
 */
public final class TrafficShares {
  private static final int WHOLE = 100;

  /** The highest weight that the load balancers accept. */
  private static final int HIGHEST_WEIGHT = 1000;

  private TrafficShares() {}

  /**
   * Returns the load balancer weight of each task that receives connections, in the order of the
   * given list.
   *
   * <p>The canaries' share is scaled by the fraction of canaries that are serving, so that the
   * first canary to start does not receive the load that is meant for all of them. The weights are
   * the smallest that represent the share exactly.
   *
   * @param serving the tasks of the service that are able to accept connections
   */
  public static Map<TaskId, Integer> weights(Service service, List<Task> serving) {
    List<Task> open = serving.stream().filter(task -> !service.withholdsTraffic(task)).toList();
    int canaries = (int) open.stream().filter(service::isCanary).count();
    int others = open.size() - canaries;
    Integer wanted = service.spec().effectiveUpdate().canaryShare();
    Map<TaskId, Integer> weights = new LinkedHashMap<>();
    if (wanted == null || canaries == 0 || others == 0) {
      open.forEach(task -> weights.put(task.id(), 1));
      return weights;
    }
    int share = Math.min(wanted, ceiling(wanted * canaries, service.canarySlots().size()));
    int scale =
        Math.max(ceiling(canaries, share), share == WHOLE ? 1 : ceiling(others, WHOLE - share));
    int canary = 0;
    int other = 0;
    for (Task task : open) {
      int weight =
          service.isCanary(task)
              ? part(share * scale, canary++, canaries)
              : part((WHOLE - share) * scale, other++, others);
      if (weight > 0) {
        weights.put(task.id(), Math.min(weight, HIGHEST_WEIGHT));
      }
    }
    return weights;
  }

  /**
   * Returns the percentage of the service's traffic that goes to canaries. The result is rounded
   * up, so it is at least 1 if they receive any traffic.
   */
  public static int ofCanaries(Service service, List<Task> serving) {
    Map<TaskId, Integer> weights = weights(service, serving);
    int all = weights.values().stream().mapToInt(Integer::intValue).sum();
    int canaries =
        serving.stream()
            .filter(service::isCanary)
            .mapToInt(task -> weights.getOrDefault(task.id(), 0))
            .sum();
    return all == 0 ? 0 : ceiling(WHOLE * canaries, all);
  }

  private static int ceiling(int dividend, int divisor) {
    return (dividend + divisor - 1) / divisor;
  }

  /**
   * Divides a total into parts that differ by at most one, and returns the size of the part with
   * the given index.
   */
  private static int part(int total, int index, int parts) {
    return total / parts + (index < total % parts ? 1 : 0);
  }
}
