package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.Requests.Answer;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls every route as one tenant, passing the names, ids and id prefixes of objects in another
 * tenant's scope and in the default scope. The responses must be the same as for objects that do
 * not exist, and the foreign objects must not change.
 */
@Timeout(300)
@Tag("slow")
class TenantWalkTest {
  /**
   * The permission that each route requires, with the query and body that this test sends to it.
   */
  private static final String DECISIONS =
      """
      READ       GET /_ping
      READ       HEAD /_ping
      READ       GET /version
      READ       GET /info
      READ       GET /plugins
      READ       POST /auth {}
      READ       GET /events?since=1&until=NOW
      READ       GET /system/df
      READ       GET /services?status=1
      DEPLOY     POST /services/create {}
      READ       GET /services/{id}
      DEPLOY     POST /services/{id}/update?version=1&rollback=previous {}
      DEPLOY     DELETE /services/{id}
      READ       GET /services/{id}/logs?stdout=1
      READ       GET /tasks
      READ       GET /tasks/{id}
      READ       GET /tasks/{id}/logs?stdout=1
      READ       GET /networks
      DEPLOY     POST /networks/create {}
      DEPLOY     POST /networks/prune
      READ       GET /networks/{id}?verbose=1
      DEPLOY     DELETE /networks/{id}
      DEPLOY     POST /networks/{id}/disconnect {"Container":"REF"}
      OPERATOR   POST /networks/{id}/connect
      READ       GET /secrets
      DEPLOY     POST /secrets/create {}
      READ       GET /secrets/{id}
      DEPLOY     POST /secrets/{id}/update?version=1 {"Labels":{"taken":"yes"}}
      DEPLOY     DELETE /secrets/{id}
      READ       GET /configs
      DEPLOY     POST /configs/create {}
      READ       GET /configs/{id}
      DEPLOY     POST /configs/{id}/update?version=1 {"Labels":{"taken":"yes"}}
      DEPLOY     DELETE /configs/{id}
      READ       GET /volumes
      READ       GET /volumes/{id}
      ADMINISTER DELETE /volumes/{id}
      ADMINISTER POST /volumes/prune?filters=%7B%22all%22:%5B%22true%22%5D%7D
      READ       GET /containers/json?all=1
      READ       GET /containers/{id}/json
      READ       GET /containers/{id}/logs?stdout=1
      READ       GET /containers/{id}/top
      READ       GET /containers/{id}/stats?stream=0&one-shot=1
      READ       POST /containers/{id}/wait
      DEPLOY     POST /containers/{id}/stop
      DEPLOY     POST /containers/{id}/restart
      DEPLOY     POST /containers/{id}/kill
      DEPLOY     DELETE /containers/{id}
      DEPLOY     POST /containers/prune
      OPERATOR   POST /containers/create
      OPERATOR   POST /containers/{id}/rename
      ADMINISTER POST /containers/{id}/exec {"Cmd":["cat"]}
      ADMINISTER POST /containers/{id}/attach?stream=1&stdout=1
      ADMINISTER POST /containers/{id}/resize?w=80&h=24
      ADMINISTER HEAD /containers/{id}/archive?path=/
      ADMINISTER GET /containers/{id}/archive?path=/
      ADMINISTER PUT /containers/{id}/archive?path=/
      ADMINISTER POST /exec/{id}/start {"Detach":true}
      ADMINISTER POST /exec/{id}/resize?w=80&h=24
      ADMINISTER GET /exec/{id}/json
      READ       GET /images/json
      READ       GET /images/{name...}/json
      DEPLOY     POST /images/prune
      DEPLOY     POST /build/prune
      DEPLOY     GET /distribution/{name...}/json
      READ       GET /nodes
      OPERATOR   GET /nodes/{id}
      OPERATOR   POST /nodes/{id}/update
      OPERATOR   DELETE /nodes/{id}
      OPERATOR   GET /swarm
      OPERATOR   POST /swarm/init
      OPERATOR   POST /swarm/join
      OPERATOR   POST /swarm/leave
      OPERATOR   POST /swarm/update
      OPERATOR   GET /swarm/unlockkey
      OPERATOR   POST /swarm/unlock
      READ       GET /swarm4j/releases
      READ       GET /swarm4j/releases/traefik
      READ       GET /swarm4j/quotas
      READ       GET /swarm4j/explain
      READ       GET /swarm4j/explain/{name}
      DEPLOY     POST /swarm4j/services/{name}/promote
      DEPLOY     POST /swarm4j/services/{name}/abort
      OPERATOR   GET /swarm4j/doctor
      OPERATOR   POST /swarm4j/doctor
      OPERATOR   POST /swarm4j/backup
      OPERATOR   POST /swarm4j/finish-upgrade
      OPERATOR   POST /swarm4j/volumes/accept
      OPERATOR   POST /swarm4j/volumes/release
      OPERATOR   GET /swarm4j/volumes/restore
      OPERATOR   POST /swarm4j/volumes/restore
      OPERATOR   POST /swarm4j/volumes/{name}/move?node=w1
      ADMINISTER GET /swarm4j/volumes/{name}/archive?pause=1
      ADMINISTER PUT /swarm4j/volumes/{name}/archive
      OPERATOR   GET /swarm4j/scopes
      OPERATOR   POST /swarm4j/scopes/policy?name=acme
      OPERATOR   POST /swarm4j/scopes/create?name=more
      OPERATOR   POST /swarm4j/scopes/update?name=acme&quota=tasks%3D1
      OPERATOR   POST /swarm4j/scopes/remove?name=bolt
      OPERATOR   GET /swarm4j/certificates?scope=bolt
      OPERATOR   POST /swarm4j/certificates/issue?scope=bolt&name=x&role=read&days=1
      OPERATOR   POST /swarm4j/certificates/revoke?scope=bolt&name=x
      """;

