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
 * What services and scopes use. The nodes are asked when a meter is read, once for a whole look at
 * the registry. If the answer is late or fails, the meters show the one before.
 */
final class UsageMeters {
  private static final Duration FRESH = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Swarm swarm;
  private final Meters meters;
  private final Map<String, List<Meter>> scopes = new HashMap<>();
  private CompletableFuture<?> asked = CompletableFuture.completedFuture(null);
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

  /** Registers the meters of a service, which the caller removes. */
  List<Meter> ofService(ServiceId service, String name) {
    return register(
        "swarm.service", Tags.of("service", name), report -> report.services().get(service));
  }

  /** Has meters for these scopes and no others. */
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
          same ->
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
            "CPU time of all tasks, the ended ones included",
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
    if (asked.isDone() && Duration.between(readAt, swarm.time().now()).abs().compareTo(FRESH) > 0) {
      try {
        asked = swarm.usageAsync().thenAccept(report -> latest = report).toCompletableFuture();
        if (swarm.time() instanceof VirtualTime virtual) {
          virtual.runUntil(asked::isDone, TIMEOUT);
        } else {
          asked.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException | SwarmException unanswered) {
        // a scrape must also work while no manager leads
      }
      readAt = swarm.time().now();
    }
    return latest;
  }
}
