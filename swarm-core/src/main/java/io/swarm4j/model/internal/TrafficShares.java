package io.swarm4j.model.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Divides the new connections of a service between its canaries and its other tasks. */
public final class TrafficShares {
  private static final int WHOLE = 100;

  /** The most that balancers take. */
  private static final int HIGHEST_WEIGHT = 1000;

  private TrafficShares() {}

  /**
   * The weight of each task that gets connections, in the order given.
   *
   * <p>Canaries get their share in proportion to how many of them serve, so that the first of a
   * second set does not get the load of all. Weights are as small as an exact share allows.
   *
   * @param serving tasks of the service that could take connections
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

  /** The percentage of all traffic that goes to canaries; at least 1 if they get any. */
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

  /** One of some parts of a total, which differ by at most one. */
  private static int part(int total, int index, int parts) {
    return total / parts + (index < total % parts ? 1 : 0);
  }
}
