package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.engine.Requests.Answer;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.event.AuditEvent;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that a token grants its scope and role for as long as the application accepts the token.
 */
@Timeout(120)
@Tag("slow")
class CallersTest {
  private final TenantFixture fixture = new TenantFixture(builder -> builder);
  private final String ann = fixture.token("ann", "acme", ScopeRole.ADMINISTER);
  private final String bob = fixture.token("bob", "bolt", ScopeRole.ADMINISTER);
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    fixture.close();
  }

  /**
   * Sends a request, checks the status, and returns the stream at the start of the response body.
   */
  private InputStream open(String token, String request, String json, int status)
      throws IOException {
    URI address = URI.create(fixture.api.hosts().get(0));
    Socket socket = new Socket(address.getHost(), address.getPort());
    sockets.add(socket);
    socket.setSoTimeout(60_000);
    String text =
        request
            + " HTTP/1.1\r\nAuthorization: Bearer "
            + token
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + json.length()
            + "\r\n\r\n"
            + json;
    socket.getOutputStream().write(text.getBytes(UTF_8));
    assertThat(readUpTo(socket.getInputStream(), "\r\n\r\n")).startsWith("HTTP/1.1 " + status);
    return socket.getInputStream();
  }

  private static String readUpTo(InputStream in, String end) throws IOException {
    StringBuilder read = new StringBuilder();
    while (!read.toString().endsWith(end)) {
      int next = in.read();
      assertThat(next).as("ended after %s", read).isNotNegative();
      read.append((char) next);
    }
    return read.toString();
  }

  private static void assertEnds(InputStream stream) throws IOException {
    stream.readAllBytes(); // This fails with a socket timeout if the stream stays open.
    assertThat(stream.read()).isEqualTo(-1);
  }

  /**
   * Opens four streams in the scope acme: events, service logs, a container wait and an exec
   * session.
   */
  private List<InputStream> streamsOfAnn() throws IOException {
    TenantFixture.run(fixture.acme, ServiceSpec.of("web", "app"));
    String container = "/containers/" + TaskContainers.id(fixture.acme.view().tasks().get(0));
    Answer exec =
        fixture.send(ann, "POST", container + "/exec", "{\"Cmd\":[\"cat\"],\"AttachStdin\":true}");
    return List.of(
        open(ann, "GET /events", "", 200),
        open(ann, "GET /services/web/logs?stdout=1&follow=1", "", 200),
        open(ann, "POST " + container + "/wait", "", 200),
        open(ann, "POST /exec/" + exec.json().get("Id").asText() + "/start", "{}", 200));
  }

  @Test
  void aRequestWithoutAValidTokenIsRefused() {
    assertThat(fixture.requests.get("/services").message()).contains("needs a token");
    assertThat(fixture.requests.get("/dashboard/").status()).isEqualTo(401);
    assertThat(fixture.get("guessed", "/services").message()).isEqualTo("the token is not valid");
    assertThat(
            fixture.requests.send("GET", "/services", "", "Authorization", "Basic YTpi").status())
        .isEqualTo(401);
    assertThat(fixture.get(fixture.token("eve", "gone", ScopeRole.READ), "/services").message())
        .isEqualTo("the scope gone of caller eve does not exist");
  }

  @Test
  void errorForAnInsufficientRoleNamesTheRequiredRole() {
    Answer answer =
        fixture.send(
            fixture.token("ci", "acme", ScopeRole.READ), "DELETE", "/v1.47/services/web", "");

    assertThat(answer.message())
        .isEqualTo("DELETE /services/web needs the role deploy, but your role is read");
  }

  @Test
  void twoTenantsAndTheOperatorEachHaveTheirOwnWeb() throws IOException {
    String root = fixture.token("root", "", ScopeRole.ADMINISTER);
    List<String> created = new ArrayList<>();
    for (String token : List.of(ann, bob, root)) {
      Answer answer =
          fixture.send(token, "POST", "/services/create", ApiFixture.service("web", 1, "", ""));
      created.add(answer.json().path("ID").asText());
    }
    fixture.acme.networks().create(NetworkSpec.overlay("inner"));

    assertThat(List.of(ann, bob, root))
        .map(token -> fixture.get(token, "/services").json().findValuesAsText("ID"))
        .containsExactlyElementsOf(created.stream().map(List::of).toList());
    assertThat(fixture.get(root, "/networks").json().findValuesAsText("Name"))
        .doesNotContain("inner");
    assertThat(fixture.get(root, "/nodes").json().findValuesAsText("Hostname"))
        .containsOnly("m1", "w1");
    assertThat(readUpTo(open(root, "GET /dashboard/state", "", 200), "acme/web")).isNotEmpty();
    assertThat(fixture.get(root, "/dashboard/services/" + created.get(0)).status()).isEqualTo(200);
    assertThat(fixture.get(fixture.token("ci", "", ScopeRole.DEPLOY), "/swarm").status())
        .isEqualTo(403);
  }

  @Test
  void theHistoryTheAuditTrailAndLinksNameTheCaller() throws Exception {
    fixture.send(ann, "POST", "/services/create", ApiFixture.service("api", 0, "", ""));
    CompletableFuture<AuditEvent> audited = new CompletableFuture<>();
    try (AutoCloseable listening = fixture.swarm.audit().listen(audited::complete)) {
      streamsOfAnn();

      assertThat(audited.get().actor()).isEqualTo("ann");
    }
    assertThat(fixture.acme.history().ofService("api").get(0).actor()).isEqualTo("ann");
    assertThat(fixture.reviewed).contains("ann in acme: service", "ann in acme: exec");
  }

  @Test
  void aRevokedTokenEndsItsStreamsAndNoOthers() throws IOException {
    List<InputStream> streams = streamsOfAnn();
    InputStream others = open(bob, "GET /events", "", 200);

    fixture.tokens.remove(ann);

    for (InputStream stream : streams) {
      assertEnds(stream);
    }
    assertThat(fixture.get(ann, "/services").status()).isEqualTo(401);
    fixture.acme.secrets().create(SecretSpec.of("of-acme", "x"));
    fixture.bolt.secrets().create(SecretSpec.of("of-bolt", "x"));
    assertThat(readUpTo(others, "of-bolt")).doesNotContain("of-acme", "\"web\"");
  }

  @Test
  void reducingACallersRoleEndsItsCommandStream() throws IOException {
    InputStream command = streamsOfAnn().get(3);

    fixture.tokens.put(ann, new Caller("ann", "acme", ScopeRole.READ));

    assertEnds(command);
  }

  @Test
  void aRemovedScopeEndsItsStreamsAndItsIdNeverMeansAnother() throws IOException {
    String byId =
        fixture.token("ann", fixture.swarm.scopes().get("acme").id().toString(), ScopeRole.READ);
    fixture.acme.secrets().create(SecretSpec.of("the-first", "x"));
    List<InputStream> streams =
        List.of(open(byId, "GET /events", "", 200), open(ann, "GET /events", "", 200));

    fixture.swarm.scopes().remove("acme");
    assertThat(fixture.swarm.await(view -> view.scopeNamed("acme") == null, TenantFixture.LIMIT))
        .isTrue();
    fixture
        .swarm
        .scopes()
        .create("acme", ScopeQuota.NONE)
        .secrets()
        .create(SecretSpec.of("the-second", "x"));

    for (InputStream stream : streams) {
      assertThat(new String(stream.readAllBytes(), UTF_8)).doesNotContain("the-second");
    }
    assertThat(fixture.get(byId, "/secrets").status()).isEqualTo(401);
    assertThat(fixture.get(ann, "/secrets").json().findValuesAsText("Name"))
        .containsExactly("the-second");
    InputStream past = open(ann, "GET /events?since=1", "", 200);
    fixture.swarm.scopes().open("acme").secrets().create(SecretSpec.of("the-third", "x"));
    assertThat(readUpTo(past, "the-third")).doesNotContain("the-first");
  }

  @Test
  void noScopeCanTakeTheIdOfAnotherForItsName() {
    String id = fixture.swarm.scopes().get("acme").id().toString();

    assertThatThrownBy(() -> fixture.swarm.scopes().create(id, ScopeQuota.NONE))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("the id of a scope");
  }

  @Test
  void aCheckThatFailsOrHangsRefusesThatRequestAndNoOther() throws Exception {
    CountDownLatch hanging = new CountDownLatch(8);
    CompletableFuture<Optional<Caller>> verdict = new CompletableFuture<>();
    EngineApi.Builder builder =
        EngineApi.of(fixture.swarm, "m1")
            .openTcp(TenantFixture.ANY_PORT)
            .tokens(token -> {
              if (token.equals("fails")) {
                throw new IllegalStateException("password of the database");
              } else if (token.equals("hangs")) {
                hanging.countDown();
                return verdict.join();
              }
              return Optional.of(new Caller("ann", "acme", ScopeRole.READ));
            });
    try (EngineApi api = builder.start()) {
      URI address = URI.create(api.hosts().get(0));
      for (long left = hanging.getCount(); left > 0; left--) {
        Socket socket = new Socket(address.getHost(), address.getPort());
        sockets.add(socket);
        socket
            .getOutputStream()
            .write("GET /info HTTP/1.1\r\nAuthorization: Bearer hangs\r\n\r\n".getBytes(UTF_8));
      }
      hanging.await();
      Requests requests = new Requests(api.hosts().get(0));

      assertThat(requests.send("GET", "/info", "", "Authorization", "Bearer good").status())
          .isEqualTo(200);
      assertThat(requests.send("GET", "/info", "", "Authorization", "Bearer fails").message())
          .isEqualTo("the token could not be checked; try again");
      verdict.complete(Optional.empty());
    }
  }

  @Test
  void aScopeHasALimitOfOpenStreams() throws IOException {
    for (int i = 0; i < 256; i++) {
      open(ann, "GET /events", "", 200);
    }

    assertThat(fixture.get(ann, "/services").status()).isEqualTo(429);
    assertThat(fixture.get(bob, "/services").status()).isEqualTo(200);
  }

  @Test
  void aFilterThatBacktracksWithoutEndIsRefused() {
    fixture.acme.networks().create(NetworkSpec.overlay("a".repeat(60)));
    String filter = URLEncoder.encode("{\"name\":[\"(.*a){25}b\"]}", UTF_8);

    assertThat(fixture.get(ann, "/networks?filters=" + filter).message())
        .contains("takes too long");
  }

  @Test
  void engineApiRefusesASwarmConfinedToAScope() {
    assertThatThrownBy(() -> EngineApi.of(fixture.acme, "m1"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("the whole swarm");
  }
}
