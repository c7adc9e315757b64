package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Feature;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that error responses have the status and message that were recorded from Docker. */
class ReferenceErrorsTest {
  private static final String INVALID = "rpc error: code = InvalidArgument desc = ";

  private static ApiFixture fixture;

  @BeforeAll
  static void start() {
    fixture = new ApiFixture();
    fixture.post("/v1.50/services/create", ApiFixture.service("taken", 0, "", ""));
    fixture.post("/v1.50/secrets/create", "{\"Name\":\"sec\",\"Data\":\"czNjcjN0Cg==\"}");
    String id = fixture.get("/secrets/sec").json().get("ID").asText();
    String grant =
        ",\"Secrets\":[{\"File\":{\"Name\":\"sec\",\"UID\":\"0\",\"GID\":\"0\",\"Mode\":292},"
            + "\"SecretID\":\""
            + id
            + "\",\"SecretName\":\"sec\"}]";
    assertThat(
            fixture.post("/v1.50/services/create", ApiFixture.service("ss", 0, grant, "")).status())
        .isEqualTo(201);
    fixture.post("/networks/create", "{\"Name\":\"ov1\",\"Driver\":\"overlay\"}");
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  private static void refused(Requests.Answer answer, int status, String message) {
    assertThat(answer.message()).isEqualTo(message);
    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.raw().headers().firstValue("Content-Type")).contains("application/json");
  }

  private static Requests.Answer create(String name, String container, String more) {
    return fixture.post("/v1.50/services/create", ApiFixture.service(name, 1, container, more));
  }

