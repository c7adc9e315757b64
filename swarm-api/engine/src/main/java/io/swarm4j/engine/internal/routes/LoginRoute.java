package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.callers.TenantRegistries;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.json.Json;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code docker login} where the node's engine does not answer it directly. The client
 * stores a login only after a successful answer, and needs it for {@code --with-registry-auth}. A
 * login that cannot be checked is therefore accepted, with a status that says so.
 */
record LoginRoute(Access access) {
  private static final Pattern REFUSED =
      Pattern.compile("(?i)unauthorized|denied|forbidden|incorrect username");

  CompletionStage<Response> answer(Call call) {
    TenantRegistries registries = access.registries();
    if (registries == null) {
      return CompletableFuture.completedFuture(unchecked("this endpoint asks no registry"));
    }
    // Only known fields are passed on, because an engine matches their names in any case.
    ObjectNode given = Json.object(call.request().body());
    ObjectNode login = Json.object();
    for (String field :
        List.of("username", "password", "serveraddress", "identitytoken", "registrytoken")) {
      given.properties().stream()
          .filter(each -> each.getKey().equalsIgnoreCase(field))
          .forEach(each -> login.put(field, each.getValue().asText()));
    }
    String registry = login.path("serveraddress").asText();
    LocalEngine engine = registries.engineFor(registry);
    if (engine == null) {
      return CompletableFuture.completedFuture(
          unchecked("managers do not ask that registry for this scope"));
    }
    return engine.login(Json.bytes(login)).handle((answer, failure) -> verdict(answer));
  }

  private static Response verdict(Response.@Nullable Whole answer) {
    if (answer != null && answer.status() == 200) {
      return answer;
    } else if (answer != null
        && (answer.status() == 401 || REFUSED.matcher(new String(answer.body(), UTF_8)).find())) {
      throw new ApiException(401, "unauthorized: the registry refused this user name or password");
    }
    return unchecked("the registry did not answer the manager");
  }

  private static Response unchecked(String why) {
    return Answers.json(
        Json.object().put("Status", "Login saved, but not checked, because " + why + "."));
  }
}
