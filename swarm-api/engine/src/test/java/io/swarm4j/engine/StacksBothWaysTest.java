package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.ExternalReference;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ContainerSpec.Ulimit;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.internal.BuiltInNetworks;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.testing.DockerCli;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys realistic stack files with {@code docker stack deploy} and with Swarm4J's own reader.
 * Both must create the same services, apart from the documented differences.
 */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class StacksBothWaysTest {
  private static ApiFixture fixture;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    DockerCli.requireInstalled();
    fixture = new ApiFixture();
    fixture
        .swarm
        .nodes()
        .list()
        .forEach(node -> fixture.swarm.nodes().availability(node.hostname(), Availability.DRAIN));
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  static Stream<String> files() throws IOException, URISyntaxException {
    try (Stream<Path> found = Files.list(directory())) {
      return found
          .map(path -> path.getFileName().toString())
          .filter(name -> name.endsWith(".yml"))
          .sorted()
          .toList()
          .stream();
    }
  }

  private static Path directory() {
    return Path.of("../embedded/src/test/resources/io/swarm4j/compose/public")
        .toAbsolutePath()
        .normalize();
  }

  @ParameterizedTest
  @MethodSource("files")
  void theSameFileGivesTheSameServices(String name) throws Exception {
    Path file = directory().resolve(name);
    String stack = name.replace(".yml", "");
    Map<String, String> environment = new TreeMap<>(System.getenv());
    Stack read =
        ComposeFile.read(file, ComposeOptions.builder(stack).environment(environment).build());
    read.externals().forEach(StacksBothWaysTest::provide);

    DockerCli docker =
        new DockerCli(DockerCli.installed().get(0), fixture.api.hosts().get(0), folder);
    String resolve = "--resolve-image=never";
    docker.run("stack", "deploy", resolve, "--detach=true", "-c", file.toString(), stack).ok();
    List<ServiceSpec> stored =
        fixture.swarm.stacks().services(stack).stream()
            .map(service -> comparable(service.spec()))
            .toList();
    fixture.swarm.stacks().remove(stack);

    assertThat(stored)
        .extracting(ServiceSpec::name)
        .containsExactlyInAnyOrderElementsOf(
            read.services().stream().map(ServiceSpec::name).toList());
    Map<String, List<FieldChange>> differences = new TreeMap<>();
    for (ServiceSpec spec : stored) {
      ServiceSpec ours =
          read.services().stream()
              .filter(service -> service.name().equals(spec.name()))
              .findAny()
              .orElseThrow();
      differences.put(spec.name(), FieldChange.between(spec, comparable(ours)));
    }
    differences.values().removeIf(List::isEmpty);
    assertThat(differences).isEmpty();
  }

  private static void provide(ExternalReference external) {
    String name = external.name();
    Payload content = Payload.of("x");
    switch (external.kind()) {
      case NETWORK -> {
        if (BuiltInNetworks.find(name) == null && fixture.swarm.view().networkNamed(name) == null) {
          fixture.swarm.networks().create(NetworkSpec.overlay(name));
        }
      }
      case SECRET -> fixture.swarm.secrets().create(new SecretSpec(name, Map.of(), content, false));
      default -> fixture.swarm.configs().create(new ConfigSpec(name, Map.of(), content, false));
    }
  }

  /**
   * Normalizes a spec by removing the values that the docker CLI omits or only represents
   * differently.
   */
  private static ServiceSpec comparable(ServiceSpec spec) {
    TaskSpec task = spec.task();
    List<PortSpec> ports =
        spec.endpoint().ports().stream()
            .map(port ->
                new PortSpec(
                    port.name(),
                    port.protocol(),
                    port.target(),
                    port.published(),
                    port.publishMode(),
                    List.of()))
            .sorted(Comparator.comparing(PortSpec::toString))
            .toList();
    UpdatePolicy rollback = spec.rollback();
    return spec.withLeftOut(List.of())
        .withEndpoint(new EndpointSpec(spec.endpoint().mode(), ports))
        .withRollback(
            rollback != null && rollback.failureAction() == FailureAction.ROLLBACK
                ? rollback.withFailureAction(FailureAction.PAUSE)
                : rollback)
        .withTask(
            task.withContainer(comparable(task.container()))
                .withPlacement(
                    task.placement()
                        .with(it ->
                            it.preferences(
                                task.placement().preferences().stream()
                                    .filter(SpreadPreference::hasEffect)
                                    .toList())))
                .withDependsOn(List.of())
                .withNetworks(
                    sorted(
                        task.networks().stream().map(StacksBothWaysTest::comparable).toList(),
                        NetworkAttachmentSpec::network)));
  }

  private static NetworkAttachmentSpec comparable(NetworkAttachmentSpec wish) {
    var network = NetworkLookup.find(fixture.swarm.view(), wish.network());
    return new NetworkAttachmentSpec(
        network == null ? wish.network() : network.name(), wish.aliases(), null);
  }

  private static ContainerSpec comparable(ContainerSpec container) {
    HealthCheck health = container.health();
    return container
        .withImage(
            container
                .image()
                .replaceFirst("^docker.io/", "")
                .replaceFirst("^([^:@]+(:[0-9]+/[^:@]+)?)$", "$1:latest"))
        .withHealth(
            health != null && Duration.ZERO.equals(health.startPeriod())
                ? health.withStartPeriod(null)
                : health)
        .withMounts(container.mounts().stream().filter(mount -> !isTmpfs(mount)).toList())
        .withUlimits(sorted(container.ulimits(), Ulimit::name))
        .withSecrets(
            container.secrets().stream()
                .map(secret -> new SecretReference(name(secret), secret.file(), secret.onChange()))
                .toList())
        .withConfigs(
            container.configs().stream()
                .map(config -> new ConfigReference(name(config), config.file(), config.onChange()))
                .toList())
        .withPrivileges(
            new Privileges(
                false,
                withoutPrefix(container.privileges().capabilitiesAdd()),
                withoutPrefix(container.privileges().capabilitiesDrop()),
                List.of()));
  }

  private static List<String> withoutPrefix(List<String> capabilities) {
    return capabilities.stream().map(name -> name.replace("CAP_", "")).toList();
  }

  private static boolean isTmpfs(Mount mount) {
    return mount.type() == MountType.TMPFS;
  }

  private static String name(PayloadReference reference) {
    var payload = VersionedNames.payload(fixture.swarm.view(), reference);
    return payload == null ? reference.target() : payload.which().name();
  }

  private static <T> List<T> sorted(List<T> list, Function<T, String> key) {
    return list.stream().sorted(Comparator.comparing(key)).toList();
  }
}
