package io.swarm4j.engine.internal.callers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.budget.ClientBudget;
import io.swarm4j.engine.internal.http.Query;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that each kind of stream counts against the limit that all scopes share. The limit in this
 * test allows a single stream.
 */
@Timeout(120)
class StalledStreamsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Swarm swarm =
      Swarm.builder()
          .network(false)
          .image(
              "app",
              task -> {
                task.out().println("hello");
                task.awaitStop();
              },
              image ->
                  image
                      .command(
                          "speak",
                          (task, arguments, streams) -> {
                            streams.stdout().write('x');
                            return 0;
                          })
                      .command(
                          "ignore",
                          (task, arguments, streams) -> {
                            task.awaitStop();
                            return 0;
                          }))
          .start();
  private final Tenants tenants =
      new Tenants(
          swarm,
          new VirtualTime(1).newLoop("api"),
          new ClientBudget(512, 128, 64, 8 << 20, 1),
          null);
  private final List<StalledClient> clients = new ArrayList<>();

  @AfterEach
  void close() {
    clients.forEach(StalledClient::end);
    tenants.close();
    swarm.close();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, services/web, 20000",
    "GET, services/web, 300000",
    "GET, tasks, 100000",
    "GET, services/web/logs?stdout=1&follow=1, 0",
    "GET, tasks/TASK/logs?stdout=1&follow=1, 0",
    "GET, containers/web.1.TASK/logs?stdout=1&follow=1, 0",
    "GET, containers/web.1.TASK/stats, 0",
    "GET, events?since=1, 0",
    "POST, containers/web.1.TASK/attach?stream=1&stdout=1, 0",
    "EXEC, speak, 0",
    "EXEC, ignore, 0"
  })
  void aScopeWithOneStalledStreamGivesWayToAnother(String method, String target, int specBytes) {
    for (String name : List.of("acme", "bolt")) {
      Swarm scope = swarm.scopes().create(name, ScopeQuota.NONE);
      Tenants.Tenant tenant = tenants.of(swarm.view().scopeNamed(name).id());
      scope.services().create(ServiceSpec.of("web", "app").withEnv("A", "x".repeat(specBytes)));
      assertThat(scope.services().await("web", LIMIT, Duration.ZERO).isConverged()).isTrue();
      String task = scope.view().tasks().get(0).id().toString();
      StalledClient client =
          new StalledClient(
              method.equals("EXEC")
                  ? exec(tenant, task, target)
                  : answer(tenant, method, target.replace("TASK", task), ""));
      clients.add(client);
      if (client.input != null && !target.equals("speak")) {
        client.input.received(new byte[1 << 20]);
      }
    }

    assertThat(CompletableFuture.anyOf(clients.get(0).aborted, clients.get(1).aborted))
        .succeedsWithin(LIMIT);
  }

  private static Response exec(Tenants.Tenant tenant, String task, String command) {
    Response made =
        answer(
            tenant,
            "POST",
            "containers/web.1." + task + "/exec",
            "{\"Cmd\":[\"" + command + "\"]}");
    String id = Json.object(((Response.Whole) made).body()).get("Id").asText();
    return answer(tenant, "POST", "exec/" + id + "/start", "{}");
  }

  private static Response answer(Tenants.Tenant tenant, String method, String target, String body) {
    QueryStringDecoder uri = new QueryStringDecoder(target);
    Request request =
        new Request(
            method,
            List.of(uri.path().split("/")),
            false,
            new Query(uri.parameters()),
            Map.of("content-type", "application/json"),
            body.getBytes(UTF_8));
    return tenant.answer(request, Permission.ADMINISTER).toCompletableFuture().join();
  }
}
