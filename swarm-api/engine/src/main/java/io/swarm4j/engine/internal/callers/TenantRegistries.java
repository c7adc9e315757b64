package io.swarm4j.engine.internal.callers;

import io.swarm4j.ImageResolver;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.admission.AllowedImages;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ScopePolicies;
import org.jspecify.annotations.Nullable;

/**
 * Asks registries on behalf of one tenant. This is the only use that a tenant has of a manager's
 * engine. The node's own logins are never used, and only the registries of images that the scope's
 * policy allows are contacted.
 */
public final class TenantRegistries {
  /** An empty JSON object. Without any login, the resolver would use that of the node. */
  private static final String ANONYMOUS = "e30=";

  private final Swarm operator;
  private final String scope;
  private final @Nullable LocalEngine engine;

  TenantRegistries(Swarm operator, String scope, @Nullable LocalEngine engine) {
    this.operator = operator;
    this.scope = scope;
    this.engine = engine;
  }

  /**
   * Returns the resolver for an image.
   *
   * @throws ApiException 403 if the scope's policy does not allow the question
   */
  public ImageResolver resolver(String image) {
    View whole = Access.host(operator).known();
    if (!ScopePolicies.checksImages(whole, scope)) {
      throw new ApiException(
          403,
          "Managers ask no registry for this scope. Name the image by its digest, or ask the operator to set the policy check-images=true.");
    } else if (!image.matches("\\w[-\\w.:/@\\[\\]]*") || image.contains("..")) {
      throw new ApiException(400, "invalid reference format");
    } else if (!AllowedImages.allowsImage(whole, scope, image)) {
      throw new ApiException(
          403, "The policy of this scope does not allow the image " + image + ".");
    }
    ImageResolver resolver = engine == null ? operator.imageResolver() : engine.registry();
    return (name, login) -> resolver.resolve(name, login == null ? ANONYMOUS : login);
  }

  /** Returns the engine that may check a login for a registry, or null if none may. */
  public @Nullable LocalEngine engineFor(String registry) {
    View whole = Access.host(operator).known();
    return ScopePolicies.checksImages(whole, scope)
            && AllowedImages.allowsRegistry(whole, scope, registry)
        ? engine
        : null;
  }
}
