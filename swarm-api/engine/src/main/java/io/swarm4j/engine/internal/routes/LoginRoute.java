package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.callers.TenantRegistries;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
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
 * message says that they were not checked. That includes an outage of the registry. Any other
 * failure, such as a rate limit or an unknown certificate authority, fails the login.
 */
record LoginRoute(Access access) {
  private static final Pattern REFUSED =
      Pattern.compile("(?i)unauthorized|denied|forbidden|incorrect username");

  /** Matches the errors of an engine whose registry is unreachable or reports a server error. */
  private static final Pattern OUTAGE =
      Pattern.compile(
          "(?i)dial tcp|timeout|deadline exceeded|connection re(fused|set)|\\bEOF\\b|status:? 5\\d\\d");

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
    return engine.login(Json.bytes(login)).handle((answer, _) -> verdict(registry, answer));
  }

  private static Response verdict(String address, Response.@Nullable Whole answer) {
    String registry = ("the registry " + address).strip();
    if (answer == null) {
      return unchecked(registry + " did not answer the manager");
    } else if (answer.status() == 200) {
      return answer;
    }
    String said = LocalEngine.message(answer);
    String quoted = said.isEmpty() ? "" : " (" + said + ")";
    if (answer.status() == 401 || REFUSED.matcher(said).find()) {
      throw new ApiException(
          401, "unauthorized: " + registry + " refused this user name or password" + quoted);
    } else if (said.isEmpty() || OUTAGE.matcher(said).find()) {
      return unchecked(registry + " is not available to the manager" + quoted);
    }
    throw new ApiException(answer.status(), "the login at " + registry + " failed: " + said);
  }

  private static Response unchecked(String why) {
    return Answers.json(
        Json.object().put("Status", "Login saved, but not checked, because " + why + "."));
  }
}
