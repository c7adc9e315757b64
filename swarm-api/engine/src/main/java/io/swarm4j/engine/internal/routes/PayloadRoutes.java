package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.PayloadJson;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Serves {@code /secrets} and {@code /configs}. */
public final class PayloadRoutes {
  private final Access access;

  public PayloadRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/secrets", READ, this::listSecrets)
        .addAsync("POST", "/secrets/create", DEPLOY, this::createSecret)
        .get("/secrets/{id}", READ, this::inspectSecret)
        .addAsync("POST", "/secrets/{id}/update", DEPLOY, this::updateSecret)
        .addAsync("DELETE", "/secrets/{id}", DEPLOY, this::removeSecret)
        .get("/configs", READ, this::listConfigs)
        .addAsync("POST", "/configs/create", DEPLOY, this::createConfig)
        .get("/configs/{id}", READ, this::inspectConfig)
        .addAsync("POST", "/configs/{id}/update", DEPLOY, this::updateConfig)
        .addAsync("DELETE", "/configs/{id}", DEPLOY, this::removeConfig);
  }

  private Response listSecrets(Call call) {
    Filters filters = call.filters("id", "label", "name", "names");
    List<Secret> found =
        access.swarm().view().secrets().stream()
            .filter(secret -> matches(filters, secret.id().toString(), secret.spec().name()))
            .filter(secret -> filters.labels("label", secret.spec().labels()))
            .toList();
    return Answers.list(found, PayloadJson::write);
  }

  private Response listConfigs(Call call) {
    Filters filters = call.filters("id", "label", "name", "names");
    List<Config> found =
        access.swarm().view().configs().stream()
            .filter(config -> matches(filters, config.id().toString(), config.spec().name()))
            .filter(config -> filters.labels("label", config.spec().labels()))
            .toList();
    return Answers.list(found, PayloadJson::write);
  }

  /**
   * Returns whether a secret or config passes the id and name filters. As in Docker, {@code name}
   * matches prefixes and {@code names} matches whole names.
   */
  private static boolean matches(Filters filters, String id, String name) {
    Set<String> names = filters.get("names");
    Predicate<String> whole = name::equals;
    return filters.prefix("id", id)
        && filters.prefix("name", name)
        && (names.isEmpty() || names.stream().anyMatch(whole));
  }

  private CompletionStage<Response> createSecret(Call call) {
    Swarm swarm = access.swarm();
    Fields body = call.body();
    SecretSpec spec = PayloadJson.secret(body, null);
    body.end();
    return swarm.secrets().createAsync(spec).thenApply(secret -> created(secret.id().toString()));
  }

  private CompletionStage<Response> createConfig(Call call) {
    Swarm swarm = access.swarm();
    Fields body = call.body();
    ConfigSpec spec = PayloadJson.config(body, null);
    body.end();
    return swarm.configs().createAsync(spec).thenApply(config -> created(config.id().toString()));
  }

  private static Response created(String id) {
    return Answers.json(201, Json.object().put("ID", id));
  }

  private Response inspectSecret(Call call) {
    return Answers.json(PayloadJson.write(access.swarm().secrets().get(call.variable("id"))));
  }

  private Response inspectConfig(Call call) {
    return Answers.json(PayloadJson.write(access.swarm().configs().get(call.variable("id"))));
  }

  private CompletionStage<Response> updateSecret(Call call) {
    Swarm swarm = access.swarm();
    long version = call.objectVersion("secret");
    Secret present = withData(swarm, swarm.secrets().get(call.variable("id")));
    Fields body = call.body().orText("Name", present.spec()::name);
    SecretSpec wanted = PayloadJson.secret(body, present.spec().data());
    body.end();
    requireOnlyLabels(present.spec().withLabels(wanted.labels()).equals(wanted));
    StackOwnership.requireSameOwner(present, wanted.labels());
    return swarm
        .secrets()
        .updateLabelsAsync(present.id().toString(), version, wanted.labels())
        .thenApply(_ -> Answers.done());
  }

  /**
   * Returns the stored secret including its data, which the lookup API omits. An update needs the
   * data to verify that the client has not changed it.
   */
  private static Secret withData(Swarm swarm, Secret shown) {
    Secret stored = swarm.view().secret(shown.id());
    return stored == null ? shown : stored;
  }

  private CompletionStage<Response> updateConfig(Call call) {
    Swarm swarm = access.swarm();
    long version = call.objectVersion("config");
    Config present = swarm.configs().get(call.variable("id"));
    Fields body = call.body().orText("Name", present.spec()::name);
    ConfigSpec wanted = PayloadJson.config(body, present.spec().data());
    body.end();
    requireOnlyLabels(present.spec().withLabels(wanted.labels()).equals(wanted));
    StackOwnership.requireSameOwner(present, wanted.labels());
    return swarm
        .configs()
        .updateLabelsAsync(present.id().toString(), version, wanted.labels())
        .thenApply(_ -> Answers.done());
  }

  private static void requireOnlyLabels(boolean onlyLabels) {
    if (!onlyLabels) {
      throw new ApiException(
          400,
          "rpc error: code = InvalidArgument desc = only updates to Labels are allowed; to change"
              + " the content, create it under a new name such as NAME_v2 (the key name in a stack file), or add a version with rotate in the Java API");
    }
  }

  private CompletionStage<Response> removeSecret(Call call) {
    return access
        .swarm()
        .secrets()
        .removeAsync(ShortIds.expand(call.variable("id"), access.swarm().secrets()::get))
        .thenApply(_ -> Answers.noContent());
  }

  private CompletionStage<Response> removeConfig(Call call) {
    return access
        .swarm()
        .configs()
        .removeAsync(ShortIds.expand(call.variable("id"), access.swarm().configs()::get))
        .thenApply(_ -> Answers.noContent());
  }
}