  /**
   * A word that occurs in the names and values of all foreign objects, so that leaks can be
   * detected.
   */
  private static final String MARK = "foreign";

  private static final String NOTHING = "nothing-at-all";

  private static final List<String> askedOfEngine = new CopyOnWriteArrayList<>();
  private static final List<String> references = new ArrayList<>();
  private static final List<String> ids = new ArrayList<>();
  private static HttpServer engine;
  private static TenantFixture fixture;
  private static List<Object> before;

  private record Route(Permission permission, String method, String target, String body) {
    String key() {
      return method + " " + target.replaceFirst("\\?.*", "");
    }

    boolean takesReference() {
      return target.contains("{");
    }

    Answer call(String token, String reference) {
      String now = fixture.swarm.time().now().toString();
      return fixture.send(
          token,
          method,
          target.replaceFirst("\\{.*?}", reference).replace("NOW", now),
          body.replace("REF", reference));
    }
  }

  private static List<Route> routes() {
    return DECISIONS
        .lines()
        .map(line -> (line + " ").split(" +", 4))
        .map(words -> new Route(Permission.valueOf(words[0]), words[1], words[2], words[3].strip()))
        .toList();
  }

  @BeforeAll
  static void start() throws IOException {
    engine = HttpServer.create(TenantFixture.ANY_PORT, 0);
    engine.createContext(
        "/",
        exchange -> {
          askedOfEngine.add(exchange.getRequestURI().getPath());
          exchange.getResponseHeaders().add("Api-Version", "1.46");
          exchange.sendResponseHeaders(
              exchange.getRequestURI().getPath().equals("/_ping") ? 200 : 404, -1);
          exchange.close();
        });
    engine.start();
    fixture = new TenantFixture(builder -> builder.engine(engineAddress()));
    String listener = fixture.token("ann", "acme", ScopeRole.READ);
    // The scope's events are recorded from this request on.
    assertThat(fixture.get(listener, "/_ping").status()).isEqualTo(200);
    TenantFixture.run(fixture.acme, ServiceSpec.of("web", "app").withEnv("OWNER", "acme"));
    populate("bolt");
    populate("");
    before = othersState();
  }

  private static EngineAddress engineAddress() {
    InetSocketAddress address = engine.getAddress();
    return EngineAddress.of("tcp://" + address.getHostString() + ":" + address.getPort());
  }

