package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.ResourceRequirements;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the changes of API version 1.52 and later, and checks that they do not affect earlier
 * versions.
 */
@Timeout(120)
class ApiVersionsTest {
  private static final String LIMIT = "'Limits':{'MemoryBytes':8388608},";
  private static final String SWAP = LIMIT + "'SwapBytes':1024,'MemorySwappiness':0";

  private static ApiFixture fixture;

  @BeforeAll
  static void start() {
    fixture = new ApiFixture();
    assertThat(create("/v1.52", "web", 1, SWAP).status()).isEqualTo(201);
    fixture.swarm.services().awaitConverged("web", Duration.ofSeconds(60));
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  private static Requests.Answer create(
      String version, String name, int replicas, String resources) {
    String spec =
        "{'Name':'"
            + name
            + "','Mode':{'Replicated':{'Replicas':"
            + replicas
            + "}},'TaskTemplate':{'ContainerSpec':{'Image':'app'},"
            + "'Placement':{'Constraints':['node.role==manager']},'Resources':{"
            + resources
            + "}}}";
    return fixture.post(version + "/services/create", spec.replace('\'', '"'));
  }

  /** Reads a service, changes its resources and writes it back, as the docker CLI does. */
  private static ResourceRequirements update(
      String version, String name, Consumer<ObjectNode> change) {
    JsonNode service = fixture.get(version + "/services/" + name).json();
    change.accept((ObjectNode) service.at("/Spec/TaskTemplate/Resources"));
    var answer =
        fixture.post(
            version + "/services/" + name + "/update?version=" + service.at("/Version/Index"),
            service.get("Spec").toString());
    assertThat(answer.status()).as(answer.message()).isEqualTo(200);
    return resources(name);
  }

  private static ResourceRequirements resources(String name) {
    return fixture.swarm.services().get(name).spec().task().resources();
  }

  private static String text(Requests.Answer answer) {
    return new String(answer.raw().body(), UTF_8);
  }

  @Test
  void swapSettingsAreShownWithServicesAndTasksFrom152() {
    String task = fixture.swarm.services().tasks("web").get(0).id().toString();
    for (String path : new String[] {"/services", "/services/web", "/tasks", "/tasks/" + task}) {
      assertThat(text(fixture.get("/v1.52" + path)))
          .contains("\"SwapBytes\":1024,\"MemorySwappiness\":0");
      assertThat(text(fixture.get(path))).contains("SwapBytes");
      assertThat(text(fixture.get("/v1.51" + path))).contains("8388608").doesNotContain("Swap");
    }
  }

  @Test
  void olderClientNeitherSetsNorLosesSwapSettings() {
    assertThat(create("/v1.51", "old", 0, SWAP).json().get("Warnings").toString())
        .contains("TaskTemplate.Resources.SwapBytes is not a known field");
    assertThat(resources("old").swapBytes()).isNull();
    create("/v1.52", "new", 0, SWAP);

    var limited = update("/v1.51", "new", it -> it.withObject("/Limits").put("Pids", 5));
    assertThat(limited.swapBytes()).isEqualTo(1024);
    assertThat(text(fixture.get("/v1.51/services/new")))
        .contains("PreviousSpec")
        .doesNotContain("Swap");

    var unlimited = update("/v1.51", "new", it -> it.remove("Limits"));
    assertThat(unlimited).isEqualTo(ResourceRequirements.NONE.withSwap(null, 0));
  }

  @Test
  void updateUnsetsSwapSettings() {
    create("/v1.52", "unset", 0, SWAP);

    var after = update("/v1.52", "unset", it -> it.put("MemorySwappiness", -1).remove("SwapBytes"));

    assertThat(after.swapBytes()).isNull();
    assertThat(after.memorySwappiness()).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'SwapBytes':1024 | memory limit",
        LIMIT + "'SwapBytes':-2 | -1 for no limit",
        LIMIT + "'SwapBytes':9223372036854775807 | -1 for no limit",
        "'MemorySwappiness':101 | 0 to 100",
        "'MemorySwappiness':'high' | MemorySwappiness"
      })
  void badSwapSettingsAreRefused(String resources, String message) {
    var answer = create("/v1.52", "bad", 0, resources);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.message()).contains(message);
    assertThat(fixture.get("/services/bad").status()).isEqualTo(404);
  }

  @Test
  void networkReportsItsAddressUsageFromApiVersion152() {
    fixture.post(
        "/networks/create",
        "{\"Name\":\"net\",\"IPAM\":{\"Config\":[{\"Subnet\":\"10.77.0.0/24\"}]}}");
    fixture.post(
        "/services/create",
        ApiFixture.service("member", 0, "", ",\"Networks\":[{\"Target\":\"net\"}]"));
    fixture.swarm.services().awaitConverged("member", Duration.ofSeconds(60));

    assertThat(fixture.get("/v1.52/networks/net").json().at("/Status/IPAM/Subnets").toString())
        .isEqualTo("{\"10.77.0.0/24\":{\"IPsInUse\":4,\"DynamicIPsAvailable\":252}}");
    assertThat(fixture.get("/v1.51/networks/net").json().has("Status")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "/v1.51/system/df?verbose=1, true, false, false",
    "/v1.52/system/df, true, true, false",
    "/v1.52/system/df?verbose=1, false, true, true",
    "/v1.53/system/df, false, true, false",
    "/v1.53/system/df?type=volume, false, false, false",
    "/system/df, true, true, false"
  })
  void diskUsageHasTheFormOfItsVersion(String path, boolean lists, boolean summary, boolean items) {
    JsonNode usage = fixture.get(path).json();

    assertThat(usage.path("Images").size()).isEqualTo(lists ? 1 : 0);
    assertThat(usage.at("/ImageUsage/ActiveCount").asInt()).isEqualTo(summary ? 1 : 0);
    assertThat(usage.at("/ImageUsage/Items").size()).isEqualTo(items ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1.51 | application/json-seq | application/json",
        "1.52 | */* | application/jsonl",
        "1.52 | application/json-seq | application/json-seq",
        "1.52 | application/x-ndjson, application/jsonl | application/x-ndjson",
        "1.53 | application/json-seq;q=0.5, application/jsonl | application/jsonl",
        "1.53 | application/json-seq;q=0 | application/jsonl"
      })
  void eventsComeInTheFormatThatTheClientAccepts(String version, String accept, String type) {
    Instant now = Instant.now();
    String until =
        now.getEpochSecond() + "." + Integer.toString(1_000_000_000 + now.getNano()).substring(1);

    var answer =
        fixture.send(
            "GET", "/v" + version + "/events?since=1&until=" + until, "", "Accept", accept);

    assertThat(answer.raw().headers().firstValue("Content-Type")).contains(type);
    assertThat(text(answer).lines())
        .isNotEmpty()
        .allMatch(line -> line.startsWith(type.endsWith("seq") ? "\u001e{" : "{"));
  }

  @Test
  void listOfContainersHasHealthFrom152AndAnnotationsFrom156() {
    assertThat(fixture.get("/v1.52/containers/json").json().at("/0/Health/Status").asText())
        .isEqualTo("none");
    assertThat(fixture.get("/v1.51/containers/json").json().get(0).has("Health")).isFalse();
    String filter =
        "/containers/json?filters=" + URLEncoder.encode("{\"annotation\":[\"a\"]}", UTF_8);
    assertThat(text(fixture.get("/v1.56" + filter))).isEqualTo("[]\n");
    assertThat(fixture.get("/v1.55" + filter).status()).isEqualTo(400);
  }

  @Test
  void pruningIsStreamedFrom156() {
    fixture.post("/networks/create", "{\"Name\":\"idle\",\"Labels\":{\"idle\":\"\"}}");
    String query =
        "/prune?stream=true&filters=" + URLEncoder.encode("{\"label\":[\"idle\"]}", UTF_8);

    assertThat(text(fixture.post("/v1.56/networks" + query, "")).lines())
        .containsExactly(
            "{\"id\":\"idle\",\"status\":\"deleted\"}",
            "{\"aux\":{\"NetworksDeleted\":[\"idle\"]}}");
    for (String kind : new String[] {"networks", "volumes", "containers", "images", "build"}) {
      assertThat(text(fixture.post("/v1.56/" + kind + query, ""))).startsWith("{\"aux\":");
      assertThat(text(fixture.post("/v1.55/" + kind + query, ""))).doesNotContain("aux");
    }
  }
}
