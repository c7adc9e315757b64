package io.swarm4j.node.internal;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Question;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.CpuShare;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Judges a manager by results, and so notices stalls whose cause no other watch knows. Once in each
 * failover time, the watch sends a probe along each route that the application's requests take. The
 * probes write nothing and run none of the application's code.
 *
 * <p>A stall is only reported, because it is unknown whether moving work or a restart would help.
 * The checks run on a loop that does not access the disk. Time is measured by counting checks, so a
 * pause of the JVM does not count. The results may be read on any thread.
 *
 * <p>The checks reach the manager only through the methods from {@link #failover} on, which tests
 * override.
 */
class ProgressWatch {
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** The least time without progress. It exceeds the time limit of a single read. */
  private static final Duration MIN_STALL = Duration.ofSeconds(12);

  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);

  /** The routes that are probed. */
  enum Route {
    CALLS,
    WATCHES,
    CALLBACKS
  }

  private final ManagerPart part;
  private final MemberNode node;
  private final Loop loop;
  private final Map<Route, Probe> probes = new EnumMap<>(Route.class);
  private volatile @Nullable Trouble stall;
  private volatile boolean hasCalled;

  /** Starts the checks, which end when the loop is closed. */
  ProgressWatch(ManagerPart part, MemberNode node, Loop loop) {
    this.part = part;
    this.node = node;
    this.loop = loop;
    for (Route route : Route.values()) {
      probes.put(route, new Probe(route));
    }
    loop.schedule(PERIOD, this::check);
  }

  Optional<Trouble> stall() {
    return Optional.ofNullable(stall);
  }

  /** Checks whether a call has succeeded since the start, over the connections that writes use. */
  boolean hasCalled() {
    return hasCalled;
  }

  /** Makes the first call without waiting for the next check. May be called on any thread. */
  void hurry() {
    if (!hasCalled) {
      loop.execute(() -> probes.values().forEach(Probe::sendIfDue));
    }
  }

  private void check() {
    loop.schedule(PERIOD, this::check);
    Duration limit = Collections.max(List.of(failover().multipliedBy(3).dividedBy(2), MIN_STALL));
    boolean waiting = probes.values().stream().anyMatch(probe -> probe.overdue);
    boolean counts = waiting && shouldProgress();
    Duration step = Duration.ofNanos(counts ? (long) (PERIOD.toNanos() * cpuWeight()) : 0);
    Trouble found = null;
    for (Probe probe : probes.values()) {
      probe.stalled = counts && probe.overdue ? probe.stalled.plus(step) : Duration.ZERO;
      if (found == null && probe.stalled.compareTo(limit) > 0) {
        found = probe.trouble();
      }
      probe.untilDue = probe.untilDue.minus(PERIOD);
      probe.overdue |= probe.underWay;
      probe.sendIfDue();
    }
    stall = found;
  }

  Duration failover() {
    return part.health().failover();
  }

  /** Checks whether the manager votes and knows a leader. */
  boolean hasLeader() {
    return !node.awaitsFormation()
        && part.leader() != null
        && part.group().voters().contains(part.id().toString());
  }

  /**
   * Checks whether the probes should succeed. That needs a reachable leader, and a manager that has
   * no known trouble and is not catching up.
   */
  boolean shouldProgress() {
    return hasLeader()
        && node.hasSession()
        && part.health().cause().isEmpty()
        && !part.group().health().catchingUp()
        && !part.health().hasBacklog();
  }

  /** Returns the part of a period that counts, which is less than 1 if CPU time is short. */
  double cpuWeight() {
    return CpuShare.weight();
  }

  CompletionStage<?> probe(Route route) {
    return switch (route) {
      case CALLS -> part.caughtUp().thenCompose(_ -> callLeader());
      case WATCHES ->
          onAllHosts(host -> CompletableFuture.runAsync(() -> {}, host.watches().loop()));
      case CALLBACKS -> onAllHosts(host -> host.taskAccess().callbacksProgress());
    };
  }

  /**
   * Calls the leader over the connection of forwarded writes, with a question that any version
   * answers.
   */
  private CompletionStage<Void> callLeader() {
    return part.manager().isLeading()
        ? CompletableFuture.completedFuture(null)
        : node.calls()
            .call(NodeProtocol.RESOLVE, new Question("localhost", List.of()), CALL_LIMIT)
            .thenAccept(_ -> {});
  }

  private CompletionStage<?> onAllHosts(Function<Host, CompletableFuture<?>> probe) {
    return CompletableFuture.allOf(
        node.hosts().stream().map(probe).toArray(CompletableFuture[]::new));
  }

  /** The state of the probes of one route, which is confined to the loop. */
  private final class Probe {
    private final Route route;
    private Duration untilDue = Duration.ZERO;
    private Duration stalled = Duration.ZERO;
    private boolean underWay;

    /** Whether a probe has failed or outlasted a check since the last success. */
    private boolean overdue;

    private @Nullable Throwable failure;

    Probe(Route route) {
      this.route = route;
    }

    void sendIfDue() {
      if (!underWay && untilDue.compareTo(Duration.ZERO) <= 0 && hasLeader()) {
        underWay = true;
        Callbacks.whenComplete(
            CompletableFuture.completedFuture(route).thenCompose(ProgressWatch.this::probe),
            (_, failed) -> loop.execute(() -> answered(failed)));
      }
    }

    private void answered(@Nullable Throwable failed) {
      underWay = false;
      overdue = failed != null;
      failure = failed;
      untilDue = overdue ? PERIOD : failover();
      if (!overdue && route == Route.CALLS) {
        hasCalled = true;
      }
    }

    Trouble trouble() {
      return new Trouble(
          Trouble.Cause.STALLED,
          "the "
              + route.name().toLowerCase(Locale.ROOT)
              + " of this member make no progress, although it reaches the leader"
              + (failure == null ? "" : " (" + Failures.cause(failure).getMessage() + ")")
              + ". Take a thread dump, and restart the process if the problem lasts");
    }
  }
}
