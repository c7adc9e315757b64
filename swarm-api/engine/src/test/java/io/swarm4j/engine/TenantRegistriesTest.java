package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Payload;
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

  @BeforeEach
  void start() throws IOException {
    engine = HttpServer.create(TenantFixture.ANY_PORT, 0);
    engine.createContext("/", this::answerAsEngine);
    engine.start();
    fixture =
        new TenantFixture(
            builder ->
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
    if (path.contains("/distribution/")) {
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
  void withoutALoginOnlyThoseOfTheTenantsOwnServicesAreTried() {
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
