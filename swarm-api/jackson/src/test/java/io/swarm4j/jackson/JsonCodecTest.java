package io.swarm4j.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonCodecTest {
  record App(String image, int replicas) {}

  record Release(ServiceSpec spec, Instant at, Duration took, Map<String, Integer> runs) {}

  private static <T> List<Records.Codec<T>> both(Class<T> type) {
    return List.of(Jackson2Codec.of(type), Jackson3Codec.of(type));
  }

  @Test
  void bothJacksonVersionsReadEachOthersOutput() throws Exception {
    Release release =
        new Release(
            ServiceSpec.of("web", "web:1").withReplicas(3),
            Instant.parse("2026-01-01T00:00:00Z"),
            Duration.ofMillis(1_500),
            Map.of("a", 1, "b", 2));

    for (Records.Codec<Release> writer : both(Release.class)) {
      for (Records.Codec<Release> reader : both(Release.class)) {
        assertThat(reader.decode(writer.encode(release))).isEqualTo(release);
      }
    }
  }

  @Test
  void fieldsOfOtherVersionsOfTheProgramAreTolerated() throws Exception {
    for (Records.Codec<App> codec : both(App.class)) {
      assertThat(codec.decode("{\"image\":\"a\",\"plan\":\"gold\"}".getBytes(UTF_8)))
          .isEqualTo(new App("a", 0));
    }
  }

  @Test
  void theExamplesOfTheManualWork() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Records<App> apps = deploy(sim.swarm(), "r1", "hunter2");
      sim.pass(Duration.ofMinutes(1));
      assertThat(sim.running("shop")).hasSize(2);
      assertThat(sim.running("wiki")).hasSize(1);

      apps.remove("wiki");
      assertThat(sim.swarm().services().list()).hasSize(1);
      assertThat(sim.swarm().secrets().list()).isEmpty();
    }
  }

  private static Records<App> deploy(Swarm swarm, String requestId, String key) {
    Records<App> apps = swarm.records("app", JsonCodec.of(App.class));
    apps.put("shop", new App("shop:1", 2));

    Records.Entry<App> seen = apps.find("shop").orElseThrow();
    apps.put("shop", seen.version(), new App("shop:2", 2)); // compare-and-set

    swarm.transact(
        requestId,
        tx -> {
          if (tx.list(apps).size() >= 10) {
            throw new IllegalStateException("too many apps");
          }
          tx.put(apps, "wiki", new App("wiki:1", 1));
          tx.apply(SecretSpec.of("wiki-key", key)).ownedBy(apps, "wiki");
        });

    swarm.control(
        apps,
        (name, tx) ->
            tx.get(apps, name)
                .map(app -> ServiceSpec.of(name, app.image()).withReplicas(app.replicas()))
                .ifPresent(spec -> tx.apply(spec).ownedBy(apps, name)));
    return apps;
  }
}
