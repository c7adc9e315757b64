package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.ImageResolver;
import io.swarm4j.ImageResolver.ResolvedImage;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.callers.TenantRegistries;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.admission.ServiceLogins;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /distribution/{name}/json}, which clients call to resolve an image tag to a digest
 * before they send a service spec.
 *
 * <p>A client that sends no registry credentials gets the result that the nodes would get when they
 * pull the image. The lookup then uses the credentials of a service with the same repository, or
 * the node's own credentials.
 */
record DistributionRoute(Access access, FailedLookups failures) {

  CompletionStage<Response> answer(Call call) {
    String name = call.variable("name");
    return lookUp(call, name)
        .whenComplete((answer, failure) -> {
          Throwable cause = failure == null ? null : Failures.cause(failure);
          if (cause instanceof SwarmException) {
            failures.failed(name, String.valueOf(cause.getMessage()));
          } else if (answer instanceof Response.Whole whole && whole.status() != 200) {
            failures.failed(name, LocalEngine.message(whole));
          } else if (cause == null) {
            failures.succeeded(name);
          }
        });
  }

  private CompletionStage<Response> lookUp(Call call, String name) {
    String login = call.request().header(RegistryHeader.NAME);
    LocalEngine engine = access.engine();
    if (engine == null) {
      ImageResolver resolver = resolver(name);
      return (RegistryHeader.isAbsent(call)
              ? ServiceLogins.resolve(resolver, name, storedLogins(name))
              : resolver.resolve(name, login))
          .thenApply(found -> json(found.orElseThrow(() -> notLookedUp(name))));
    }
    return engine
        .answer(call, login)
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(explainTimeout(name, failure)))
        .thenCompose(answer ->
            answer.status() == 200 || !RegistryHeader.isAbsent(call) || !isDenial(answer)
                ? CompletableFuture.completedFuture(answer)
                : withStoredLogins(engine, name, answer));
  }

  private ImageResolver resolver(String image) {
    TenantRegistries registries = access.registries();
    if (registries != null) {
      return registries.resolver(image);
    } else if (access.isTenant()) {
      throw new ApiException(
          403, "In the default scope, only an operator may ask a registry for a digest.");
    }
    return access.swarm().imageResolver();
  }

  /**
   * Returns whether a failed lookup may be due to missing credentials. Any status below 500 counts,
   * because some registries report private images as not found. A server error counts if its
   * message mentions authorization, because engines report some denials that way.
   */
  private static boolean isDenial(Response.Whole answer) {
    return answer.status() < 500
        || LocalEngine.message(answer).matches("(?is).*(unauthorized|denied|basic auth).*");
  }

  private CompletionStage<Response> withStoredLogins(
      LocalEngine engine, String name, Response refusal) {
    return ServiceLogins.resolve(engine.registry(), name, storedLogins(name))
        .exceptionally(_ -> Optional.empty())
        .thenApply(found -> found.map(DistributionRoute::json).orElse(refusal));
  }

  private List<String> storedLogins(String image) {
    return ServiceLogins.of(
        image,
        access.local().knownView().in(access.local().scope()).services().stream()
            .filter(service -> !service.isRemoved())
            .map(Service::spec)
            .toList());
  }

  private Throwable explainTimeout(String image, Throwable failure) {
    return LocalEngine.isTimeout(failure)
        ? new UnavailableException(
            "the registry of "
                + image
                + " did not respond to node "
                + access.seat().hostname()
                + " in time; check that the registry is running and reachable from the node, or"
                + " deploy with --no-resolve-image")
        : Failures.cause(failure);
  }

  private static ApiException notLookedUp(String name) {
    return new ApiException(
        404,
        "the image "
            + name
            + " is not looked up in a registry, because each node takes the image from its own"
            + " runtime");
  }

  private static Response json(ResolvedImage image) {
    ObjectNode node = Json.object();
    node.putObject("Descriptor")
        .put("mediaType", image.mediaType())
        .put("digest", image.digest())
        .put("size", image.size());
    ArrayNode platforms = node.putArray("Platforms");
    image
        .platforms()
        .forEach(each ->
            platforms.addObject().put("architecture", each.architecture()).put("os", each.os()));
    return Answers.json(node);
  }
}
