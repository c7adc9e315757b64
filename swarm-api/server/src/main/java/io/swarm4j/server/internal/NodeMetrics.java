package io.swarm4j.server.internal;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.micrometer.SwarmMetrics;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects a node's metrics in the Prometheus format. They include the metrics of the process and,
 * while the node is a manager, the metrics of the swarm. This class is thread-safe.
 */
final class NodeMetrics implements Supplier<String>, AutoCloseable {
  private final NodeSeat seat;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private @Nullable JvmGcMetrics collections;
  private @Nullable Swarm followed;
  private @Nullable SwarmMetrics metrics;

  NodeMetrics(NodeSeat seat) {
    this.seat = seat;
  }

  /**
   * Registers the JVM and process metrics. This is deferred until the first scrape, because it is
   * slow and because a rate cannot be computed before the first sample anyway.
   */
  private void watchProcess() {
    collections = new JvmGcMetrics();
    collections.bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    Gauge.builder("swarm.node.ready", () -> seat.troubles().isEmpty() ? 1 : 0)
        .description("1 while this node is ready, otherwise 0; /readyz gives the reason")
        .register(registry);
  }

  /**
   * Binds the swarm metrics to the node's current swarm, unless they are already bound to it. This
   * is repeated for each scrape, because the node can become a manager or join another swarm at any
   * time.
   */
  synchronized void follow() {
    Swarm present = seat.swarm();
    if (Objects.equals(present, followed)) {
      return;
    }
    if (metrics != null) {
      metrics.close();
    }
    followed = present;
    metrics = present == null ? null : new SwarmMetrics(present);
    if (metrics != null) {
      metrics.bindTo(registry);
    }
  }

  @Override
  public synchronized String get() {
    if (collections == null) {
      watchProcess();
    }
    follow();
    return registry.scrape();
  }

  @Override
  public synchronized void close() {
    if (metrics != null) {
      metrics.close();
    }
    if (collections != null) {
      collections.close();
    }
    registry.close();
  }
}
