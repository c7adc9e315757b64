package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.internal.BuiltInNetworks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ContainerSpecTest {
  private static final HealthCheck OF_IMAGE =
      new HealthCheck(
          new HealthCheck.Probe.Tcp(80),
          Duration.ofSeconds(5),
          null,
          2,
          Duration.ofMinutes(1),
          null);

  @Test
  void aHostMayHaveSeveralAddressesInOrder() {
    HostAddress first = new HostAddress("db", "192.0.2.9");
    HostAddress second = new HostAddress("db", "192.0.2.1");
    HostAddress other = new HostAddress("cache", "192.0.2.5");
    ContainerSpec spec =
        ContainerSpec.of("app").withHostAddresses(List.of(first, other, second, first));

    assertThat(spec.hostAddresses()).containsExactly(other, first, second);
    assertThat(spec.hosts()).isEqualTo(Map.of("db", "192.0.2.9", "cache", "192.0.2.5"));
    assertThat(spec.withHostAddresses(spec.hostAddresses())).isEqualTo(spec);
  }

  @Test
  void timesAloneChangeTheCheckOfTheImage() {
    HealthTimes times = new HealthTimes(Duration.ofSeconds(9), null, 0, null, null);
    ContainerSpec spec = ContainerSpec.of("app").withHealthTimes(times);

    assertThat(spec.effectiveHealth(OF_IMAGE))
        .contains(OF_IMAGE.withInterval(Duration.ofSeconds(9)));
    assertThat(spec.effectiveHealth(null)).isEmpty();
    assertThat(spec.withHealth(HealthCheck.DISABLED).effectiveHealth(OF_IMAGE))
        .contains(HealthCheck.DISABLED);
    assertThat(ContainerSpec.of("app").effectiveHealth(OF_IMAGE)).contains(OF_IMAGE);
    assertThatThrownBy(() -> new HealthTimes(Duration.ofNanos(7), null, 0, null, null))
        .hasMessageContaining("at least 1ms");
  }

  @Test
  void tasksAreSpreadOverLabelsOnlySinceTheyAreSpreadOverNodesAnyway() {
    assertThat(new SpreadPreference("node.labels.zone").hasEffect()).isTrue();
    assertThat(new SpreadPreference("node.id").hasEffect()).isFalse();
    assertThatThrownBy(() -> new SpreadPreference(" ")).hasMessageContaining("node.labels.<key>");
  }

  @Test
  void networksOfTheNodeAreFoundByNameAndId() {
    assertThat(BuiltInNetworks.all())
        .extracting(Network::name)
        .containsExactly("bridge", "host", "none")
        .allSatisfy(name -> {
          Network network = BuiltInNetworks.find(name);
          assertThat(network).isSameAs(BuiltInNetworks.find(network.id().toString()));
        });
    assertThat(BuiltInNetworks.find("ingress")).isNull();
  }
}
