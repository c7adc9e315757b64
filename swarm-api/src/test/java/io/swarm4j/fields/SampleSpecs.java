package io.swarm4j.fields;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.Probes;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Provides specs in which, taken together, every component has a non-default value. */
final class SampleSpecs {
  /** The components of all specs that a user writes. */
  static final Set<String> ALL_KEYS =
      Components.below(
              ServiceSpec.class,
              NetworkSpec.class,
              SecretSpec.class,
              ConfigSpec.class,
              NodeSpec.class,
              ClusterSpec.class)
          .keySet();

  /** The values that are tried for a component that no other sample sets. */
  private static final List<Object> CANDIDATES =
      List.of(
          true,
          7,
          7L,
          0.5,
          "x",
          Duration.ofSeconds(7),
          List.of("x"),
          List.of(7),
          Set.of("x"),
          Map.of("x", "y"),
          Payload.of("x"));

  /** The stack of a compose file that uses every key. */
  static final Stack COMPOSE = read();

  private SampleSpecs() {}

  private static Stack read() {
    return ComposeFile.read(
        List.of(
            Path.of("embedded/src/test/resources/io/swarm4j/compose/full.yml"),
            Path.of("src/test/resources/io/swarm4j/fields/more-values.yml")),
        ComposeOptions.builder("s").environment(Map.of("A", "1")).build());
  }

  static List<Record> ofComposeFile() {
    Stack project =
        ComposeFile.read(
            Path.of("src/test/resources/io/swarm4j/fields/project.yml"),
            ComposeOptions.builder("p").meaning(ComposeOptions.Meaning.COMPOSE).build());
    return Stream.of(
            project.services(),
            project.networks(),
            COMPOSE.services(),
            COMPOSE.networks(),
            COMPOSE.secrets(),
            COMPOSE.configs())
        .<Record>flatMap(List::stream)
        .toList();
  }

  /** Returns the specs of the compose file, and further specs for the remaining components. */
  static List<Record> all() {
    List<Record> specs = new ArrayList<>(ofComposeFile());
    specs.add(NodeSpec.of(NodeRole.MANAGER));
    specs.add(cluster());
    ServiceSpec plain = ServiceSpec.of("plain", "image");
    Probes probes =
        new Probes(
            check(new HealthCheck.Probe.Http(80, "/started")),
            check(new HealthCheck.Probe.Tcp(80)),
            check(new HealthCheck.Probe.Callback("alive")));
    ContainerSpec container =
        plain
            .task()
            .container()
            .withProbes(probes)
            .withEnv(Map.of("A", "1", "B", "2"))
            .withEnvOrder(List.of("B", "A"))
            .withMounts(List.of(Mount.bind("/a", "/a").withOptions(List.of("CreateMountpoint"))))
            .withPrivileges(
                new Privileges(
                    false, List.of(), List.of(), List.of(), List.of("no-new-privileges=true")));
    Resources gpu = new Resources(0, 0, List.of(new GenericResource.Named("gpu", "one")));
    specs.add(
        plain.withTask(
            plain
                .task()
                .withContainer(container)
                .withResources(new ResourceRequirements(null, gpu, 0))
                .withRestart(RestartPolicy.builder().backoff(RestartPolicy.Backoff.OFF).build())
                .withPlacement(
                    plain
                        .task()
                        .placement()
                        .withPlatforms(List.of(new Placement.Platform("linux", "arm64"))))));
    Set<String> missing = new TreeSet<>(ALL_KEYS);
    missing.removeAll(keysSetIn(specs));
    for (String key : missing) {
      generate(key, specs).ifPresent(specs::add);
    }
    return specs;
  }

  /** Returns settings that differ from those that the Engine API assumes for omitted fields. */
  private static ClusterSpec cluster() {
    return ClusterSpec.DEFAULT
        .withTaskHistoryLimit(7)
        .withSpecHistoryLimit(7)
        .withHeartbeatPeriod(Duration.ofSeconds(7))
        .withOrphanAfter(Duration.ofHours(7))
        .withAddressPools(List.of(Subnet.parse("10.7.0.0/16")))
        .withSubnetPrefix(27)
        .withCertificateExpiry(Duration.ofDays(7))
        .withRaftSettings(
            Map.of(
                "SnapshotInterval",
                7L,
                "KeepOldSnapshots",
                7L,
                "LogEntriesForSlowFollowers",
                7L,
                "ElectionTick",
                70L,
                "HeartbeatTick",
                7L))
        .withQuotas(List.of(new Quota("team", "a", 7, 7, 7, 7)))
        .withHistoryBytes(70_000)
        .withDataPathPort(7000)
        .withFailover(Duration.ofSeconds(70))
        .withScopePolicy(
            ScopePolicy.NONE
                .withPorts("7000")
                .withImages("registry.example.com/")
                .withNodes("node.role==worker")
                .withConstraints("node.role"));
  }

  private static HealthCheck check(HealthCheck.Probe probe) {
    return new HealthCheck(probe, null, null, 0, null, null);
  }

  static Set<String> keysSetIn(List<Record> specs) {
    return specs.stream()
        .flatMap(spec -> Components.in(spec).stream())
        .filter(Components.Place::isSet)
        .map(Components.Place::key)
        .collect(Collectors.toSet());
  }

  private static Optional<Record> generate(String key, List<Record> specs) {
    return specs.stream()
        .flatMap(spec -> Components.in(spec).stream())
        .filter(place -> place.key().equals(key))
        .flatMap(place -> candidates(place.component()).flatMap(value -> replace(place, value)))
        .filter(spec -> keysSetIn(List.of(spec)).contains(key))
        .findFirst();
  }

  private static Stream<?> candidates(RecordComponent component) {
    Class<?> type = component.getType();
    return type.isEnum() ? Stream.of(type.getEnumConstants()) : CANDIDATES.stream();
  }

  private static Stream<Record> replace(Components.Place place, Object value) {
    try {
      return Stream.of(place.replace().apply(value));
    } catch (IllegalArgumentException unfit) {
      return Stream.empty();
    }
  }
}