  private static void populate(String scope) {
    Swarm other = fixture.swarm.scopes().open(scope);
    String name = MARK + scope;
    ids.add(other.networks().create(NetworkSpec.overlay(name)).id().toString());
    ids.add(other.networks().create(NetworkSpec.overlay(name + "-unused")).id().toString());
    ids.add(other.secrets().create(SecretSpec.of(name, MARK)).id().toString());
    ids.add(other.configs().create(ConfigSpec.of(name, MARK)).id().toString());
    ServiceSpec spec =
        ServiceSpec.of(name, "app:" + MARK)
            .withEnv("OWNER", MARK)
            .withNetwork(name)
            .withConstraint("node.hostname==m1");
    TenantFixture.run(
        other,
        spec.withTask(
            spec.task()
                .withContainer(
                    spec.task().container().withMounts(List.of(Mount.volume(name, "/data"))))));
    Task task = other.view().tasks().get(0);
    String container = TaskContainers.id(task);
    String owner = fixture.token("owner", scope, ScopeRole.ADMINISTER);
    Answer exec =
        fixture.send(owner, "POST", "/containers/" + container + "/exec", "{\"Cmd\":[\"cat\"]}");
    assertThat(exec.status()).as(exec.message()).isEqualTo(201);
    ids.addAll(
        List.of(
            task.serviceId().toString(),
            task.id().toString(),
            container,
            exec.json().get("Id").asText(),
            other.volumes().get(name).id().toString()));
    references.addAll(
        List.of(name, name + ".1", name + ".1." + task.id(), name + "@m1", "app:" + MARK));
  }

  /** Returns the names, ids and id prefixes of the foreign objects. */
  private static List<String> references() {
    return Stream.of(references.stream(), ids.stream(), ids.stream().map(id -> id.substring(0, 12)))
        .flatMap(some -> some)
        .toList();
  }

  private static List<Object> othersState() {
    List<Object> objects = new ArrayList<>();
    for (String scope : List.of("bolt", "")) {
      View view = fixture.swarm.scopes().open(scope).view();
      Stream.of(
              view.services(),
              view.tasks(),
              view.networks(),
              view.secrets(),
              view.configs(),
              view.volumes())
          .forEach(objects::addAll);
    }
    View whole = fixture.swarm.view();
    objects.addAll(whole.scopes());
    objects.add(whole.cluster());
    whole.nodes().forEach(node -> objects.add(node.spec()));
    return objects;
  }

