package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Usage;
import io.swarm4j.model.UsageReport;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters for the CPU, memory and connection usage of services and scopes. Reading a
 * meter queries the nodes, and the answer is cached so that one scrape causes only one query. If
 * the query fails or times out, the meters keep their previous values.
 */
final class UsageMeters {
  private static final Duration CACHE_DURATION = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Swarm swarm;
  private final Meters meters;
  private final Map<String, List<Meter>> scopes = new HashMap<>();
  private CompletableFuture<?> pendingQuery = CompletableFuture.completedFuture(null);
  private Instant readAt = Instant.EPOCH;
  private volatile @Nullable UsageReport latest;

  UsageMeters(Meters meters, Swarm swarm) {
    this.swarm = swarm;
    this.meters = meters;
    meters.gauge(
        "swarm.usage.missing.nodes",
        Tags.empty(),
        "Nodes that did not report the usage of their tasks",
        () -> {
          UsageReport report = report();
          return report == null ? Double.NaN : report.missing().size();
        });
  }

  /**
   * Registers and returns the usage meters of a service. The caller is responsible for removing
   * them.
   */
  List<Meter> ofService(ServiceId service, String name) {
    return register(
        "swarm.service", Tags.of("service", name), report -> report.services().get(service));
  }

  /** Registers usage meters for the given scopes, and removes the meters of all other scopes. */
  void setScopes(Set<String> names) {
    for (String name : List.copyOf(scopes.keySet())) {
      List<Meter> gone = names.contains(name) ? null : scopes.remove(name);
      if (gone != null) {
        meters.remove(gone);
      }
    }
    for (String name : names) {
      scopes.computeIfAbsent(
          name,
          _ ->
              register("swarm.scope", Tags.of("scope", name), report -> report.scopes().get(name)));
    }
  }

  private List<Meter> register(
      String prefix, Tags tags, Function<UsageReport, @Nullable Usage> part) {
    return List.of(
        meters.count(
            prefix + ".cpu",
            tags,
            "seconds",
            "CPU time of all tasks, including tasks that have ended",
            this,
            self -> self.read(part).cpu().toMillis() / 1e3),
        meters.bytes(prefix + ".memory", tags, "Memory in use", () -> read(part).memoryBytes()),
        meters.count(
            prefix + ".connections",
            tags,
            null,
            "Connections that tasks have accepted",
            this,
            self -> self.read(part).connections()),
        meters.gauge(
            prefix + ".connections.open",
            tags,
            "Connections that are open",
            () -> read(part).openConnections()));
  }

  private Usage read(Function<UsageReport, @Nullable Usage> part) {
    UsageReport report = report();
    Usage usage = report == null ? null : part.apply(report);
    return usage == null ? Usage.NONE : usage;
  }

  private synchronized @Nullable UsageReport report() {
    if (pendingQuery.isDone()
        && Duration.between(readAt, swarm.time().now()).abs().compareTo(CACHE_DURATION) > 0) {
      try {
        pendingQuery =
            swarm.usageAsync().thenAccept(report -> latest = report).toCompletableFuture();
        if (swarm.time() instanceof VirtualTime virtual) {
          virtual.runUntil(pendingQuery::isDone, TIMEOUT);
        } else {
          pendingQuery.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException | SwarmException unanswered) {
        // Keep the previous report, because a scrape must also work while there is no leader.
      }
      readAt = swarm.time().now();
    }
    return latest;
  }
}
