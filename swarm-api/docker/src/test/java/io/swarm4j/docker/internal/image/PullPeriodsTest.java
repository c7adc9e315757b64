package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PullPeriodsTest {
  private static final Instant TAGGED = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "daily, 23, false",
    "daily, 25, true",
    "weekly, 167, false",
    "weekly, 169, true",
    "every_1d12h, 35, false",
    "every_1d12h, 37, true",
    "missing, 9999, false",
    "'', 9999, false"
  })
  void anImageIsPulledAgainAfterThePeriodOfItsPolicy(String policy, int hours, boolean due) {
    Map<String, Object> image =
        Map.of("Metadata", Map.of("LastTagTime", "2026-01-01T01:00:00.000000001+01:00"));

    assertThat(PullPeriods.isDue(policy, image, TAGGED.plus(Duration.ofHours(hours))))
        .isEqualTo(due);
  }

  @Test
  void anImageOfUnknownAgeCountsAsOld() {
    assertThat(PullPeriods.isDue("weekly", Map.of(), TAGGED)).isTrue();
  }
}
