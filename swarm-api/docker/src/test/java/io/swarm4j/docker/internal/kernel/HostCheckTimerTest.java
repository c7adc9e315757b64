package io.swarm4j.docker.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostCheckTimerTest {
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private boolean listening = true;
  private CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
  private int checks;
  private final HostCheckTimer timer =
      new HostCheckTimer(time.newLoop("host"), () -> PERIOD, () -> listening, this::check);

  private CompletionStage<?> check() {
    checks++;
    return result;
  }

  private int checksIn(Duration span) {
    int before = checks;
    time.advance(span);
    return checks - before;
  }

  @BeforeEach
  void checkOnce() {
    timer.changed();
    assertThat(checksIn(PERIOD.multipliedBy(2))).isOne();
  }

  @Test
  void aQuietHostIsCheckedOnceAMinute() {
    assertThat(checksIn(Duration.ofMinutes(10))).isEqualTo(10);
  }

  @Test
  void changesThatComeTogetherAreCheckedAtOnceAndAsOne() {
    timer.changed();
    timer.changed();

    assertThat(checksIn(HostCheckTimer.SETTLING)).isOne();
    assertThat(checksIn(Duration.ofSeconds(59))).isZero();
  }

  @Test
  void tenThousandChangesCostNoMoreThanPollingAndTheLastIsChecked() {
    int during = 0;
    for (int i = 0; i < 10_000; i++) {
      timer.changed();
      during += checksIn(Duration.ofMillis(2));
    }

    assertThat(during).isEqualTo(4);
    assertThat(checksIn(PERIOD)).isOne();
    assertThat(checksIn(Duration.ofSeconds(50))).isZero();
  }

  @Test
  void aChangeDuringACheckBringsAnother() {
    result = new CompletableFuture<>();
    timer.changed();
    assertThat(checksIn(HostCheckTimer.SETTLING)).isOne();

    timer.changed();
    assertThat(checksIn(Duration.ofMinutes(2))).isZero();
    result.complete(null);

    assertThat(checksIn(PERIOD)).isOne();
  }

  @Test
  void withoutAListenerItPollsUntilACheckHasFollowedItsReturn() {
    listening = false;
    timer.changed();
    assertThat(checksIn(Duration.ofMinutes(1))).isEqualTo(12);

    listening = true;

    assertThat(checksIn(Duration.ofMinutes(1))).isOne();
  }

  @Test
  void aCheckThatFailsIsRepeated() {
    result = CompletableFuture.failedFuture(new IllegalStateException("nft hangs"));
    timer.changed();

    assertThat(checksIn(Duration.ofMinutes(1))).isEqualTo(12);
  }
}
