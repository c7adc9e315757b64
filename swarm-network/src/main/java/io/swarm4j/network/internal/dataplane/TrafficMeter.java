package io.swarm4j.network.internal.dataplane;

import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.network.internal.lb.BalancerStats;
import io.swarm4j.network.internal.lb.BalancerStats.FrontendStats;
import java.util.Map;

/**
 * Accumulates the byte counts of a balancer's frontends, so that the totals do not decrease when a
 * frontend is removed.
 */
final class TrafficMeter {
  private Map<String, FrontendStats> seen = Map.of();
  private long fromClients;
  private long toClients;

  synchronized TrafficCounts read(BalancerStats stats, long names) {
    long open = 0;
    for (Map.Entry<String, FrontendStats> each : stats.frontends().entrySet()) {
      FrontendStats now = each.getValue();
      FrontendStats before = seen.get(each.getKey());
      fromClients += now.fromClients();
      toClients += now.toClients();
      // A lower count means that the frontend was recreated with the same id, and its counters
      // restarted at zero.
      if (before != null && before.accepted() <= now.accepted()) {
        fromClients -= before.fromClients();
        toClients -= before.toClients();
      }
      open += now.active();
    }
    seen = stats.frontends();
    return new TrafficCounts(
        stats.accepted(),
        open,
        stats.refused(),
        stats.connectFailures(),
        fromClients,
        toClients,
        names);
  }
}