  @Test
  @Feature("E01")
  void namesOfServices() {
    refused(
        create("taken", "", ""),
        409,
        "rpc error: code = AlreadyExists desc = name conflicts with an existing object: service"
            + " taken already exists");
    refused(create("_bad", "", ""), 400, INVALID + "name must be valid as a DNS name component");
    // A service without a name gets a generated name.
    assertThat(create("", "", "").status()).isEqualTo(201);
    refused(create("a".repeat(64), "", ""), 400, INVALID + "name must be 63 characters or fewer");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"Limits\":{\"MemoryBytes\":1048576}}|invalid memory value 1048576: Must be at least"
            + " 4MiB",
        "{\"Limits\":{\"NanoCPUs\":100000}}|invalid cpu value 0.0001: Must be at least 0.001",
        "{\"Reservations\":{\"NanoCPUs\":100}}|invalid cpu value 0.0000001: Must be at least 0.001",
      })
  void resources(String resources, String message) {
    String body =
        "{\"Name\":\"big\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"},\"Resources\":"
            + resources
            + "}}";
    refused(fixture.post("/services/create", body), 400, INVALID + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node.role=manager|constraint expected one operator from ==, !=",
        "bad key==x|key 'bad key' is invalid",
      })
  @Feature("E17")
  void constraints(String constraint, String message) {
    String body =
        "{\"Name\":\"c\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"},\"Placement\":"
            + "{\"Constraints\":[\""
            + constraint
            + "\"]}}}";
    refused(
        fixture.post("/services/create", body), 500, "rpc error: code = Unknown desc = " + message);
  }

  @Test
  @Feature({"H11", "H12"})
  void ports() {
    String twice =
        ",\"EndpointSpec\":{\"Ports\":[{\"TargetPort\":80,\"PublishedPort\":80},"
            + "{\"TargetPort\":81,\"PublishedPort\":80}]}";
    refused(
        fixture.post("/services/create", minimal("p3", twice)),
        400,
        INVALID + "EndpointSpec: duplicate published ports provided");
    String dnsrr =
        ",\"EndpointSpec\":{\"Mode\":\"dnsrr\",\"Ports\":[{\"TargetPort\":80,"
            + "\"PublishedPort\":80}]}";
    refused(
        fixture.post("/services/create", minimal("p4", dnsrr)),
        400,
        INVALID + "EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
  }

  private static String minimal(String name, String more) {
    return "{\"Name\":\""
        + name
        + "\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"}}"
        + more
        + "}";
  }

  @Test
  void containers() {
    refused(
        create("img", "", "").status() == 201
            ? fixture.post(
                "/services/create",
                "{\"Name\":\"im\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"UPPER/!!\"}}}")
            : null,
        400,
        INVALID + "ContainerSpec: \"UPPER/!!\" is not a valid repository/tag");
    refused(
        create(
            "m1",
            ",\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"/x\",\"Target\":\"/y\"},"
                + "{\"Type\":\"volume\",\"Target\":\"/y\"}]",
            ""),
        400,
        INVALID + "ContainerSpec: duplicate mount point: /y");
    refused(
        create(
            "h1", ",\"Healthcheck\":{\"Test\":[\"CMD-SHELL\",\"true\"],\"Interval\":500000}", ""),
        400,
        INVALID + "ContainerSpec: Interval in HealthConfig cannot be less than 1ms");
  }

  @ParameterizedTest
  @CsvSource({"secret", "config"})
  void aTemplateThatIsLeftOpenIsNamedAsTheCause(String kind) {
    String body =
        "{\"Name\":\"open\",\"Data\":\"YT17eyAuVGFzaw==\",\"Templating\":{\"Name\":\"golang\"}}";

    assertThat(fixture.post("/" + kind + "s/create", body).message())
        .contains("the template of the " + kind, "}} to close the placeholder");
  }

  @ParameterizedTest
  @CsvSource({
    "near, db cache, commas between rules",
    "apart, db_, db_",
    "topology, node.labels.a skew=1 node.labels.b skew=1, commas between rules",
    "prefer, node.labels.a==b weight=101, 1 to 100"
  })
  void aMalformedRuleIsNamedWithItsLabel(String rule, String text, String cause) {
    String labels = ",\"Labels\":{\"swarm4j.placement." + rule + "\":\"" + text + "\"}";

    assertThat(create("ruled", "", labels).message()).contains("swarm4j.placement." + rule, cause);
  }

  @Test
  @Feature({"O03", "O12"})
  void secretsAndConfigs() {
    refused(
        fixture.post("/secrets/create", "{\"Name\":\"sec\",\"Data\":\"czNjcjN0Cg==\"}"),
        409,
        "rpc error: code = AlreadyExists desc = secret sec already exists");
    refused(
        fixture.post("/secrets/create", "{\"Name\":\"empty\"}"),
        400,
        INVALID + "secret data must be larger than 0 and less than 512000 bytes");
    refused(
        fixture.post("/configs/create", "{\"Name\":\"empty\"}"),
        400,
        INVALID + "config data must be larger than 0 and less than 1024000 bytes");
    refused(
        fixture.post("/secrets/create", "{\"Name\":\"bad name\",\"Data\":\"czNjcjN0Cg==\"}"),
        400,
        INVALID
            + "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end"
            + " character must be [a-zA-Z0-9]");
    refused(
        fixture.send("DELETE", "/secrets/sec", ""),
        400,
        INVALID + "secret 'sec' is in use by the following service: ss");
    String id = fixture.get("/secrets/sec").json().get("ID").asText();
    long version = fixture.get("/secrets/sec").json().at("/Version/Index").asLong();
    refused(
        fixture.post(
            "/secrets/" + id + "/update?version=" + version,
            "{\"Name\":\"sec\",\"Data\":\"b3RoZXI=\"}"),
        400,
        INVALID
            + "only updates to Labels are allowed; to change the content, create it under a new name"
            + " such as NAME_v2 (the key name in a stack file), or add a version with rotate in the Java API");
    refused(
        fixture.post(
            "/secrets/" + id + "/update?version=" + version,
            "{\"Name\":\"sec\",\"Labels\":{\"com.docker.stack.namespace\":\"blog\"}}"),
        409,
        "rpc error: code = AlreadyExists desc = secret sec already exists and belongs to no stack"
            + " (give it another name, or declare it 'external: true' to share it)");
  }

  @Test
  @Feature("E20")
  void changesThatAServiceCannotHave() {
    String update =
        "/services/taken/update?version="
            + fixture.get("/services/taken").json().at("/Version/Index").asText();
    refused(
        fixture.post(update, ApiFixture.service("other", 0, "", "")),
        400,
        INVALID + "renaming services is not supported");
    refused(
        fixture.post(update, minimal("taken", ",\"Mode\":{\"Global\":{}}")),
        400,
        INVALID + "service mode change is not allowed");
  }

  @Test
  void serviceThatRefersToAMissingNetworkOrSecretGets400() {
    refused(
        create("n", "", ",\"Networks\":[{\"Target\":\"nowhere\"}]"),
        400,
        INVALID + "network nowhere not found");
    refused(
        create("s", ",\"Secrets\":[{\"SecretName\":\"key\",\"File\":{\"Name\":\"key\"}}]", ""),
        400,
        INVALID + "secret not found: key");
  }

  @Test
  void aRequestThatIsNoJsonIsRefusedWithThePlace() {
    refused(
        fixture.post("/services/create", "{\"Name\":"),
        400,
        "invalid request: body: '8 bytes' is invalid (expected: JSON; line 1, column 9: Unexpected"
            + " end-of-input within/between Object entries)");
    assertThat(fixture.get("/nodes?filters=web").message())
        .startsWith("invalid request: filters: '3 bytes' is invalid (expected: JSON; line 1, ");
    assertThat(fixture.post("/services/create", "{\"Name\":\"x\"}").message())
        .contains("TaskTemplate is missing");
  }

  @Test
  void unknownObjectsAndPathsGet404() {
    for (String kind : new String[] {"service", "task", "node", "secret", "config", "network"}) {
      refused(fixture.get("/v1.41/" + kind + "s/nosuch"), 404, kind + " nosuch not found");
    }
    refused(fixture.send("DELETE", "/services/nosuch", ""), 404, "service nosuch not found");
    refused(fixture.get("/nosuch"), 404, "page not found");
  }

  @Test
  @Feature("B01")
  void engineOnlyRequestsGet501WithAnAlternative() {
    refused(
        fixture.post("/containers/create?name=x", "{\"Image\":\"app\"}"),
        501,
        "this node has no Docker Engine; run the container as a service with docker service create");
    refused(
        fixture.post("/images/create?fromImage=app", ""),
        501,
        "this node has no Docker Engine; nodes obtain the images of services automatically, so use docker service create");
    assertThat(fixture.get("/plugins/nosuch/json").status()).isEqualTo(404);
    for (String path : new String[] {"/volumes/create", "/build", "/networks/ov1/connect"}) {
      assertThat(fixture.post(path, "{}").message()).contains("no Docker Engine; ", "service");
    }
  }

  @Test
  void nodes() {
    refused(
        fixture.get("/nodes?filters=%7B%22role%22%3A%7B%22bogus%22%3Atrue%7D%7D"),
        500,
        "Invalid role filter: 'bogus'");
    refused(
        fixture.get("/nodes?filters=%7B%22colour%22%3A%7B%22red%22%3Atrue%7D%7D"),
        400,
        "invalid filter 'colour'");
  }

  @Test
  void networks() {
    refused(
        fixture.post("/networks/create", "{\"Name\":\"ov1\",\"Driver\":\"overlay\"}"),
        409,
        "network with name ov1 already exists");
    refused(
        fixture.post("/networks/create", "{\"Name\":\"host\",\"Driver\":\"overlay\"}"),
        409,
        "network with name host already exists");
    refused(
        fixture.post(
            "/networks/create",
            "{\"Name\":\"ing2\",\"Driver\":\"overlay\",\"Ingress\":true,\"Attachable\":true}"),
        400,
        INVALID + "ingress network cannot be attachable");
    refused(
        fixture.post(
            "/networks/create", "{\"Name\":\"ing2\",\"Driver\":\"overlay\",\"Ingress\":true}"),
        409,
        "rpc error: code = AlreadyExists desc = ingress network ("
            + fixture.get("/networks/ingress").json().get("Id").asText()
            + ") is already present");
  }

  @Test
  @Feature("J21")
  void rollbackWithoutPreviousSpec() {
    var service = fixture.get("/services/taken").json();
    refused(
        fixture.post(
            "/services/"
                + service.get("ID").asText()
                + "/update?rollback=previous&version="
                + service.at("/Version/Index").asLong(),
            ApiFixture.service("taken", 0, "", "")),
        400,
        "rpc error: code = FailedPrecondition desc = service "
            + service.get("ID").asText()
            + " does not have a previous spec");
  }

  @Test
  @Feature("E20")
  void updatesOfAnOldVersion() {
    var answer =
        fixture.post("/services/taken/update?version=1", ApiFixture.service("taken", 3, "", ""));
    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.message())
        .startsWith("rpc error: code = Unknown desc = update out of sequence");
    assertThat(fixture.get("/services/taken").json().at("/Spec/Mode/Replicated/Replicas").asInt(-1))
        .isZero();
  }

  @Test
  @Feature("B10")
  void initAndJoinOfAMember() {
    String already =
        "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
            + " join another one.";
    refused(fixture.post("/swarm/init", "{}"), 503, already);
    refused(fixture.post("/swarm/join", "{\"JoinToken\":\"bad\"}"), 503, already);
  }

  @Test
  void anEmbeddedSwarmRefusesNewSecretsBeforeItChangesAnything() {
    var before = fixture.get("/swarm").json();
    String update = "/swarm/update?version=" + before.at("/Version/Index").asText();
    for (String wish : new String[] {"rotateWorkerToken", "rotateManagerUnlockKey"}) {
      var answer = fixture.post(update + "&" + wish + "=true", "{\"Labels\":{\"a\":\"b\"}}");
      assertThat(answer.status()).isEqualTo(501);
    }
    assertThat(fixture.get("/swarm").json()).isEqualTo(before);
  }

  @Test
  void anElectionThatWouldComeBeforeAHeartbeatIsRefusedWithBothTimes() {
    var before = fixture.get("/swarm").json();
    String update = "/swarm/update?version=" + before.at("/Version/Index").asText();

    var answer =
        fixture.post(
            update, "{\"Name\":\"default\",\"Raft\":{\"ElectionTick\":3,\"HeartbeatTick\":5}}");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.json().at("/message").asText())
        .contains("ElectionTick: '3'", "more than the HeartbeatTick of 5");
    assertThat(fixture.get("/swarm").json()).isEqualTo(before);
    var left = "{\"Name\":\"default\",\"Raft\":{\"ElectionTick\":0,\"HeartbeatTick\":0}}";
    assertThat(fixture.post(update, left).status()).as("as the docker CLI does").isEqualTo(200);
  }
}
