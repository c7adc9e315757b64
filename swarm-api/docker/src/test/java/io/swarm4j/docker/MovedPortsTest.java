package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedPortsTest {
  private final MovedPorts ports = new MovedPorts(Map.of(9092, 41000));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "KAFKA_ADVERTISED_LISTENERS=A://kafka:9092, B://localhost:9092 | KAFKA_ADVERTISED_LISTENERS=A://kafka:9092, B://localhost:41000",
        "KAFKA_CFG_ADVERTISED_LISTENERS=B://127.0.0.1:9092 | KAFKA_CFG_ADVERTISED_LISTENERS=B://127.0.0.1:41000",
        "KAFKA_ADVERTISED_LISTENERS=B://localhost:29092 | KAFKA_ADVERTISED_LISTENERS=B://localhost:29092",
        "KAFKA_LISTENERS=B://localhost:9092 | KAFKA_LISTENERS=B://localhost:9092"
      })
  void onlyAnAdvertisedPortOfLocalhostFollowsItsFreePort(String written, String expected) {
    assertThat(ports.inVariable(written)).isEqualTo(expected);
  }

  @Test
  void anOptionMayHaveItsValueInTheSameOrInTheNextWord() {
    assertThat(
            ports.inWords(
                List.of(
                    "--advertise-kafka-addr",
                    "localhost:9092",
                    "--kafka-addr",
                    "localhost:9092",
                    "start advertised.listeners=A://localhost:9092 listeners=A://localhost:9092")))
        .containsExactly(
            "--advertise-kafka-addr",
            "localhost:41000",
            "--kafka-addr",
            "localhost:9092",
            "start advertised.listeners=A://localhost:41000 listeners=A://localhost:9092");
  }
}
