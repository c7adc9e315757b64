package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartDeadlineTest {
  @TempDir Path data;

  @Test
  void aLaterProcessAsksOnlyForTheRestOfTheWait() {
    new RestartDeadline(data, new RealTime()).set(Duration.ofSeconds(30));

    assertThat(
            new RestartDeadline(data, new RealTime()).remainingOrBegin(RestartCommand.DEFAULT_WAIT))
        .isLessThanOrEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void afterTheDeadlineAProcessAsksForTheShortestWait() {
    new RestartDeadline(data, new RealTime()).set(Duration.ofSeconds(-30));

    assertThat(
            new RestartDeadline(data, new RealTime()).remainingOrBegin(RestartCommand.DEFAULT_WAIT))
        .hasSeconds(1);
  }

  @Test
  void theFirstFailedStartAfterACrashBeginsTheWait() {
    assertThat(
            new RestartDeadline(data, new RealTime()).remainingOrBegin(RestartCommand.DEFAULT_WAIT))
        .isEqualTo(RestartCommand.DEFAULT_WAIT);
    assertThat(new RestartDeadline(data, new RealTime()).isSet()).isTrue();
  }
}
