package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API's responses when a node creates or joins a swarm. */
@Timeout(120)
@Tag("slow")
class SwarmEntryTest {
  @TempDir private Path folder;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private SwarmNode node(String name) {
    SwarmNode node =
        SwarmNode.builder(folder.resolve(name))
            .hostname(name)
            .listen("127.0.0.1:0")
            .images(JvmImages.builder().image("app", task -> task.awaitStop()).build())
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500)))
            .start();
    open.push(node);
    return node;
  }

  private Requests serve(SwarmNode node) {
    EngineApi api =
        EngineApi.of(NodeSeat.of(node)).openTcp(new InetSocketAddress("127.0.0.1", 0)).start();
    open.push(api);
    return new Requests(api.hosts().get(0));
  }

  @Test
  void aForcedInitOfAnOnlyManagerKeepsItsSwarmAndItsLock() {
    SwarmNode node = node("m1");
    Requests requests = serve(node);
    var begun =
        requests.post(
            "/swarm/init",
            """
            {"ForceNewCluster": true, "AutoLockManagers": true, "SubnetSize": 26}
            """);
    ClusterSpec before = node.swarm().view().cluster().spec();

    var forced =
        requests.post(
            "/swarm/init",
            """
            {"ForceNewCluster": true, "AdvertiseAddr": "127.0.0.1", "SubnetSize": 24,
             "Spec": {"Orchestration": {"TaskHistoryRetentionLimit": 2}, "EncryptionConfig": {}}}
            """);

    assertThat(forced.json()).isEqualTo(begun.json());
    assertThat(node.swarm().view().cluster().spec()).isEqualTo(before.withTaskHistoryLimit(2));
  }

  @Test
  void forcedInitThatNeedsARecoverySuggestsForceNewCluster() {
    SwarmNode node = node("m1");
    Requests requests = serve(node);
    node.init();

    var moved =
        requests.post("/swarm/init", "{\"ForceNewCluster\":true,\"AdvertiseAddr\":\"127.0.0.2\"}");
    node("m2").join(node.joinToken(NodeRole.MANAGER), node.address());
    var notAlone = requests.post("/swarm/init", "{\"ForceNewCluster\":true}");

    assertThat(List.of(moved, notAlone))
        .allSatisfy(answer -> {
          assertThat(answer.status()).isEqualTo(400);
          assertThat(answer.message()).contains("start it with --force-new-cluster");
        });
  }

  /**
   * Each field that {@code swarm init} can send must be stored, or rejected with an error that
   * names it.
   */
  @Test
  void everyFieldOfInitIsStoredOrRefusedByName() throws Exception {
    SwarmNode node = node("m1");
    Requests requests = serve(node);
    for (CompatibilityDocTest.Row row : CompatibilityDocTest.rows("InitRequest")) {
      if (row.verdict().startsWith("refused")) {
        var answer = requests.post("/swarm/init", row.body());
        assertThat(answer.status()).as(row + answer.message()).isEqualTo(400);
        assertThat(answer.message()).contains(row.field());
        assertThat(node.isMember()).isFalse();
      }
    }
    List<CompatibilityDocTest.Row> accepted =
        CompatibilityDocTest.rows("InitRequest").stream()
            .filter(row -> row.verdict().matches("(supported|accepted).*"))
            .toList();
    var begun = requests.post("/swarm/init", CompatibilityDocTest.Row.body(accepted));
    assertThat(begun.status()).as(begun.message()).isEqualTo(200);
    JsonNode swarm = requests.get("/swarm").json();
    JsonNode self = requests.get("/nodes/" + begun.json().asText()).json();
    assertThat(swarm.at("/CreatedAt").asText()).isEqualTo(self.at("/CreatedAt").asText());
    for (CompatibilityDocTest.Row row : accepted) {
      if (!row.verdict().equals("supported")) {
        continue;
      }
      switch (row.subject()) {
        case "ListenAddr", "AdvertiseAddr" ->
            assertThat(self.at("/ManagerStatus/Addr").asText()).startsWith("127.0.0.2:");
        case "AutoLockManagers" ->
            assertThat(swarm.at("/Spec/EncryptionConfig").path(row.field())).isEqualTo(row.value());
        case "Availability" -> assertThat(self.at("/Spec/Availability")).isEqualTo(row.value());
        case "DataPathAddr" -> assertThat(self.at("/Status/Addr").asText()).startsWith("127.");
        default -> assertThat(row.in(swarm)).as(row.subject()).isEqualTo(row.value());
      }
    }
    String key = node.unlockKey().orElseThrow();
    close();
    SwarmNode again = node("m1");
    again.unlock(key);
    assertThat(again.address()).startsWith("127.0.0.2:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "0.0.0.0:2377"})
  void clientsDefaultListenAddressDoesNotOverrideTheNodesOwn(String listen) {
    SwarmNode node = node("m1");
    var begun = serve(node).post("/swarm/init", "{\"ListenAddr\":\"" + listen + "\"}");
    assertThat(begun.status()).as(begun.message()).isEqualTo(200);
    assertThat(node.address()).startsWith("127.0.0.1:");
  }

  @ParameterizedTest
  @CsvSource({
    "ListenAddr, nope0:2377",
    "AdvertiseAddr, nope0",
    "AdvertiseAddr, 0.0.0.0",
    "DataPathAddr, nope0",
    "DataPathAddr, 0.0.0.0"
  })
  void aNodeIsFoundAtAnAddressOrAnInterfaceAndNotAtAName(String field, String value) {
    SwarmNode node = node("m1");
    var answer = serve(node).post("/swarm/init", "{\"%s\":\"%s\"}".formatted(field, value));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.message()).contains(field, value);
    assertThat(node.isMember()).isFalse();
  }

  @Test
  void nodeOutsideASwarmListsNoContainersOrImages() {
    Requests requests = serve(node("m1"));
    assertThat(requests.get("/containers/json?all=1").json()).isEmpty();
    assertThat(requests.get("/images/json").json()).isEmpty();
    for (String missing : List.of("/containers/x/json", "/images/x/json", "/networks/x")) {
      assertThat(requests.get(missing).status()).as(missing).isEqualTo(404);
    }
    assertThat(requests.get("/events?since=1&until=1").status()).isEqualTo(200);
  }

  @Test
  void aForcedChangeOfTheRootIsNotRepeatedWithTheSameNumber() {
    Requests requests = serve(node("m1"));
    requests.post("/swarm/init", "{}");
    Set<String> tokens = new HashSet<>();
    for (int time = 0; time < 3; time++) {
      long version = requests.get("/swarm").json().at("/Version/Index").asLong();
      var answer =
          requests.post("/swarm/update?version=" + version, "{\"CAConfig\":{\"ForceRotate\":5}}");
      assertThat(answer.status()).as(answer.message()).isEqualTo(200);
      JsonNode swarm = requests.get("/swarm").json();
      assertThat(swarm.at("/Spec/CAConfig/ForceRotate").asInt()).isEqualTo(5);
      tokens.add(swarm.at("/JoinTokens/Worker").asText());
    }
    assertThat(tokens).hasSize(1);
  }

  @Test
  void eventsAreAvailableInASwarmInitializedAfterTheApiStarted() {
    SwarmNode node = node("m1");
    Requests requests = serve(node);
    String id = requests.post("/swarm/init", "{}").json().asText();
    assertThat(requests.get("/nodes/" + id).json().at("/Status/State").asText()).isEqualTo("ready");
    requests.post("/configs/create", "{\"Name\":\"c1\",\"Data\":\"YQ==\"}");
    String told = "";
    while (!told.contains("c1")) { // Poll, because events lag behind the store.
      var now = node.time().now();
      String time = now.getEpochSecond() + "." + String.format(Locale.ROOT, "%09d", now.getNano());
      told = new String(requests.get("/events?since=1&until=" + time).raw().body(), UTF_8);
    }
    assertThat(told).contains("\"Action\":\"create\"");
  }

  @Test
  void sizesOfSubnetsThatCanNotBeAreRefusedByName() {
    SwarmNode node = node("m1");
    Requests requests = serve(node);
    for (String size : List.of("31", "-1", "9999999999")) {
      var answer = requests.post("/swarm/init", "{\"SubnetSize\":" + size + "}");
      assertThat(answer.status()).as(size).isEqualTo(400);
      assertThat(answer.message()).contains("SubnetSize").contains(size);
    }
    assertThat(node.isMember()).isFalse();
  }

  @Test
  void anUpdateThatCanNotBeMadeInWholeChangesNothing() {
    SwarmNode node = node("m1");
    node.init();
    Requests requests = serve(node);
    JsonNode before = requests.get("/swarm").json();
    String update =
        "/swarm/update?version=%s&rotateWorkerToken=true&rotateManagerToken=true"
            .formatted(before.at("/Version/Index").asText());
    String labels = "{\"Name\":\"default\",\"Labels\":{\"a\":\"b\"}%s}";

    var notLocked = requests.post(update + "&rotateManagerUnlockKey=true", labels.formatted(""));
    assertThat(notLocked.status()).isEqualTo(400);
    assertThat(notLocked.message()).contains("not locked");
    var noRoot =
        requests.post(
            update,
            labels.formatted(
                ",\"CAConfig\":{\"SigningCACert\":\"no PEM\",\"SigningCAKey\":\"x\"}"));
    assertThat(noRoot.status()).as(noRoot.message()).isEqualTo(400);

    assertThat(requests.get("/swarm").json()).isEqualTo(before);
    assertThat(requests.post(update, labels.formatted("")).status()).isEqualTo(200);
    assertThat(requests.get("/swarm").json().at("/JoinTokens/Worker"))
        .isNotEqualTo(before.at("/JoinTokens/Worker"));
  }

  @Test
  void aWorkerListsTheNetworksThatItsTasksAreOn() {
    SwarmNode manager = node("m1");
    manager.init();
    SwarmNode worker = node("w1");
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    Requests requests = serve(worker);
    manager.swarm().networks().create(NetworkSpec.overlay("used"));
    manager.swarm().networks().create(NetworkSpec.overlay("idle"));
    manager
        .swarm()
        .services()
        .create(
            ServiceSpec.of("web", "app").withConstraint("node.role==worker").withNetwork("used"));
    assertThat(manager.swarm().services().await("web", Duration.ofSeconds(60)).isConverged())
        .isTrue();

    JsonNode networks = requests.get("/networks").json();

    assertThat(networks.findValuesAsText("Name")).contains("used").doesNotContain("idle");
    String id = networks.get(0).get("Id").asText();
    assertThat(requests.get("/networks/" + id).json().get("Id").asText()).isEqualTo(id);
    assertThat(requests.get("/networks/idle").status()).isEqualTo(503);
  }

  @Test
  void everyFieldOfJoinIsTakenOrRefusedByName() {
    SwarmNode manager = node("m1");
    manager.init();
    SwarmNode node = node("w1");
    Requests requests = serve(node);
    var mistyped =
        requests.post(
            "/swarm/join",
            "{\"Availability\":\"drian\",\"RemoteAddrs\":[\"x\"],\"JoinToken\":\"SWMTKN-1-a-b\"}");
    assertThat(mistyped.status()).isEqualTo(400);
    assertThat(mistyped.message()).contains("Availability", "drian");
    assertThat(requests.post("/swarm/join", "{\"RemoteAddrs\":[],\"JoinToken\":\"x\"}").message())
        .contains("RemoteAddrs");
    var joined =
        requests.post(
            "/swarm/join",
            """
            {"ListenAddr":"127.0.0.1:0","AdvertiseAddr":"lo","DataPathAddr":"lo","Availability":"active",
            "RemoteAddrs":["%s"],"JoinToken":"%s","Whatever":1}
            """
                .formatted(manager.address(), manager.joinToken(NodeRole.WORKER)));
    assertThat(joined.status()).as(joined.message()).isEqualTo(200);
    assertThat(node.isMember()).isTrue();
  }
}
