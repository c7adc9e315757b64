package io.swarm4j.time.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

class MonotonicTimeTest {
  @Test
  void aStepOfTheWallClockChangesNoDuration() {
    VirtualTime time = new VirtualTime(1);
    Loop loop = time.newLoop("node");
    MonotonicTime start = MonotonicTime.now(loop);

    time.skew(loop, Duration.ofHours(-1));
    time.advance(Duration.ofSeconds(3));

    assertThat(start.until(MonotonicTime.now(loop))).hasSeconds(3);
  }

  @Test
  void readingsCompareAcrossTheOverflowOfTheCounter() {
    MonotonicTime last = new MonotonicTime(Long.MAX_VALUE);

    assertThat(last.plus(Duration.ofSeconds(1))).isGreaterThan(last);
    assertThat(last.plus(ChronoUnit.FOREVER.getDuration())).isGreaterThan(last);
    assertThat(last.minus(ChronoUnit.FOREVER.getDuration())).isLessThan(last);
  }
}
