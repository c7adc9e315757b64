package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.ContainerJson;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.Feature;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests that are typical of programs written for Docker's own engine. */
@Tag("slow")
class ClientHabitsTest {
  private ApiFixture fixture;

  @BeforeEach
  void start() {
    fixture = new ApiFixture();
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  /** Sends raw text to a unix socket, and reads the response until the connection closes. */
  private static String ask(Path socket, String request) throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.connect(UnixDomainSocketAddress.of(socket));
      channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer answer = ByteBuffer.allocate(64 << 10);
      while (channel.read(answer) >= 0) {
        assertThat(answer.hasRemaining()).isTrue();
      }
      return new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Host: unix", "Host: d", "Host: v1.41", "Host:", "Origin: http://ui:9000"})
  @Feature("E01")
  void anyHostIsServedOverTheSocket(String header, @TempDir Path folder) throws IOException {
    Path socket = folder.resolve("api.sock");
    try (EngineApi api = EngineApi.of(fixture.swarm, "m1").unixSocket(socket).start()) {
      assertThat(api.hosts()).hasSize(1);
      assertThat(ask(socket, "GET /_ping HTTP/1.1\r\n" + header + "\r\nConnection: close\r\n\r\n"))
          .startsWith("HTTP/1.1 200")
          .endsWith("OK");
      assertThat(ask(socket, "GET /_ping HTTP/1.0\r\n\r\n")).contains(" 200 ").endsWith("OK");
    }
  }

  @Test
  @Feature("E01")
  void updateAcceptsRollbackNone() {
    fixture.post("/services/create", ApiFixture.service("web", 0, "", ""));
    long version = fixture.get("/services/web").json().at("/Version/Index").asLong();
    var answer =
        fixture.post(
            "/services/web/update?registryAuthFrom=spec&rollback=none&version=" + version,
            ApiFixture.service("web", 1, "", ""));
    assertThat(answer.status()).as(answer.message()).isEqualTo(200);
    assertThat(fixture.get("/services/web").json().at("/Spec/Mode/Replicated/Replicas").asInt())
        .isEqualTo(1);
  }

  @Test
  @Feature("E01")
  void anUpdateMayRepeatItsQueryInTheBody() throws IOException {
    fixture.post("/services/create", ApiFixture.service("web", 0, "", ""));
    JsonNode web = fixture.get("/services/web").json();
    long version = web.at("/Version/Index").asLong();
    ObjectNode body = web.withObject("/Spec").put("version", version);
    var answer = fixture.post("/services/web/update?version=" + version, body.toString());
    assertThat(answer.status()).as(answer.message()).isEqualTo(200);
    assertThat(answer.json().get("Warnings").isNull()).as(answer.json().toString()).isTrue();
  }

  @Test
  @Feature("E01")
  void taskTemplateNetworksTakePrecedenceOverServiceNetworks() throws IOException {
    for (String network : new String[] {"old", "new"}) {
      fixture.post("/networks/create", "{\"Name\":\"" + network + "\",\"Driver\":\"overlay\"}");
    }
    ObjectNode spec = (ObjectNode) ApiFixture.MAPPER.readTree(ApiFixture.service("web", 0, "", ""));
    spec.putArray("Networks").addObject().put("Target", "old");
    fixture.post("/services/create", spec.toString());
    assertThat(networksOf("web")).containsExactly("old");
    JsonNode stored = fixture.get("/services/web").json().get("Spec");
    assertThat(stored.at("/Networks/0/Target").asText())
        .isEqualTo(fixture.get("/networks/old").json().get("Id").asText());
    assertThat(stored.at("/TaskTemplate").has("Networks")).isFalse();
    spec.put("Name", "next");
    spec.withObject("/TaskTemplate").putArray("Networks").addObject().put("Target", "new");
    fixture.post("/services/create", spec.toString());
    assertThat(networksOf("next")).containsExactly("new");
  }

  @Test
  @Feature("E01")
  void anUpdateThatChangesNothingMakesThePreviousSpecTheSame() {
    create("app");
    assertThat(imageIn("PreviousSpec")).isEmpty();
    for (String image : new String[] {"next", "next", "next"}) {
      update(image);
    }
    assertThat(imageIn("PreviousSpec")).isEqualTo(imageIn("Spec")).isEqualTo("next");

    fixture.swarm.services().rollback("web");
    assertThat(imageIn("Spec")).as("a rollback still leads to another one").isEqualTo("app");
    assertThat(imageIn("PreviousSpec")).isEqualTo("next");

    Service now = fixture.swarm.services().get("web");
    assertThat(fixture.swarm.services().update("web", now.meta().version(), now.spec()))
        .as("for a program, nothing has changed")
        .isEqualTo(now);
  }

  @Test
  void anUpdateThatChangesNothingClearsTheStatusOfAnEarlierRollback() {
    create("app");
    update("next");
    fixture.swarm.services().rollback("web");
    assertThat(fixture.swarm.services().await("web", Duration.ofSeconds(60))).isNotNull();
    assertThat(fixture.get("/services/web").json().at("/UpdateStatus/State").asText())
        .isEqualTo("rollback_completed");

    update("app");

    assertThat(fixture.get("/services/web").json().has("UpdateStatus")).isFalse();
  }

  private void create(String image) {
    assertThat(fixture.post("/services/create", service(image)).status()).isEqualTo(201);
  }

  private void update(String image) {
    long version = fixture.get("/services/web").json().at("/Version/Index").asLong();
    var answer = fixture.post("/services/web/update?version=" + version, service(image));
    assertThat(answer.status()).as(answer.message()).isEqualTo(200);
  }

  private static String service(String image) {
    return ApiFixture.service("web", 0, "", "").replace("\"app:latest\"", '"' + image + '"');
  }

  private String imageIn(String spec) {
    return fixture
        .get("/services/web")
        .json()
        .at("/" + spec + "/TaskTemplate/ContainerSpec/Image")
        .asText();
  }

  /**
   * User interfaces such as Portainer request all these lists at once, and show nothing if one
   * request fails.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"containers/json", "images/json", "networks", "plugins", "system/df", "volumes"})
  void everyListEndpointRespondsWithoutAnEngine(String list) {
    assertThat(fixture.get("/" + list).status()).isEqualTo(200);
  }

  @Test
  @Feature("E01")
  void withoutAnEngineThereIsNothingToPrune() {
    for (String kind : new String[] {"containers", "images", "volumes", "build"}) {
      var answer = fixture.post("/" + kind + "/prune", "");
      assertThat(answer.status()).as(kind).isEqualTo(200);
      assertThat(answer.json().get("SpaceReclaimed").asInt()).isZero();
    }
  }

  @Test
  @Feature("E01")
  void emptyFieldsAreReturnedOnlyIfTheClientSentThem() throws IOException {
    ObjectNode spec = (ObjectNode) ApiFixture.MAPPER.readTree(ApiFixture.service("web", 0, "", ""));
    ObjectNode task = spec.withObject("/TaskTemplate");
    task.remove("Resources");
    task.remove("Placement");
    task.withObject("/ContainerSpec").remove("DNSConfig");
    fixture.post("/services/create", spec.toString());
    JsonNode lean = fixture.get("/services/web").json().at("/Spec/TaskTemplate");
    assertThat(lean.has("Resources")).isFalse();
    assertThat(lean.has("Placement")).isFalse();
    assertThat(lean.get("ContainerSpec").has("DNSConfig")).isFalse();
    assertThat(lean.path("RestartPolicy").has("Window")).isFalse();

    spec.put("Name", "full");
    task.putObject("RestartPolicy").put("Window", 0);
    task.putObject("Placement");
    task.putObject("Resources").putObject("Limits").put("MemoryBytes", 1 << 30);
    task.withObject("/ContainerSpec").putObject("DNSConfig");
    fixture.post("/services/create", spec.toString());
    JsonNode full = fixture.get("/services/full").json().at("/Spec/TaskTemplate");
    assertThat(full.get("Placement")).isEmpty();
    assertThat(full.get("Resources")).hasToString("{\"Limits\":{\"MemoryBytes\":1073741824}}");
    assertThat(full.get("ContainerSpec").get("DNSConfig")).isEmpty();
    assertThat(full.get("RestartPolicy").get("Window").asInt(-1)).isZero();
  }

  @Test
  @Feature("E01")
  void aPortWithoutATargetLeadsToTheSameOne() {
    String ports = ",\"EndpointSpec\":{\"Ports\":[{\"PublishedPort\":8022}]}";
    String service =
        ApiFixture.service("web", 0, "", "")
            .replace(",\n\"EndpointSpec\":{\"Mode\":\"vip\"}", ports);
    assertThat(fixture.post("/services/create", service).status()).isEqualTo(201);
    assertThat(fixture.swarm.services().get("web").spec().endpoint().ports())
        .containsExactly(PortSpec.ingress(8022, 8022));
  }

  private List<String> networksOf(String service) {
    return fixture.swarm.services().get(service).spec().task().networks().stream()
        .map(wish -> fixture.swarm.networks().get(wish.network()).name())
        .toList();
  }

  @Test
  @Feature("E01")
  void containerDetailsListThePortsPublishedOnItsNode() throws IOException {
    fixture
        .swarm
        .services()
        .create(
            ServiceSpec.of("web", "app")
                .withConstraint("node.hostname==nosuch")
                .withEndpoint(
                    EndpointSpec.publish(
                        PortSpec.host(8080, 80),
                        PortSpec.host(8081, 80),
                        PortSpec.ingress(0, 90))));
    assertThat(fixture.swarm.await(view -> !view.tasks().isEmpty(), Duration.ofSeconds(60)))
        .isTrue();
    var task = fixture.swarm.view().tasks().get(0);
    ContainerJson json = new ContainerJson(fixture.swarm.view(), fixture.swarm.time().now());
    assertThat(json.details(task).at("/NetworkSettings/Ports"))
        .isEqualTo(
            ApiFixture.MAPPER.readTree(
                """
                {"80/tcp": [{"HostIp": "0.0.0.0", "HostPort": "8080"},
                            {"HostIp": "0.0.0.0", "HostPort": "8081"}],
                 "90/tcp": null}
                """));
  }

  @Test
  @Feature("E01")
  void taskListReflectsTheCurrentTasksAfterAnUpdate() {
    fixture.swarm.services().create(ServiceSpec.of("web", "app").withReplicas(2));
    fixture.swarm.services().awaitConverged("web", Duration.ofSeconds(60));
    assertThat(listedTasks()).isEqualTo(2);
    fixture.swarm.services().update("web", spec -> spec.withEnv("RELEASE", "2"));
    fixture.swarm.services().awaitConverged("web", Duration.ofSeconds(60));
    assertThat(listedTasks()).isEqualTo(4);
  }

  /**
   * Returns the number of listed tasks, and checks that each entry equals the response for that
   * task alone.
   */
  private int listedTasks() {
    JsonNode tasks = fixture.get("/tasks").json();
    for (JsonNode task : tasks) {
      assertThat(task).isEqualTo(fixture.get("/tasks/" + task.get("ID").asText()).json());
    }
    return tasks.size();
  }

  @Test
  @Feature("E01")
  void aNodeKeepsItsRoleAndItsDrainWhenARequestLeavesThemOut() {
    JsonNode node = fixture.get("/nodes/m1").json();
    String update = "/nodes/m1/update?version=" + node.at("/Version/Index").asLong();

    var noRole = fixture.post(update, "{\"Availability\":\"active\",\"Labels\":{\"a\":\"b\"}}");
    assertThat(noRole.status()).isEqualTo(400);
    assertThat(noRole.message()).startsWith("invalid Role: \"\"");
    var noAvailability = fixture.post(update, "{\"Role\":\"manager\"}");
    assertThat(noAvailability.status()).isEqualTo(400);
    assertThat(noAvailability.message()).startsWith("invalid Availability: \"\"");
    assertThat(fixture.get("/nodes/m1").json()).isEqualTo(node);

    assertThat(fixture.post(update, "{\"Role\":\"MANAGER\",\"Availability\":\"Drain\"}").status())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secrets", "configs"})
  @Feature("E01")
  void aPayloadIsUpdatedWithTheDataThatItHas(String kind) {
    String data = "{\"Name\":\"key\",\"Labels\":{\"a\":\"%s\"},\"Data\":\"%s\"}";
    fixture.post("/" + kind + "/create", data.formatted("1", "b3BlbnNlc2FtZQ=="));
    long version = fixture.get("/" + kind + "/key").json().at("/Version/Index").asLong();
    String update = "/" + kind + "/key/update?version=";

    assertThat(fixture.post(update + version, data.formatted("2", "Y2xvc2U=")).status())
        .isEqualTo(400);
    var same = fixture.post(update + version, data.formatted("2", "b3BlbnNlc2FtZQ=="));
    assertThat(same.status()).as(same.message()).isEqualTo(200);
    assertThat(fixture.get("/" + kind + "/key").json().at("/Spec/Labels/a").asText())
        .isEqualTo("2");
  }

  @Test
  @Feature("E01")
  void inspectedSpecEqualsTheSpecThatTheClientSent() throws IOException {
    String env = "[\"Z=1\",\"NO_SUCH\",\"A=\",\"B=a=b\"]";
    fixture.post("/services/create", ApiFixture.service("web", 0, ",\"Env\":" + env, ""));
    JsonNode service = fixture.get("/services/web").json();
    assertThat(service.at("/Spec/TaskTemplate/ContainerSpec/Env"))
        .isEqualTo(ApiFixture.MAPPER.readTree(env));
    ObjectNode spec = service.get("Spec").deepCopy();
    JsonNode template =
        ApiFixture.MAPPER.readTree(
            """
            {"RestartPolicy": {"Condition": "any", "Delay": 5, "MaxAttempts": 0},
             "Placement": {"Constraints": ["node.role == manager"],
                           "Preferences": [{"Spread": {"SpreadDescriptor": "node.id"}}]}}
            """);
    spec.withObject("/TaskTemplate").setAll((ObjectNode) template);
    spec.put("Name", "other");
    fixture.post("/services/create", spec.toString());
    assertThat(fixture.get("/services/other").json().get("Spec")).isEqualTo(spec);

    String update = "/services/web/update?version=" + service.at("/Version/Index").asLong();
    assertThat(fixture.post(update, service.get("Spec").toString()).status()).isEqualTo(200);
    assertThat(fixture.get("/services/web").json().get("Spec")).isEqualTo(service.get("Spec"));
  }

  @Test
  @Feature("E01")
  void aLoginThatIsNoneIsRefusedWithoutShowingIt() {
    String service = ApiFixture.service("web", 0, "", "");
    for (String header : new String[] {"c2VjcmV0", "%%%secret", "WyJzZWNyZXQiXQ=="}) {
      var answer = fixture.send("POST", "/services/create", service, "X-Registry-Auth", header);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.message()).contains("X-Registry-Auth").doesNotContain("secret", header);
    }
    assertThat(
            fixture.send("POST", "/services/create", service, "X-Registry-Auth", "e30=").status())
        .isEqualTo(201);
    assertThat(fixture.swarm.services().get("web").spec().registryLogin()).isNull();
  }

  @Test
  @Feature("E01")
  void nodesReportDockersArchitectureNameAndConstraintsMatchEitherName() throws IOException {
    String machine =
        fixture.get("/nodes/m1").json().at("/Description/Platform/Architecture").asText();
    assertThat(machine).isIn("x86_64", "aarch64");
    for (String name : new String[] {machine, machine.equals("x86_64") ? "amd64" : "arm64"}) {
      ObjectNode spec =
          (ObjectNode)
              ApiFixture.MAPPER.readTree(
                  ApiFixture.service("on-" + name.replace('_', '-'), 1, "", ""));
      spec.withObject("/TaskTemplate/Placement")
          .putArray("Constraints")
          .add("node.platform.arch==" + name);
      String id = fixture.post("/services/create", spec.toString()).json().get("ID").asText();
      assertThat(fixture.swarm.services().await(id, Duration.ofSeconds(60)).isConverged()).isTrue();
    }
  }

  @Test
  void taskCanBeDisconnectedOnlyOnceItIsBeingShutDown() {
    Duration limit = Duration.ofSeconds(60);
    fixture.post("/networks/create", "{\"Name\":\"back\",\"Driver\":\"overlay\"}");
    fixture
        .swarm
        .services()
        .create(ServiceSpec.of("web", "app").withConstraint("node.hostname==m1"));
    assertThat(fixture.swarm.services().await("web", limit).isConverged()).isTrue();
    String container = "{\"Container\":" + fixture.get("/containers/json").json().at("/0/Id") + "}";
    assertThat(fixture.post("/networks/back/disconnect", container).status()).isEqualTo(501);

    fixture.swarm.services().update("web", spec -> spec.withTask(spec.task().withForceUpdate(1)));
    assertThat(
            fixture.swarm.await(
                view -> view.tasks().stream().anyMatch(task -> !task.isDesiredAlive()), limit))
        .isTrue();

    assertThat(fixture.post("/networks/back/disconnect", container).status()).isEqualTo(200);
    assertThat(fixture.post("/networks/nosuch/disconnect", container).status()).isEqualTo(404);
  }
}
