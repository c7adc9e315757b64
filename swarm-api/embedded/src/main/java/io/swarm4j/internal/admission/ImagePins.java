package io.swarm4j.internal.admission;

import io.swarm4j.ImageResolver;
import io.swarm4j.ImageResolver.ResolvedImage;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.BuiltImages;
import io.swarm4j.time.internal.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The digests that image tags resolved to. The digests are fetched from the registries before a
 * transaction starts, and written into service specs within the transaction.
 *
 * <p>As in Docker, an image whose tag cannot be resolved keeps the tag, and each node pulls
 * whichever version the tag refers to at that time.
 */
public final class ImagePins {
  private static final Logger LOG = LoggerFactory.getLogger(ImagePins.class);
  public static final ImagePins NONE = new ImagePins(Map.of());

  private final Map<String, ResolvedImage> found;

  private ImagePins(Map<String, ResolvedImage> found) {
    this.found = found;
  }

  /**
   * Resolves the image tags of the specs and then calls {@code next} with the digests. If no
   * resolver is configured, {@code next} is called immediately.
   */
  @SuppressWarnings("ReferenceEquality")
  public static <T> CompletionStage<T> resolve(
      ImageResolver resolver,
      Collection<ServiceSpec> specs,
      Function<ImagePins, CompletionStage<T>> next) {
    return resolver == ImageResolver.NONE
        ? next.apply(NONE)
        : resolve(resolver, specs).thenCompose(next);
  }

  /**
   * Resolves the image tags of all specs whose image has no digest yet. The stage never fails,
   * because a tag that cannot be resolved is logged and skipped.
   */
  @SuppressWarnings("ReferenceEquality")
  public static CompletionStage<ImagePins> resolve(
      ImageResolver resolver, Collection<ServiceSpec> specs) {
    TreeSet<String> tags = new TreeSet<>();
    specs.stream().map(ImagePins::image).filter(image -> !isPinned(image)).forEach(tags::add);
    if (resolver == ImageResolver.NONE || tags.isEmpty()) {
      return CompletableFuture.completedFuture(NONE);
    }
    Map<String, ResolvedImage> found = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (String tag : tags) {
      answers.add(
          ServiceLogins.resolve(resolver, tag, ServiceLogins.of(tag, specs))
              .exceptionally(failure -> unknown(tag, failure))
              .thenAccept(answer -> answer.ifPresent(image -> found.put(tag, image)))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ -> new ImagePins(found));
  }

  private static Optional<ResolvedImage> unknown(String tag, Throwable failure) {
    Throwable cause = Failures.cause(failure);
    LOG.warn(
        "image={} could not be resolved to a digest by its registry: each node will pull the tag"
            + " itself, so nodes may run different versions: {}",
        tag,
        cause.getMessage());
    return Optional.empty();
  }

  /**
   * Returns the spec with its image tag pinned to the digest that was looked up for the tag. If the
   * lookup found no digest and the service already uses the same tag, the service's current digest
   * is kept.
   *
   * @param present the service's current spec, or null for a new service
   */
  public ServiceSpec pin(ServiceSpec spec, @Nullable ServiceSpec present) {
    String image = image(spec);
    ResolvedImage known = found.get(image);
    if (known != null) {
      Placement placement = spec.task().placement();
      return with(
          spec,
          image + "@" + known.digest(),
          known.platforms().isEmpty() ? placement : placement.withPlatforms(known.platforms()));
    }
    if (present != null && image(present).startsWith(image + "@")) {
      List<Platform> platforms = present.task().placement().platforms();
      return with(spec, image(present), spec.task().placement().withPlatforms(platforms));
    }
    return spec;
  }

  private static ServiceSpec with(ServiceSpec spec, String image, Placement placement) {
    TaskSpec task = spec.task();
    return spec.withTask(
        task.withContainer(task.container().withImage(image)).withPlacement(placement));
  }

  private static String image(ServiceSpec spec) {
    return spec.task().container().image();
  }

  private static boolean isPinned(String image) {
    return image.indexOf('@') >= 0 || BuiltImages.includes(image);
  }
}
