package io.swarm4j.time.internal;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {

  private static List<Long> pauses(Backoff backoff, int count) {
    return Stream.generate(backoff::next).limit(count).map(Duration::toMillis).toList();
  }

  @Test
  void pausesGrowUpToTheMaximum() {
    assertThat(pauses(Backoff.doubling(ofMillis(100), ofMillis(500)), 5))
        .containsExactly(100L, 200L, 400L, 500L, 500L);
    assertThat(pauses(Backoff.growingByHalf(ofMillis(100), ofMillis(300)), 5))
        .containsExactly(100L, 150L, 225L, 300L, 300L);
    assertThat(pauses(Backoff.doubling(ofMillis(100), ofMillis(30)), 2)).containsExactly(30L, 30L);
  }

  @Test
  void aResetStartsAgainWithTheFirstPause() {
    Backoff backoff = Backoff.doubling(ofMillis(100), ofMillis(200));
    assertThat(backoff.next()).isEqualTo(ofMillis(100));
    assertThat(backoff.isAtMaximum()).isTrue();

    backoff.reset();

    assertThat(backoff.isAtMaximum()).isFalse();
    assertThat(backoff.peek()).isEqualTo(ofMillis(100));
    assertThat(pauses(backoff, 2)).containsExactly(100L, 200L);
  }

  @Test
  void anyNumberOfFailuresStaysWithinTheMaximum() {
    assertThat(Backoff.doubled(ofMillis(100), 0, ofMillis(900))).isEqualTo(ofMillis(100));
    assertThat(Backoff.doubled(ofMillis(100), 3, ofMillis(900))).isEqualTo(ofMillis(800));
    assertThat(Backoff.doubled(ofMillis(100), Integer.MAX_VALUE, ofMillis(900)))
        .isEqualTo(ofMillis(900));
  }
}
