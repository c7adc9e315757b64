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
 * Serves {@code docker login} for requests that are not forwarded to the node's container engine.
 *
 * <p>The Docker CLI stores credentials only after a successful response, and needs them for {@code
 * --with-registry-auth}. Credentials that cannot be verified are therefore accepted, and the status
 * message says that they were not checked.
 */
record LoginRoute(Access access) {
  private static final Pattern REFUSED =
      Pattern.compile("(?i)unauthorized|denied|forbidden|incorrect username");

  CompletionStage<Response> answer(Call call) {
    TenantRegistries registries = access.registries();
    if (registries == null) {
      return CompletableFuture.completedFuture(unchecked("this endpoint asks no registry"));
    }
    // Copies only the known fields, under their lower-case names. The engine ignores the case of
    // field names, so it could otherwise read a different registry address than the one that is
    // checked below.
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
