package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.Container;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.RecordedEngine.Version;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.kernel.EngineNetworks;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the behaviour that is specific to Docker Engine 28 and 29. These versions choose MAC
 * addresses at random, support a start interval for health checks, protect their networks, and omit
 * old fields from their responses.
 */
@Timeout(60)
@Tag("slow")
class NewerEnginesTest {
  private static final Overlay OVERLAY =
      new Overlay(
          4097, Subnet.parse("10.7.0.0/24"), Ip.parse("10.7.0.254"), null, List.of(), false);
  private static final ContainerNetworking BRIDGE = task -> Attachments.on("bridge");

  @TempDir Path dir;

  private RecordedEngine engine;
  private DockerRuntime runtime;

  @AfterEach
  void close() {
    if (runtime != null) {
      runtime.detach();
    }
    engine.close();
  }

  @ParameterizedTest
  @EnumSource
  @Feature("U02")
  void containersGetTheAddressThatOtherNodesSendToOnEachNetwork(Version version) throws Exception {
    engine = new RecordedEngine(dir, version);
    Ip address = Ip.parse("10.7.0.5");
    Ip second = Ip.parse("10.8.0.6");
    ContainerNetworking overlay =
        task ->
            new Attachments(
                "over",
                List.of(
                    new NetworkEndpoint(
                        "over", address, null, List.of(), KernelPlane.linkAddress(address)),
                    new NetworkEndpoint(
                        "back", second, null, List.of(), KernelPlane.linkAddress(second))),
                List.of(),
                Map.of(),
                List.of());
    HealthCheck health =
        new HealthCheck(
            new HealthCheck.Probe.Shell("true"), null, null, 0, null, Duration.ofSeconds(1));

    JsonNode created = create(ContainerSpec.of("app").withHealth(health), overlay);

    assertThat(created.at("/MacAddress").asText()).isEqualTo("02:42:0a:07:00:05");
    assertThat(created.at("/NetworkingConfig/EndpointsConfig/over/IPAMConfig/IPv4Address"))
        .hasToString("\"10.7.0.5\"");
    assertThat(created.at("/NetworkingConfig/EndpointsConfig").findValuesAsText("MacAddress"))
        .containsExactly("02:42:0a:07:00:05", "02:42:0a:08:00:06");
    assertThat(created.at("/Healthcheck/StartInterval").asLong()).isEqualTo(1_000_000_000);
  }

  @ParameterizedTest
  @EnumSource
  void aPartOfAVolumeIsAskedForInAVersionThatHasIt(Version version) throws Exception {
    engine = new RecordedEngine(dir, version);
    ContainerSpec spec =
        ContainerSpec.of("app").withMounts(List.of(Mount.volume("data", "/data").withSubpath("a")));

    JsonNode created = create(spec, BRIDGE);

    assertThat(created.at("/HostConfig/Mounts/0/VolumeOptions/Subpath").asText()).isEqualTo("a");
  }

  @Test
  void optionsOfBindsAndOfTmpfsReachTheEngine() throws Exception {
    engine = new RecordedEngine(dir, Version.V28);
    Mount bind = Mount.bind("/srv", "/srv").withOptions(List.of("NonRecursive"));
    Mount tmpfs =
        MountBuilder.builder()
            .type(Mount.MountType.TMPFS)
            .target("/run")
            .options(List.of("exec"))
            .build();
    ContainerSpec spec = ContainerSpec.of("app").withMounts(List.of(bind, tmpfs));

    JsonNode created = create(spec, BRIDGE);

    assertThat(created.at("/HostConfig/Mounts/0/BindOptions/NonRecursive").asBoolean()).isTrue();
    assertThat(created.at("/HostConfig/Tmpfs")).hasToString("{\"/run\":\"exec\"}");
  }

  @Test
  void anEngineThatWouldMountTheWholeVolumeGetsNoContainer() {
    engine = new RecordedEngine(dir, 41, 12);
    ContainerSpec spec =
        ContainerSpec.of("app").withMounts(List.of(Mount.volume("data", "/data").withSubpath("a")));

    assertThatThrownBy(() -> create(spec, BRIDGE))
        .hasMessageContaining("mount /data: a subpath needs Docker Engine 26 or newer");
    assertThat(engine.told()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void containerStartsAndItsExitIsDetected(Version version) throws Exception {
    engine = new RecordedEngine(dir, version);
    Container container = connect(BRIDGE).create(TestTask.of(ContainerSpec.of("app")).context());
    await(container.prepare());

    ContainerStatus status = await(container.start());
    assertThat(status.pid()).isPositive();
    assertThat(status.address()).isEqualTo(Ip.parse("10.7.0.5"));

    engine.endContainer();
    assertThat(await(container.exit()).code()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void theContainerOfAnEarlierLifeIsTakenOver(Version version) throws Exception {
    engine = new RecordedEngine(dir, version);

    List<Container> found = await(connect(BRIDGE).recover());

    assertThat(found).extracting(Container::task).hasToString("[0123456789abcdefghijklmno]");
    engine.endContainer();
    assertThat(await(found.get(0).exit()).code()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void networkCreatedByAnOlderEngineIsRecreatedAsNatUnprotected(Version version) {
    engine = new RecordedEngine(dir, version);

    assertThat(provideNetwork().at("/Options/com.docker.network.bridge.gateway_mode_ipv4").asText())
        .isEqualTo("nat-unprotected");
  }

  @Test
  void aNetworkFromTheTimeOfAnOlderEngineStaysWhileContainersRunOnIt() {
    engine = new RecordedEngine(dir, Version.V29);
    engine.useNetwork();

    assertThat(provideNetwork()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {44, 50})
  void aCallThatAnUpgradedEngineRefusesForItsVersionIsRepeated(int oldest) {
    engine = new RecordedEngine(dir, 41, 12);
    try (EngineConnection connection =
        EngineConnection.open(engine.address(), Duration.ofSeconds(30))) {
      engine.upgrade(55, oldest);

      assertThat(connection.calls().createNetworkCmd().withName("a").exec().getId()).isNotEmpty();
      assertThat(engine.told().get("/networks/create").path("Name").asText()).isEqualTo("a");
      assertThat(connection.supportsApi(1, 48)).isTrue();
    }
  }

  @Test
  void anOlderEngineKeepsItsNetwork() {
    engine = new RecordedEngine(dir, 41, 12);

    assertThat(provideNetwork()).isNull();
  }

  /** Provides a network, and returns the body of the create request, or null if none was sent. */
  private JsonNode provideNetwork() {
    try (EngineConnection connection =
        EngineConnection.open(engine.address(), Duration.ofSeconds(30))) {
      new EngineNetworks(connection).provide("over", OVERLAY, 1450);
    }
    return engine.told().get("/networks/create");
  }

  /** Prepares a task's container, and returns the body of the create request. */
  private JsonNode create(ContainerSpec spec, ContainerNetworking networking) throws Exception {
    await(connect(networking).create(TestTask.of(spec).context()).prepare());
    return engine.told().get("/containers/create");
  }

  private DockerRuntime connect(ContainerNetworking networking) {
    runtime =
        DockerRuntime.builder(new RealTime(), "newer")
            .engine(engine.address())
            .networking(networking)
            .build();
    return runtime;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
