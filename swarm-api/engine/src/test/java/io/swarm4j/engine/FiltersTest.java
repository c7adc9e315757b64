package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.Feature;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the filters of list endpoints, and the lookup of containers. */
class FiltersTest {
  /** With more tasks than hexadecimal digits, two container ids must start with the same digit. */
  private static final int TASKS = 17;

  private static ApiFixture fixture;

  @BeforeAll
  static void start() {
    fixture = new ApiFixture();
    String mount = ",\"Mounts\":[{\"Type\":\"volume\",\"Source\":\"data\",\"Target\":\"/data\"}]";
    String network = ",\"Networks\":[{\"Target\":\"used\"}]";
    for (String name : List.of("used", "free", "kept")) {

      assertThat(
              fixture
                  .post(
                      "/networks/create",
                      "{\"Name\":\"%s\",\"Driver\":\"overlay\",\"Labels\":{\"l\":\"%s\"}}"
                          .formatted(name, name))
                  .status())
          .isEqualTo(201);
    }
    create(ApiFixture.service("many", TASKS, "", network), "many");
    create(ApiFixture.service("late", 1, mount, ""), "late");
  }

  private static void create(String service, String name) {
    var created = fixture.post("/services/create", service);
    assertThat(created.status()).as(created.message()).isEqualTo(201);
    assertThat(fixture.swarm.services().await(name, Duration.ofSeconds(60)).isConverged()).isTrue();
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  private static List<String> list(String path, String filters, Function<JsonNode, JsonNode> what) {
    char separator = path.indexOf('?') < 0 ? '?' : '&';
    var answer =
        fixture.get(
            path + separator + "filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8));
    assertThat(answer.status()).as(answer.message()).isEqualTo(200);
    List<String> found = new ArrayList<>();
    answer.json().forEach(item -> found.add(what.apply(item).asText()));
    return found;
  }

  private static List<String> containers(String query, String more) {
    return list(
        "/containers/json" + query,
        "{\"scope\":[\"swarm\"]" + more + "}",
        container -> container.get("Id"));
  }

  private static String late() {
    return containers("", ",\"name\":[\"late\"]").get(0);
  }

  @Test
  @Feature("R03")
  void limitReturnsTheNewestContainers() {
    assertThat(containers("", "")).hasSize(TASKS + 1);
    assertThat(containers("?limit=1", "")).containsExactly(late());
    assertThat(containers("?limit=4", "")).hasSize(4);
  }

  @Test
  @Feature("R03")
  void containersAreFilteredByAgeAndByVolume() {
    String late = late();
    assertThat(containers("", ",\"before\":[\"" + late + "\"]")).hasSize(TASKS);
    assertThat(containers("", ",\"since\":[\"" + late + "\"]")).isEmpty();
    for (String place : List.of("data", "/data")) {
      assertThat(containers("", ",\"volume\":[\"" + place + "\"]")).containsExactly(late);
    }
    assertThat(containers("", ",\"volume\":[\"other\"]")).isEmpty();
  }

  @Test
  @Feature("R01")
  void aContainerIsFoundByTheBeginningOfItsId() {
    List<String> all = containers("", "");
    for (String id : all) {
      assertThat(
              fixture
                  .get("/containers/" + id.substring(0, 12) + "/json")
                  .json()
                  .path("Id")
                  .asText())
          .isEqualTo(id);
    }
    List<String> here = list("/containers/json", "{}", container -> container.get("Id"));
    for (char digit : "0123456789abcdefx".toCharArray()) {
      long near = here.stream().filter(id -> id.charAt(0) == digit).count();
      long candidates = near > 0 ? near : all.stream().filter(id -> id.charAt(0) == digit).count();
      var answer = fixture.get("/containers/" + digit + "/json");
      assertThat(answer.status())
          .as(digit + ": " + answer.message())
          .isEqualTo(candidates == 1 ? 200 : candidates == 0 ? 404 : 400);
    }
  }

  @Test
  @Feature("R01")
  void imagesByName() {
    for (String name : List.of("app", "app:latest")) {
      assertThat(list("/images/json", "{\"reference\":[\"" + name + "\"]}", i -> i.get("Id")))
          .hasSize(1);
    }
    assertThat(list("/images/json", "{\"reference\":[\"other\"]}", i -> i.get("Id"))).isEmpty();
    assertThat(fixture.get("/images/app:latest/json").json().get("Created").textValue())
        .as("a time, where the list has a number")
        .endsWith("Z");
  }

  @Test
  @Feature("R01")
  void danglingFilterAndPruneFiltersSelectUnusedNetworks() {
    assertThat(list("/networks", "{\"dangling\":[\"true\"]}", n -> n.get("Name")))
        .contains("free", "kept")
        .doesNotContain("used");
    assertThat(list("/networks", "{\"dangling\":[\"false\"]}", n -> n.get("Name")))
        .contains("used")
        .doesNotContain("free", "kept");
    assertThat(prune("{\"until\":[\"1h\"]}")).isEmpty();
    assertThat(prune("{\"label!\":[\"l=kept\"]}")).containsExactly("free");
    assertThat(list("/networks", "{\"name\":[\"kept\"]}", n -> n.get("Name"))).hasSize(1);
  }

  private static List<String> prune(String filters) {
    var answer =
        fixture.post(
            "/networks/prune?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8), "");
    List<String> names = new ArrayList<>();
    answer.json().path("NetworksDeleted").forEach(name -> names.add(name.asText()));
    return names;
  }

  private static final String PORTS =
      ",\"EndpointSpec\":{\"Ports\":[{\"TargetPort\":3000,\"PublishedPort\":28081,\"PublishMode\":\"host\"}]}";

  @Test
  @Feature("R03")
  void containersByTheirPorts() {
    String service =
        ApiFixture.service("open", 1, "", "")
            .replace(",\n\"EndpointSpec\":{\"Mode\":\"vip\"}", PORTS);
    assertThat(fixture.post("/services/create", service).status()).isEqualTo(201);
    // The task never listens, so it runs but the service does not converge.
    assertThat(
            fixture.swarm.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(task ->
                            view.nameOf(task).startsWith("open.")
                                && task.state() == TaskState.RUNNING),
                Duration.ofSeconds(60)))
        .isTrue();
    String open = containers("", ",\"name\":[\"^open\\\\.1\\\\.\"]").get(0);
    for (String found :
        List.of("publish\":[\"28081", "publish\":[\"28000-28100/tcp", "expose\":[\"3000")) {
      assertThat(containers("", ",\"" + found + "\"]")).as(found).containsExactly(open);
    }
    for (String other : List.of("publish\":[\"3000", "publish\":[\"28081/udp", "expose\":[\"80")) {
      assertThat(containers("", ",\"" + other + "\"]")).as(other).isEmpty();
    }
    assertThat(fixture.send("DELETE", "/services/open", "").status()).isEqualTo(200);
  }

  @Test
  @Feature("R01")
  void networksByRegularExpressions() {
    Function<JsonNode, JsonNode> name = network -> network.get("Name");
    assertThat(list("/networks", "{\"name\":[\"^(use|kep)[dt]$\"]}", name)).contains("used");
    assertThat(list("/networks", "{\"name\":[\"^se\"]}", name)).isEmpty();
    assertThat(list("/networks", "{\"name\":[\"*\"]}", name)).isEmpty();
    assertThat(list("/networks", "{\"type\":[\"custom\"]}", name)).contains("used", "ingress");
    assertThat(list("/networks", "{\"type\":[\"builtin\"]}", name)).isEmpty();
    assertThat(list("/nodes", "{\"name\":[null]}", node -> node.get("ID"))).isNotEmpty();
    assertThat(fixture.get("/networks/used?scope=swarm").status()).isEqualTo(200);
    assertThat(fixture.get("/networks/used?scope=local").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @Feature("R01")
  @CsvSource({
    "/tasks, desired-state, runing, 500",
    "/nodes, membership, acepted, 500",
    "/containers/json, status, runing, 400",
    "/containers/json, health, well, 400",
    "/containers/json, publish, http, 400",
    "/containers/json, expose, 90-80, 400",
    "/networks, type, costum, 400"
  })
  void valuesThatAFilterCanNotHaveAreRefused(String path, String key, String value, int status) {
    String filters = "{\"" + key + "\":[\"" + value + "\"]}";
    var answer =
        fixture.get(path + "?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8));
    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.message()).contains("nvalid").contains(key).contains(value);
  }

  @Test
  @Feature("R01")
  void filtersWithoutEffectAreRefusedByName() {
    for (String path : List.of("/images/json", "/services", "/networks")) {
      var answer =
          fixture.get(
              path
                  + "?filters="
                  + URLEncoder.encode("{\"expose\":[\"80\"]}", StandardCharsets.UTF_8));
      assertThat(answer.status()).as(path).isEqualTo(400);
      assertThat(answer.message()).contains("expose");
    }
  }
}
