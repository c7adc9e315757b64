package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines which of the images that nodes have pulled are still needed. An image is needed while
 * it appears in the current spec of a service or in the service's spec history. That history
 * contains the specs of all tasks of the service, and the specs to which it can be rolled back.
 *
 * <p>A needed image is superseded if it belongs neither to the current or previous release of a
 * service, nor to a task that has not ended. A node removes such an image only if its disk is full.
 *
 * <p>This class is confined to the manager's loop.
 */
final class NeededImages {
  /**
   * How long the set of needed images is cached, because thousands of nodes may request it. The
   * cache can be out of date by this time, which is far less than the time for which a node
   * normally keeps an unneeded image.
   */
  private static final Duration MAX_AGE = Duration.ofSeconds(5);

  /** The images in the specs of one scope, and those of them that are not superseded. */
  private record Images(Set<String> needed, Set<String> recent) {}

  private final Loop loop;
  private final Map<ScopeId, Images> ofScopes = new HashMap<>();
  private @Nullable Images ofDefaultScope;
  private MonotonicTime collectedAt;

  NeededImages(Loop loop) {
    this.loop = loop;
    this.collectedAt = MonotonicTime.now(loop);
  }

  /**
   * Returns the entries of {@code uses} whose scope still exists, but has no current or historical
   * service spec with that image.
   */
  List<ImageUse> unneeded(View view, List<ImageUse> uses) {
    return select(view, uses, (images, image) -> !images.needed().contains(image));
  }

  /** Returns the entries of {@code uses} whose image only older releases of their scope have. */
  List<ImageUse> superseded(View view, List<ImageUse> uses) {
    return select(
        view,
        uses,
        (images, image) -> images.needed().contains(image) && !images.recent().contains(image));
  }

  private List<ImageUse> select(View view, List<ImageUse> uses, BiPredicate<Images, String> test) {
    if (collectedAt.until(MonotonicTime.now(loop)).compareTo(MAX_AGE) > 0) {
      collectedAt = MonotonicTime.now(loop);
      ofScopes.clear();
      ofDefaultScope = null;
    }
    return uses.stream()
        .filter(use -> !isAbandoned(view, use) && test.test(of(view, use.scope()), use.image()))
        .toList();
  }

  /** Returns the entries of {@code uses} whose scope has been removed. */
  static List<ImageUse> abandoned(View view, List<ImageUse> uses) {
    return uses.stream().filter(use -> isAbandoned(view, use)).toList();
  }

  private static boolean isAbandoned(View view, ImageUse use) {
    ScopeId scope = use.scope();
    return scope != null && view.scope(scope) == null;
  }

  private Images of(View view, @Nullable ScopeId scope) {
    if (scope != null) {
      return ofScopes.computeIfAbsent(
          scope, id -> collect(view, Objects.requireNonNull(view.scope(id)).name()));
    }
    if (ofDefaultScope == null) {
      ofDefaultScope = collect(view, Scope.DEFAULT);
    }
    return ofDefaultScope;
  }

  private static Images collect(View view, String scope) {
    Images images = new Images(new HashSet<>(), new HashSet<>());
    for (Service service : view.in(scope).services()) {
      String current = image(service.spec());
      // Changes that keep the image, such as a new variable, do not make a release.
      List<String> earlier =
          service.history().stream()
              .sorted(Comparator.comparingLong(Service.SpecRevision::version).reversed())
              .map(revision -> image(revision.spec()))
              .filter(image -> !image.equals(current))
              .distinct()
              .toList();
      images.needed().add(current);
      images.needed().addAll(earlier);
      images.recent().add(current);
      earlier.stream().limit(1).forEach(images.recent()::add);
      if (earlier.size() > 1) {
        Stream.ofNullable(service.previousSpec()).forEach(spec -> images.recent().add(image(spec)));
        view.tasksOf(service.id()).stream()
            .filter(task -> !task.state().isTerminal())
            .forEach(task -> images.recent().add(image(view.specOf(task))));
      }
    }
    return images;
  }

  private static String image(ServiceSpec spec) {
    return spec.task().container().image();
  }
}
