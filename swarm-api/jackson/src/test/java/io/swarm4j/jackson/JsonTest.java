package io.swarm4j.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.Convergence;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.UpdatePolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the values that a swarm accepts and returns survive a round trip through JSON. */
class JsonTest {

  /** A common interface for the mappers of Jackson 2 and 3. */
  interface Mapper {
    String write(Object value) throws Exception;

    <T> T read(String json, Class<T> type) throws Exception;
  }

  private static final Mapper JACKSON_2 =
      new Mapper() {
        private final ObjectMapper mapper = new ObjectMapper().findAndRegisterModules();

        @Override
        public String write(Object value) throws Exception {
          return mapper.writeValueAsString(value);
        }

        @Override
        public <T> T read(String json, Class<T> type) throws Exception {
          return mapper.readValue(json, type);
        }
      };

  private static final Mapper JACKSON_3 =
      new Mapper() {
        private final JsonMapper mapper = JsonMapper.builder().findAndAddModules().build();

        @Override
        public String write(Object value) {
          return mapper.writeValueAsString(value);
        }

        @Override
        public <T> T read(String json, Class<T> type) {
          return mapper.readValue(json, type);
        }
      };

  static Stream<Arguments> mappers() {
    return Stream.of(arguments("Jackson 2", JACKSON_2), arguments("Jackson 3", JACKSON_3));
  }

  /** An application's own type that contains Swarm4J types, as in a web API. */
  record Overview(List<ServiceSpec> specs, Map<NodeId, Convergence> outcomes) {}

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void eventsResultsAndObjectsSurviveAJsonRoundTrip(String name, Mapper mapper) throws Exception {
    List<Object> told = Collections.synchronizedList(new ArrayList<>());
    try (SimulatedSwarm sim = SimulatedSwarm.builder().workers(2).start();
        AutoCloseable watch = sim.swarm().watch((SwarmEvent event) -> told.add(event))) {
      Swarm swarm = sim.swarm();
      swarm.services().create(full());
      swarm
          .services()
          .create(ServiceSpec.of("stuck", "web:1").withTask(onNodesWith("disk==ssd", "web:1")));
      told.add(swarm.services().await("web", Duration.ofMinutes(1)));
      told.add(swarm.services().await("stuck", Duration.ofSeconds(5)));
      told.add(swarm.services().health("web"));
      told.add(swarm.services().plan(full().withReplicas(5)));
      told.addAll(swarm.view().services());
      told.addAll(swarm.view().tasks());
      told.addAll(swarm.view().nodes());
    }
    assertThat(told).hasSizeGreaterThan(20);
    assertThat(told).hasAtLeastOneElementOfType(Convergence.Converged.class);
    assertThat(told).hasAtLeastOneElementOfType(Convergence.TimedOut.class);

    for (Object each : told) {
      String json = mapper.write(each);
      assertThat(mapper.read(json, (Class<?>) each.getClass())).as(json).isEqualTo(each);
    }
  }

  private static ServiceSpec full() {
    ContainerSpec container =
        ContainerSpec.builder()
            .image("web:1")
            .env(Map.of("KEY", "a \"value\""))
            .health(
                new HealthCheck(
                    new HealthCheck.Probe.Http(80, "/health"),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1),
                    3,
                    Duration.ZERO,
                    Duration.ZERO))
            .mounts(List.of(Mount.volume("data", "/data")))
            .init(true)
            .build();
    return ServiceSpec.of("web", "web:1")
        .withTask(
            TaskSpec.of("web:1")
                .withContainer(container)
                .withResources(
                    new ResourceRequirements(
                        new Resources(Long.MAX_VALUE, 1L << 40, List.of()), null, 0)))
        .withReplicas(3)
        .withUpdate(UpdatePolicy.DEFAULT)
        .withDisconnect(new DisconnectPolicy.ReplaceAfter(Duration.ofSeconds(90)));
  }

  private static TaskSpec onNodesWith(String label, String image) {
    return TaskSpec.of(image)
        .withPlacement(
            new Placement(
                List.of(Constraint.parse("node.labels." + label)), List.of(), 0, List.of()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void eventJsonContainsASecretsNameButNotItsContent(String name, Mapper mapper) throws Exception {
    SecretSpec spec = SecretSpec.of("key", "open sesame");
    Secret secret = new Secret(new SecretId(1, 1), Meta.NEW, spec, 1);

    String json = mapper.write(new SwarmEvent.ObjectChanged(1, Instant.EPOCH, null, secret));

    assertThat(json).contains("\"key\"").doesNotContain(mapper.write(spec.data()));
    assertThat(mapper.read(json, SwarmEvent.ObjectChanged.class).after())
        .isEqualTo(secret.masked());
    assertThat(mapper.read(mapper.write(spec), SecretSpec.class)).isEqualTo(spec);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void idsAreTextAndKindsHaveTheirNames(String name, Mapper mapper) throws Exception {
    NodeId node = new NodeId(1, 2);

    assertThat(mapper.write(node)).isEqualTo('"' + node.toString() + '"');
    assertThat(mapper.write(new ServiceMode.Replicated(2)))
        .isEqualTo("{\"type\":\"Replicated\",\"replicas\":2}");
    assertThat(mapper.read("{\"type\":\"Global\"}", ServiceMode.class))
        .isEqualTo(new ServiceMode.Global());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void typesOfTheApplicationMayHoldThem(String name, Mapper mapper) throws Exception {
    Overview overview =
        new Overview(List.of(full()), Map.of(new NodeId(1, 2), new Convergence.Removed()));

    assertThat(mapper.read(mapper.write(overview), Overview.class)).isEqualTo(overview);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void omittedFieldsGetTheirDefaults(String name, Mapper mapper) throws Exception {
    String json = "{\"name\":\"web\",\"task\":{\"container\":{\"image\":\"web:1\"}}}";

    assertThat(mapper.read(json, ServiceSpec.class)).isEqualTo(ServiceSpec.of("web", "web:1"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void loginsAreNotWritten(String name, Mapper mapper) throws Exception {
    ServiceSpec spec = ServiceSpec.of("web", "web:1");

    assertThat(mapper.write(spec.withRegistryLogin(Payload.of("{\"password\":\"b\"}"))))
        .isEqualTo(mapper.write(spec));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mappers")
  void errorsNameTheFieldItsValueAndTheAcceptedValues(String name, Mapper mapper) {
    assertRefused(
        mapper,
        "\"replicas\":3",
        "replicas: '3' is invalid (expected: one of the fields name, labels, task");
    assertRefused(
        mapper,
        "\"mode\":{\"type\":\"Replicated\",\"replicas\":\"many\"}",
        "mode.replicas: 'many' is invalid (expected: a number)");
    assertRefused(
        mapper,
        "\"mode\":{\"type\":\"Twice\"}",
        "mode.type: 'Twice' is invalid (expected: Replicated, Global, ReplicatedJob, GlobalJob)");
    assertRefused(
        mapper,
        "\"endpoint\":{\"ports\":[{\"target\":80},{\"target\":99999}]}",
        "endpoint.ports[1].target: '99999'");
  }

  private static void assertRefused(Mapper mapper, String field, String message) {
    String json = "{\"name\":\"web\",\"task\":{\"container\":{\"image\":\"web:1\"}}," + field + "}";
    assertThatThrownBy(() -> mapper.read(json, ServiceSpec.class)).hasMessageContaining(message);
  }
}
