package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A tenant's tags and logins are checked with its own login, through a stand-in for the engine. */
@Timeout(120)
class TenantRegistriesTest {
  private static final String IMAGE = "registry.test/app:1";
  private static final String LOGIN =
      Base64.getUrlEncoder().encodeToString("{\"username\":\"ann\"}".getBytes(UTF_8));

  private final List<String> asked = new CopyOnWriteArrayList<>();
  private HttpServer engine;
  private TenantFixture fixture;
  private String ann;

  /** The error with which the engine fails every request to the registry, if any. */
  private volatile String outage = "";

  @BeforeEach
  void start() throws IOException {
    engine = HttpServer.create(TenantFixture.ANY_PORT, 0);
    engine.createContext("/", this::answerAsEngine);
    engine.start();
    fixture =
        new TenantFixture(builder ->
            builder.registriesThrough(
                EngineAddress.of("tcp://127.0.0.1:" + engine.getAddress().getPort())));
    ann = fixture.token("ann", "acme", ScopeRole.DEPLOY);
  }

  @AfterEach
  void stop() {
    fixture.close();
    engine.stop(0);
  }

  private void answerAsEngine(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    int status = 200;
    String json = "{\"ApiVersion\": \"1.46\"}";
    if (!outage.isEmpty() && (path.contains("/distribution/") || path.endsWith("/auth"))) {
      status = 500;
      json = "{\"message\": \"" + outage + "\"}";
    } else if (path.contains("/distribution/")) {
      String login = exchange.getRequestHeaders().getFirst("X-Registry-Auth");
      asked.add(login);
      status = LOGIN.equals(login) ? 200 : 401;
      json = "{\"Descriptor\": {\"digest\": \"sha256:abc\"}}";
    } else if (path.endsWith("/auth")) {
      asked.add(body);
      status = body.contains("right") ? 200 : body.contains("wrong") ? 401 : 500;
      json = "{\"Status\": \"Login Succeeded\"}";
    }
    exchange.getResponseHeaders().add("Api-Version", "1.46");
    exchange.sendResponseHeaders(status, json.length());
    exchange.getResponseBody().write(json.getBytes(UTF_8));
    exchange.close();
  }

  @Test
  void aTagResolvesWithTheLoginOfTheRequest() {
    Requests.Answer answer =
        fixture.requests.send(
            "GET",
            "/distribution/" + IMAGE + "/json",
            "",
            "Authorization",
            "Bearer " + ann,
            "X-Registry-Auth",
            LOGIN);

    assertThat(answer.json().at("/Descriptor/digest").asText()).isEqualTo("sha256:abc");
  }

  @Test
  void requestWithoutALoginUsesOnlyLoginsOfTheTenantsOwnServices() {
    ServiceSpec spec =
        ServiceSpec.of("web", IMAGE)
            .withReplicas(0)
            .withRegistryLogin(new Payload(Base64.getUrlDecoder().decode(LOGIN)));
    fixture.bolt.services().create(spec);
    fixture.swarm.services().create(spec);

    assertThat(resolve()).isEqualTo(403);
    assertThat(asked).containsExactly("e30=");

    fixture.acme.services().create(spec);
    assertThat(resolve()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "right, 200, Login Succeeded",
    "wrong, 401, refused",
    "registry is down, 200, not checked"
  })
  void aLoginSucceedsOnlyIfTheRegistryAcceptsIt(String password, int status, String text) {
    Requests.Answer answer = logIn(ann, password);

    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.json().toString()).contains(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"switched off", "other registry", "default scope"})
  void noRegistryIsAskedAgainstThePolicy(String reason) {
    switch (reason) {
      case "switched off" ->
          fixture.swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withChecksImages(false));
      case "other registry" ->
          fixture.swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withImages("other.test/*"));
      default -> ann = fixture.token("ann", "", ScopeRole.DEPLOY);
    }

    assertThat(resolve()).isEqualTo(403);
    assertThat(logIn(ann, "right").json().toString()).contains("not checked");
    assertThat(asked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "toomanyrequests: too many failed attempts, 500",
    "login attempt failed with status: 400 Bad Request, 500",
    "x509: certificate signed by unknown authority, 500",
    "unauthorized: the account is locked, 401",
    "login attempt failed with status: 503 Service Unavailable, 200",
    "dial tcp: connection refused, 200"
  })
  void aLoginQuotesTheRegistryAndIsSavedUncheckedOnlyInAnOutage(String error, int status) {
    outage = error;

    Requests.Answer answer = logIn(ann, "right");

    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.json().toString()).contains("registry.test", error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dial tcp: connection refused", "toomanyrequests", "unauthorized"})
  void aDeploymentWhoseLookupFailedKeepsTheDigestAndThePlatforms(String error) {
    ServiceSpec pinned = createPinned(fixture.acme);
    outage = error;
    assertThat(resolve()).isNotEqualTo(200);

    JsonNode answer = updateTo(IMAGE);

    assertThat(fixture.acme.services().get("web").spec().task()).isEqualTo(pinned.task());
    assertThat(answer.path("Warnings").toString()).contains("keeps the image", IMAGE, error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no lookup", "lookup of another tenant", "used lookup", "other tag"})
  void aBareTagReplacesTheDigestUnlessItsOwnLookupHasJustFailed(String how) {
    createPinned(fixture.acme);
    outage = "dial tcp: connection refused";
    String image = how.equals("other tag") ? "registry.test/app:2" : IMAGE;
    String lookup = "/distribution/" + image + "/json";
    switch (how) {
      case "lookup of another tenant" ->
          fixture.get(fixture.token("bob", "bolt", ScopeRole.DEPLOY), lookup);
      case "used lookup" -> {
        fixture.get(ann, lookup);
        updateTo(image);
      }
      case "other tag" -> fixture.get(ann, lookup);
      default -> {}
    }

    updateTo(image);

    assertThat(fixture.acme.services().get("web").spec().task().container().image())
        .isEqualTo(image);
  }

  private static ServiceSpec createPinned(Swarm scope) {
    ServiceSpec spec = ServiceSpec.of("web", IMAGE + "@sha256:" + "a".repeat(64)).withReplicas(0);
    List<Platform> platforms = List.of(new Platform("linux", "amd64"));
    return scope
        .services()
        .create(
            spec.withTask(
                spec.task().withPlacement(spec.task().placement().withPlatforms(platforms))))
        .spec();
  }

  /** Sends the stored spec back as a client does that has not resolved the image. */
  private JsonNode updateTo(String image) {
    JsonNode service = fixture.get(ann, "/services/web").json();
    ((ObjectNode) service.at("/Spec/TaskTemplate/ContainerSpec")).put("Image", image);
    ((ObjectNode) service.at("/Spec/TaskTemplate/Placement")).remove("Platforms");
    String path = "/services/web/update?version=" + service.at("/Version/Index");
    Requests.Answer answer = fixture.send(ann, "POST", path, service.get("Spec").toString());
    assertThat(answer.status()).as("%s", answer.json()).isEqualTo(200);
    return answer.json();
  }

  private int resolve() {
    return fixture.get(ann, "/distribution/" + IMAGE + "/json").status();
  }

  private Requests.Answer logIn(String token, String password) {
    return fixture.send(
        token,
        "POST",
        "/auth",
        "{\"serveraddress\": \"registry.test\", \"username\": \"ann\", \"password\": \""
            + password
            + "\"}");
  }
}
