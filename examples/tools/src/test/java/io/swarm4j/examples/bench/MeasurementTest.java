package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MeasurementTest {
  @Test
  void theMedianOfAnEvenNumberOfSamplesIsTheMeanOfTheTwoMiddleSamples() {
    assertThat(millis(2, 1).median()).isEqualTo(1.5);
    assertThat(millis(100, 2, 1, 4).median()).isEqualTo(3);
  }

  @Test
  void theMedianOfAnOddNumberOfSamplesIsTheMiddleSample() {
    assertThat(millis(7).median()).isEqualTo(7);
    assertThat(millis(100, 1, 2).median()).isEqualTo(2);
  }

  @Test
  void aComparisonDividesTheMediansAndKeepsTheOrderOfTheSamples() {
    Measurement compared = millis(20, 10).comparedWith("Docker", millis(70, 50));

    assertThat(compared.peer()).isEqualTo("Docker 60 ms, ratio 0.25");
    assertThat(compared.samples()).containsExactly(20, 10);
  }

  private static Measurement millis(double... samples) {
    return new Measurement("create", "ms", samples, false, Measurement.NO_TARGET, "");
  }
}
