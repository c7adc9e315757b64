package io.swarm4j.images.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.StandIn;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class InstallationTest {
  @Test
  void aMissingProgramIsNamedWithTheWayToGetIt() {
    assertThatThrownBy(() -> PostgresStandIn.program("16", List.of()))
        .hasMessageContainingAll("PostgreSQL is not installed", "apt install postgresql");
    assertThatThrownBy(() -> RedisStandIn.program("redis", "7", List.of()))
        .hasMessageContainingAll("neither Redis nor Valkey", "apt install redis-server");
    assertThatThrownBy(() -> KafkaStandIn.program("apache/kafka", "4.1.2", "/nowhere"))
        .hasMessageContainingAll("org.apache.kafka:kafka_2.13", "which /nowhere is not");
  }

  @Test
  void otherImagesAreLeftToOthers() {
    assertThat(ServiceLoader.load(StandIn.class))
        .hasSize(3)
        .allSatisfy(standIn -> assertThat(standIn.programFor("shop/postgres", "1")).isEmpty());
  }
}
