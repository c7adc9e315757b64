package io.swarm4j.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartDeadlineTest {
  @TempDir Path data;

  @Test
  void aLaterProcessAsksOnlyForTheRestOfTheWait() {
    new RestartDeadline(data).set(Duration.ofSeconds(30));

    assertThat(new RestartDeadline(data).remaining()).isLessThanOrEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void afterTheDeadlineAProcessAsksForTheShortestWait() {
    new RestartDeadline(data).set(Duration.ofSeconds(-30));

    assertThat(new RestartDeadline(data).remaining()).hasSeconds(1);
  }

  @Test
  void theFirstFailedStartAfterACrashBeginsTheWait() {
    assertThat(new RestartDeadline(data).remaining()).isEqualTo(RestartCommand.DEFAULT_WAIT);
    assertThat(new RestartDeadline(data).isSet()).isTrue();
  }
}
