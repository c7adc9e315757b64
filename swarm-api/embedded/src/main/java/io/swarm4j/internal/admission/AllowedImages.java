package io.swarm4j.internal.admission;

import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.List;

/** Applies the list of images in a scope's policy to requests that store no spec. */
public final class AllowedImages {
  private AllowedImages() {}

  /** Checks whether the scope may run an image. */
  public static boolean allowsImage(State whole, String scope, String image) {
    return PolicyRules.of(whole, scope).allowsImage(image);
  }

  /**
   * Checks whether the scope may run any image of a registry.
   *
   * @param registry as {@code docker login} sends it: a host, a URL, or empty for Docker Hub
   */
  public static boolean allowsRegistry(State whole, String scope, String registry) {
    String host = registry.replaceFirst("^https?://", "").replaceFirst("(?s)/.*", "");
    String prefix = host.isEmpty() || host.equals("index.docker.io") ? "docker.io/" : host + "/";
    List<String> images = ScopePolicies.of(whole, scope).images();
    return images.isEmpty()
        || images.stream()
            .anyMatch(
                pattern ->
                    pattern.equals("*") || PolicyRules.qualified(pattern).startsWith(prefix));
  }
}
