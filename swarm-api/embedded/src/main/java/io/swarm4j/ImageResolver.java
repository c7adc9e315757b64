package io.swarm4j;

import io.swarm4j.model.Placement.Platform;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Resolves an image tag to its current digest, so that all tasks of a spec run the same image.
 * Install a resolver with {@link Swarm.Builder#imageResolver}. Implementations must be thread-safe
 * and must not block the caller.
 */
@FunctionalInterface
public interface ImageResolver {

  /** A resolver that resolves no image, so that specs keep their tags. This is the default. */
  ImageResolver NONE = (_, _) -> CompletableFuture.completedFuture(Optional.empty());

  /**
   * Looks up the digest that an image reference currently has in its registry.
   *
   * <p>The returned stage fails with {@link io.swarm4j.model.NotFoundException} if the registry has
   * no such image, with {@link io.swarm4j.model.PermissionDeniedException} if the registry rejects
   * the credentials, and with {@link io.swarm4j.model.UnavailableException} if the registry does
   * not respond.
   *
   * @param image an image reference, such as {@code registry:5000/team/app:1.2}
   * @param authorization the registry credentials in the format of the Engine API's {@code
   *     X-Registry-Auth} header, or null to use the resolver's own credentials
   * @return a stage that completes with the resolved image, or with an empty result if this
   *     resolver does not handle the image
   */
  CompletionStage<Optional<ResolvedImage>> resolve(String image, @Nullable String authorization);

  /**
   * The image that a tag refers to in a registry.
   *
   * @param digest the digest of the manifest, such as {@code sha256:…}, which identifies the
   *     content of the image
   * @param mediaType the media type of the manifest
   * @param size the size of the manifest in bytes
   * @param platforms the platforms for which the image was built
   */
  record ResolvedImage(String digest, String mediaType, long size, List<Platform> platforms) {
    /**
     * Creates a resolved image with an immutable copy of the platforms.
     *
     * @param digest the digest of the manifest, such as {@code sha256:…}, which identifies the
     *     content of the image
     * @param mediaType the media type of the manifest
     * @param size the size of the manifest in bytes
     * @param platforms the platforms for which the image was built
     */
    public ResolvedImage {
      platforms = List.copyOf(platforms);
    }
  }
}
