package io.swarm4j.engine.internal.callers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
  @Test
  void requestsBeyondTheBurstAreSpacedUntilTheScopeHasPaused() {
    RateLimiter limiter = new RateLimiter(0);
    for (int i = 0; i < 200; i++) {
      assertThat(limiter.acquire(0)).isZero();
      limiter.wrote(0);
    }
    assertThat(limiter.acquire(0)).hasMillis(2);
    assertThat(limiter.acquire(0)).hasMillis(4);
    assertThat(limiter.acquire(Duration.ofSeconds(1).toNanos())).isZero();
  }

  @Test
  void costlyRequestsAndLargeBodiesCountMore() {
    RateLimiter limiter = new RateLimiter(0);

    limiter.transferred(40_000_000, 0, 0);
    assertThat(limiter.delay(0)).isZero();
    limiter.worked(Duration.ofMillis(1).toNanos(), 0);
    assertThat(limiter.delay(0)).hasMillis(20);
    limiter.worked(Duration.ofSeconds(30).toNanos(), 0);
    assertThat(limiter.delay(0)).as("no more than a write").hasMillis(68);
  }
}
