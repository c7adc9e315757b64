package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.http.HttpServer;
import io.swarm4j.engine.http.Listen;
import io.swarm4j.engine.http.Outlet;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.network.dataplane.kernel.KernelPlane;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What engines of versions 28 and 29 are told, which choose link-layer addresses at random, know a
 * second interval of health checks, and speak no versions before 1.24 and 1.44 of their API. What
 * they say of themselves and of an image was recorded from version 28.5.2, and shortened; version
 * 29 differs from that here only in the versions of its API.
 */
@Timeout(60)
class NewerEnginesTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ID = "c0ffee".repeat(10) + "cafe";

  @TempDir Path dir;

  private final Map<String, JsonNode> told = new ConcurrentHashMap<>();

  private CompletionStage<Response> answer(Request request, String newest, String oldest) {
    String path = request.path().replaceFirst("^/v[0-9.]+", "");
    if (!request.path().equals("/_ping")
        && version(request.path().replaceFirst("^/v([0-9.]+)/.*", "$1")) < version(oldest)) {
      String text = "{\"message\":\"client version is too old\"}";
      return CompletableFuture.completedFuture(json(400, text));
    }
    if (request.body().length > 0) {
      try {
        told.put(path, JSON.readTree(request.body()));
      } catch (IOException malformed) {
        throw new UncheckedIOException(malformed);
      }
    }
    if (told.containsKey(path)
        && told.get(path).findValue("Subpath") != null
        && version(request.segments().get(0).substring(1)) < 45) {
      String text = "{\"message\":\"VolumeOptions.Subpath needs API v1.45 or newer\"}";
      return CompletableFuture.completedFuture(json(400, text));
    }
    Response response =
        switch (path) {
          case "/_ping" -> json(200, "").withHeader("Api-Version", newest);
          case "/info" -> recorded("info.json");
          case "/events" ->
              new Response.Streamed(200, Map.of("Content-Type", "application/json"), sink -> {});
          case "/images/app/json" -> recorded("image.json");
          case "/containers/create" -> json(201, "{\"Id\":\"" + ID + "\",\"Warnings\":[]}");
          case "/containers/json" -> json(200, "[]");
          default -> json(404, "{\"message\":\"page not found\"}");
        };
    return CompletableFuture.completedFuture(response);
  }

  private static Response recorded(String file) {
    try (InputStream in = NewerEnginesTest.class.getResourceAsStream("engine-28/" + file)) {
      return Response.of(200, "application/json", in.readAllBytes());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static int version(String text) {
    return Integer.parseInt(text.replaceFirst("^1\\.", ""));
  }

  private static Response json(int status, String text) {
    return Response.of(status, "application/json", text.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"1.51, 1.24", "1.52, 1.44"})
  @Feature("U02")
  void containersGetTheAddressThatOtherNodesSendToOnEachNetwork(String newest, String oldest)
      throws Exception {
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

    JsonNode created = create(ContainerSpec.of("app").withHealth(health), overlay, newest, oldest);

    assertThat(created.at("/MacAddress").asText()).isEqualTo("02:42:0a:07:00:05");
    assertThat(created.at("/NetworkingConfig/EndpointsConfig/over/IPAMConfig/IPv4Address"))
        .hasToString("\"10.7.0.5\"");
    assertThat(created.at("/NetworkingConfig/EndpointsConfig").findValuesAsText("MacAddress"))
        .containsExactly("02:42:0a:07:00:05", "02:42:0a:08:00:06");
    assertThat(created.at("/Healthcheck/StartInterval").asLong()).isEqualTo(1_000_000_000);
  }

  @ParameterizedTest
  @CsvSource({"1.51, 1.24", "1.52, 1.44"})
  void aPartOfAVolumeIsAskedForInAVersionThatHasIt(String newest, String oldest) throws Exception {
    ContainerSpec spec =
        ContainerSpec.of("app").withMounts(List.of(Mount.volume("data", "/data").withSubpath("a")));

    JsonNode created = create(spec, task -> Attachments.on("bridge"), newest, oldest);

    assertThat(created.at("/HostConfig/Mounts/0/VolumeOptions/Subpath").asText()).isEqualTo("a");
  }

  @Test
  void optionsOfBindsAndOfTmpfsReachTheEngine() throws Exception {
    Mount bind = Mount.bind("/srv", "/srv").withOptions(List.of("NonRecursive"));
    Mount tmpfs =
        MountBuilder.builder()
            .type(Mount.MountType.TMPFS)
            .target("/run")
            .options(List.of("exec"))
            .build();
    ContainerSpec spec = ContainerSpec.of("app").withMounts(List.of(bind, tmpfs));

    JsonNode created = create(spec, task -> Attachments.on("bridge"), "1.51", "1.24");

    assertThat(created.at("/HostConfig/Mounts/0/BindOptions/NonRecursive").asBoolean()).isTrue();
    assertThat(created.at("/HostConfig/Mounts/1/TmpfsOptions/Options")).hasToString("[[\"exec\"]]");
  }

  @Test
  void anEngineThatWouldMountTheWholeVolumeGetsNoContainer() {
    ContainerSpec spec =
        ContainerSpec.of("app").withMounts(List.of(Mount.volume("data", "/data").withSubpath("a")));

    assertThatThrownBy(() -> create(spec, task -> Attachments.on("bridge"), "1.41", "1.12"))
        .hasMessageContaining("mount /data: a subpath needs Docker Engine 26 or newer");
    assertThat(told).isEmpty();
  }

  /** What the engine is told of a task's container. */
  private JsonNode create(
      ContainerSpec spec, ContainerNetworking networking, String newest, String oldest)
      throws Exception {
    Path socket = dir.resolve("engine.sock");
    RealTime time = new RealTime();
    try (HttpServer engine =
            HttpServer.start(
                "recorded",
                time,
                List.of(new Listen.Unix(socket)),
                HttpLimits.DEFAULT,
                request -> answer(request, newest, oldest),
                Outlet.NONE);
        DockerRuntime runtime =
            DockerRuntime.builder(time, "newer")
                .engine(EngineAddress.of("unix://" + socket))
                .networking(networking)
                .build()) {
      assertThat(engine.addresses()).hasSize(1);
      runtime
          .create(TestTask.of(spec).context())
          .prepare()
          .toCompletableFuture()
          .get(30, TimeUnit.SECONDS);
      runtime.detach();
      return told.get("/containers/create");
    }
  }
}
