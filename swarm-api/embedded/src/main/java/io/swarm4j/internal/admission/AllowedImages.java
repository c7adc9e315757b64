package io.swarm4j.internal.admission;

import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.List;

/**
 * Checks images and registries against the list of allowed images in a scope's policy. It is used
 * for requests that do not store a service spec, such as digest lookups and {@code docker login}.
 */
public final class AllowedImages {
  private AllowedImages() {}

  /** Checks whether the scope may run an image. */
  public static boolean allowsImage(State whole, String scope, String image) {
    return PolicyRules.of(whole, scope).allowsImage(image);
  }

  /**
   * Checks whether the scope's policy allows at least one image from a registry.
   *
   * @param registry the registry as {@code docker login} sends it, which is a host, a URL, or an
   *     empty string for Docker Hub
   */
  public static boolean allowsRegistry(State whole, String scope, String registry) {
    String host = registry.replaceFirst("^https?://", "").replaceFirst("(?s)/.*", "");
    String prefix = host.isEmpty() || host.equals("index.docker.io") ? "docker.io/" : host + "/";
    List<String> images = ScopePolicies.of(whole, scope).images();
    return images.isEmpty()
        || images.stream()
            .anyMatch(pattern ->
                pattern.equals("*") || PolicyRules.qualified(pattern).startsWith(prefix));
  }
}
