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
 * Contacts image registries on behalf of one tenant, to resolve tags and to verify logins. This is
 * the only way in which a tenant can use a manager's container engine. The node's own registry
 * credentials are never used, and a registry is contacted only if the scope's policy allows images
 * from it.
 */
public final class TenantRegistries {
  /**
   * The Base64 encoding of an empty JSON object, which stands for anonymous access. It is passed
   * instead of null credentials, for which the resolver would use the node's own credentials.
   */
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
   * Returns the resolver with which this tenant may look up the digest of an image.
   *
   * @throws ApiException 403 if the scope's policy disables registry lookups or does not allow the
   *     image, or 400 if the image reference is invalid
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

  /**
   * Returns the container engine that verifies this tenant's credentials for a registry. Returns
   * null if there is no engine, or if the scope's policy does not allow contacting that registry.
   */
  public @Nullable LocalEngine engineFor(String registry) {
    View whole = Access.host(operator).known();
    return ScopePolicies.checksImages(whole, scope)
            && AllowedImages.allowsRegistry(whole, scope, registry)
        ? engine
        : null;
  }
}
