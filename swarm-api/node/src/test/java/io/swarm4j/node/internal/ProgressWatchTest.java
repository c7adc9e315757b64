package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.node.internal.ProgressWatch.Route;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProgressWatchTest {
  private static final Duration FAILOVER = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime(1);
  private final Map<Route, CompletableFuture<?>> answers = new EnumMap<>(Route.class);
  private boolean shouldProgress = true;
  private double cpuWeight = 1;
  private int probes;
  private final ProgressWatch watch = new Watch();

  private final class Watch extends ProgressWatch {
    Watch() {
      super(null, null, time.newLoop("health"));
    }

    @Override
    Duration failover() {
      return FAILOVER;
    }

    @Override
    boolean hasLeader() {
      return true;
    }

    @Override
    boolean shouldProgress() {
      return shouldProgress;
    }

    @Override
    double cpuWeight() {
      return cpuWeight;
    }

    @Override
    CompletionStage<?> probe(Route route) {
      probes++;
      return answers.getOrDefault(route, CompletableFuture.completedFuture(null));
    }
  }

  private boolean stallsWithin(Duration limit) {
    return time.runUntil(() -> watch.stall().isPresent(), limit);
  }

  @ParameterizedTest
  @EnumSource
  void routeWithoutProgressIsOnlyReportedUntilItContinues(Route route) {
    time.advance(Duration.ofSeconds(1));
    answers.put(route, new CompletableFuture<>());

    assertThat(stallsWithin(FAILOVER.multipliedBy(3))).isTrue();
    Trouble stall = watch.stall().orElseThrow();
    assertThat(stall.message()).contains(route.name().toLowerCase(Locale.ROOT));
    assertThat(stall.has(Trouble.Effect.ABSENT)).isFalse();

    answers.remove(route).complete(null);
    time.advance(Duration.ofSeconds(1));
    assertThat(watch.stall()).isEmpty();
  }

  @Test
  void callsThatKeepFailingAreReportedWithTheirCauseAndWithholdReadiness() {
    answers.put(
        Route.CALLS,
        CompletableFuture.failedFuture(new UnavailableException("No appropriate protocol")));

    assertThat(stallsWithin(FAILOVER.multipliedBy(3))).isTrue();
    assertThat(watch.stall().orElseThrow().message()).contains("No appropriate protocol");
    assertThat(watch.hasCalled()).isFalse();

    answers.clear();
    time.advance(Duration.ofSeconds(1));
    assertThat(watch.hasCalled()).isTrue();
  }

  @Test
  void catchingUpAndALackOfCpuTimeAreNoStall() {
    answers.put(Route.CALLS, new CompletableFuture<>());
    shouldProgress = false;
    assertThat(stallsWithin(Duration.ofHours(1))).isFalse();

    shouldProgress = true;
    cpuWeight = 0.02;
    assertThat(stallsWithin(Duration.ofMinutes(10))).isFalse();
  }

  @Test
  void healthyManagerProbesEachRouteOncePerFailoverTime() {
    assertThat(stallsWithin(FAILOVER.multipliedBy(100))).isFalse();

    assertThat(probes).isBetween(3 * 95, 3 * 101);
  }
}
