package io.swarm4j.network.internal.lb;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The statistics of a balancer. Each number is exact, but the numbers are not read atomically
 * together.
 *
 * @param accepted the number of connections accepted since the balancer started
 * @param refused the number of accepted connections that the balancer rejected with a reset, for
 *     example because no backend could take them
 * @param connectFailures the number of failed attempts to connect to a backend since the balancer
 *     started
 * @param frontends the statistics of each frontend in the current configuration, by frontend id
 * @param activeByBackend the number of connections that are open or being established, by backend
 *     id. It covers the backends in the current configuration and removed backends that are still
 *     draining
 */
public record BalancerStats(
    long accepted,
    long refused,
    long connectFailures,
    SortedMap<String, FrontendStats> frontends,
    SortedMap<String, Integer> activeByBackend) {

  /** Creates an instance with immutable copies of the maps. */
  public BalancerStats {
    frontends = Collections.unmodifiableSortedMap(new TreeMap<>(frontends));
    activeByBackend = Collections.unmodifiableSortedMap(new TreeMap<>(activeByBackend));
  }

  /**
   * The statistics of one frontend, counted since it was first configured.
   *
   * @param accepted the number of accepted TCP connections or UDP flows
   * @param active the number of connections or flows that are still open
   * @param refused the number of connections that were reset because no backend could take them, or
   *     a connection limit was reached
   * @param connectFailures the number of failed attempts to connect to a backend
   * @param idle the number of connections or flows that were closed by the idle timeout
   * @param fromClients the number of bytes that clients sent
   * @param toClients the number of bytes that backends sent
   */
  public record FrontendStats(
      long accepted,
      int active,
      long refused,
      long connectFailures,
      long idle,
      long fromClients,
      long toClients) {}
}