  @AfterEach
  void nothingOfTheOthersWasChangedOrEntered() {
    assertThat(othersState()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(fixture.swarm.audit().events()).noneMatch(event -> event.actor().equals("ann"));
    assertThat(askedOfEngine)
        // The API sends these requests on its own behalf.
        .allMatch(path ->
            path.matches(
                "/_ping|/version|/auth|/v[0-9.]+/distribution/.*")); // by the API itself, or
    // for a registry
  }

  @AfterAll
  static void stop() {
    fixture.close();
    engine.stop(0);
  }

  @Test
  void everyRouteHasItsDecisionHere() {
    Map<String, Permission> registered = new TreeMap<>();
    NodeSeat seat = NodeSeat.embedded(fixture.swarm, "m1");
    try (LocalEngine local = new LocalEngine("walk", seat.time(), engineAddress());
        Endpoint withEngine = new Endpoint(seat, false, local, false);
        Endpoint without = new Endpoint(seat, false, null, false)) {
      registered.putAll(withEngine.permissions());
      registered.putAll(without.permissions());
    }
    Map<String, Permission> decided = new TreeMap<>();
    routes().forEach(route -> decided.put(route.key(), route.permission()));

    assertThat(registered.entrySet())
        .as("a new route needs a line in DECISIONS")
        .containsExactlyInAnyOrderElementsOf(decided.entrySet());
  }

  @ParameterizedTest
  @EnumSource(ScopeRole.class)
  void objectsOfOtherScopesAreIndistinguishableFromMissingOnes(ScopeRole role) {
    String token = fixture.token("ann", "acme", role);
    for (Route route : routes()) {
      Answer usual = route.call(token, NOTHING);
      assertShowsNothing(usual, NOTHING, route);
      if (route.permission().compareTo(Permission.valueOf(role.name())) > 0) {
        assertThat(usual.status()).as("%s: %s", route, usual.message()).isEqualTo(403);
        assertThat(route.call(token, MARK + "bolt").status()).as("%s", route).isEqualTo(403);
      } else if (!route.takesReference()) {
        assertThat(usual.status()).as("%s: %s", route, usual.message()).isIn(200, 400);
      } else {
        assertThat(usual.status()).as("%s: %s", route, usual.message()).isIn(403, 404);
        for (String reference : references()) {
          Answer answer = route.call(token, reference);
          assertThat(answer.status() + text(answer))
              .as("%s with %s", route, reference)
              .isEqualTo(usual.status() + text(usual).replace(NOTHING, reference));
        }
      }
    }
  }

  /** If the references were invalid even for their owner, the other tests would prove nothing. */
  @Test
  void theirOwnerFindsThemByTheSameReferences() {
    String owner = fixture.token("owner", "bolt", ScopeRole.ADMINISTER);
    for (Route route : routes()) {
      if (route.method().equals("GET")
          && route.takesReference()
          && !route.target().startsWith("/distribution") // which names an image of a registry
          && route.permission() != Permission.OPERATOR) {
        assertThat(references().stream().anyMatch(each -> route.call(owner, each).status() != 404))
            .as("%s", route)
            .isTrue();
      }
    }
  }

  @Test
  void filtersFindNothingOfOthers() {
    String token = fixture.token("ann", "acme", ScopeRole.READ);
    String filters =
        "services:id services:name tasks:id tasks:name tasks:service tasks:node networks:id"
            + " networks:name secrets:id secrets:names configs:id configs:name volumes:name"
            + " containers/json:id containers/json:name containers/json:before"
            + " containers/json:network containers/json:volume containers/json:node";
    for (String filter : filters.split(" ")) {
      String[] parts = filter.split(":");
      Answer usual = fixture.get(token, filtered(parts[0], parts[1], NOTHING));
      for (String reference : references()) {
        Answer answer = fixture.get(token, filtered(parts[0], parts[1], reference));
        assertThat(text(answer)).as(filter).isEqualTo(text(usual).replace(NOTHING, reference));
      }
    }
    assertShowsNothing(
        fixture.get(token, filtered("containers/json", "scope", "swarm")), NOTHING, "scope");
  }

  private static String filtered(String list, String key, String value) {
    return "/"
        + list
        + "?filters="
        + URLEncoder.encode("{\"" + key + "\":[\"" + value + "\"]}", UTF_8);
  }

  @Test
  void specCannotReferToObjectsOfOtherScopes() {
    String token = fixture.token("ann", "acme", ScopeRole.DEPLOY);
    String file = "\"File\":{\"Name\":\"x\",\"UID\":\"0\",\"GID\":\"0\",\"Mode\":292}";
    List<String> templates =
        List.of(
            "\"ContainerSpec\":{\"Image\":\"app\"},\"Networks\":[{\"Target\":\"REF\"}]",
            "\"ContainerSpec\":{\"Image\":\"app\",\"Secrets\":[{\"SecretID\":\"REF\",\"SecretName\":\"REF\","
                + file
                + "}]}",
            "\"ContainerSpec\":{\"Image\":\"app\",\"Configs\":[{\"ConfigID\":\"REF\",\"ConfigName\":\"REF\","
                + file
                + "}]}");
    for (String template : templates) {
      for (String reference : references()) {
        String spec =
            "{\"Name\":\"thief\",\"TaskTemplate\":{" + template.replace("REF", reference) + "}}";
        Answer answer = fixture.send(token, "POST", "/services/create", spec);
        assertThat(answer.status()).as("%s: %s", spec, answer.message()).isIn(400, 404);
        assertShowsNothing(answer, reference, spec);
      }
    }
  }

  @Test
  void thePageTheMetricsAndTheEngineAreClosed() {
    String token = fixture.token("ann", "acme", ScopeRole.ADMINISTER);
    String closed =
        "GET:/ GET:/dashboard/ GET:/dashboard/state GET:/v1.47/dashboard/ GET:/metrics GET:/healthz"
            + " GET:/readyz POST:/build POST:/session POST:/commit POST:/images/create?fromImage=x"
            + " GET:/images/get POST:/volumes/create POST:/plugins/pull POST:/containers/web/start"
            + " GET:/containers/web/export GET:/debug/pprof/"
            + " GET://containers//x/../json/ GET:/v1.47/%63ontainers/x/changes";
    for (String request : closed.split(" ")) {
      String[] parts = request.split(":", 2);
      assertThat(fixture.send(token, parts[0], parts[1], "").status()).as(request).isIn(403, 404);
    }
  }

  @Test
  void tenantSeesOnlyTheIdAndStateOfNodesThatRunItsTasks() {
    Answer nodes = fixture.get(fixture.token("ann", "acme", ScopeRole.ADMINISTER), "/nodes");

    assertThat(nodes.json().toString())
        .isEqualTo(
            "[{\"ID\":\""
                + fixture.acme.view().tasks().get(0).nodeId()
                + "\",\"Status\":{\"State\":\"ready\"}}]");
  }

  private static void assertShowsNothing(Answer answer, String echoed, Object what) {
    assertThat(text(answer).replace(echoed, ""))
        .as("%s", what)
        .doesNotContain(MARK)
        .doesNotContain(ids.stream().map(id -> id.substring(0, 12)).toList());
  }

  private static String text(Answer answer) {
    return new String(answer.raw().body(), UTF_8);
  }
}
