package io.swarm4j.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.swarm4j.Swarm;
import java.util.ArrayList;
import java.util.List;

/**
 * Publishes the metrics of a swarm to a Micrometer registry.
 *
 * <pre>{@code
 * try (SwarmMetrics metrics = new SwarmMetrics(swarm)) {
 *   metrics.bindTo(registry);
 *   // The registry now has meters such as swarm.tasks and swarm.nodes.
 * }
 * }</pre>
 *
 * <p>The meters for tasks, nodes, updates and resource usage describe the whole swarm, so every
 * manager reports the same state. The meters for commits, elections, load balancer traffic and DNS
 * queries describe only this process.
 *
 * <p>Meter names do not identify the swarm, so use a separate registry for each swarm. This class
 * is thread-safe.
 *
 * <p>See {@code docs/metrics.md} in the manual for the list of metrics.
 *
 * @since 0.2.0
 */
public final class SwarmMetrics implements MeterBinder, AutoCloseable {
  private final Swarm swarm;
  private final List<Recording> recordings = new ArrayList<>();

  /**
   * Creates the metrics of a swarm. No meters are registered until {@link #bindTo} is called.
   *
   * @param swarm the swarm to observe; close the metrics before you close the swarm
   */
  public SwarmMetrics(Swarm swarm) {
    this.swarm = swarm;
  }

  /**
   * Registers the swarm's meters in a registry, and keeps them up to date until {@link #close} is
   * called. Events such as ended tasks and finished updates are counted from this call on. Call
   * this method once for each registry.
   *
   * @param registry the registry that receives the meters
   */
  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    recordings.add(new Recording(swarm, registry));
  }

  /**
   * Stops observing the swarm, and removes the meters from all registries that they were bound to.
   * The swarm and the registries stay open.
   */
  @Override
  public synchronized void close() {
    recordings.forEach(Recording::close);
    recordings.clear();
  }
}
