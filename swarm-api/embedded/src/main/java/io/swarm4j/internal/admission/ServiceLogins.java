package io.swarm4j.internal.admission;

import io.swarm4j.ImageResolver;
import io.swarm4j.ImageResolver.ResolvedImage;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.time.internal.Failures;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Resolves image tags to digests using the registry credentials in service specs, which are also
 * the credentials with which nodes pull the images.
 */
public final class ServiceLogins {
  /**
   * The maximum number of logins to try, because registries lock a user out after many wrong
   * passwords.
   */
  private static final int MAX_LOGINS = 3;

  private ServiceLogins() {}

  /**
   * Returns the distinct registry logins of the specs that use the same repository as {@code
   * image}, encoded as values of the {@code X-Registry-Auth} header.
   */
  public static List<String> of(String image, Collection<ServiceSpec> specs) {
    return specs.stream()
        .filter(spec -> new ImageReference(image).hasRepositoryOf(spec.task().container().image()))
        .flatMap(spec -> Stream.ofNullable(spec.registryLogin()))
        .filter(new ImageReference(image)::accepts)
        .map(Payload::bytes)
        .map(Base64.getUrlEncoder()::encodeToString)
        .distinct()
        .limit(MAX_LOGINS)
        .toList();
  }

  /**
   * Resolves an image by trying each login in turn until the registry accepts one. If none is
   * accepted, the resolver's own credentials are tried last.
   */
  public static CompletionStage<Optional<ResolvedImage>> resolve(
      ImageResolver resolver, String image, List<String> logins) {
    if (logins.isEmpty()) {
      return resolver.resolve(image, null);
    }
    return resolver
        .resolve(image, logins.getFirst())
        .exceptionallyCompose(failure ->
            Failures.cause(failure) instanceof PermissionDeniedException
                    || Failures.cause(failure) instanceof NotFoundException
                ? resolve(resolver, image, logins.subList(1, logins.size()))
                : CompletableFuture.failedFuture(failure));
  }
}
