package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RolloutPhaseTest {

  @ParameterizedTest
  @CsvSource({
    "REPLACING,  MONITORING, UNPROVEN",
    "UNPROVEN,   MONITORING, UNPROVEN",
    "MONITORING, MONITORING, MONITORING",
    "ENDED,      ENDED,      ENDED"
  })
  void monitoringBeginsOnlyOnceTheNewSpecIsProven(
      RolloutPhase before, RolloutPhase ifProven, RolloutPhase otherwise) {
    assertThat(before.afterLastSlot(true)).isEqualTo(ifProven);
    assertThat(before.afterLastSlot(false)).isEqualTo(otherwise);
  }

  @ParameterizedTest
  @CsvSource({
    "REPLACING,  REPLACING, REPLACING",
    "UNPROVEN,   UNPROVEN,  UNPROVEN",
    "MONITORING, ENDED,     REPLACING",
    "ENDED,      ENDED,     ENDED"
  })
  void aRolloutCompletesOnlyAfterMonitoringWithoutNewWork(
      RolloutPhase before, RolloutPhase ifComplete, RolloutPhase otherwise) {
    assertThat(before.afterMonitoring(true)).isEqualTo(ifComplete);
    assertThat(before.afterMonitoring(false)).isEqualTo(otherwise);
  }

  @Test
  void theProgressDeadlineAppliesUntilMonitoringBegins() {
    assertThat(RolloutPhase.values())
        .filteredOn(RolloutPhase::awaitsProgress)
        .containsExactly(RolloutPhase.REPLACING, RolloutPhase.UNPROVEN);
  }
}
