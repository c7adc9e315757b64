package io.swarm4j.dispatcher;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines which of the images that nodes have pulled are still needed. An image is needed while
 * it appears in the current spec of a service or in the service's spec history. That history
 * contains the specs of all tasks of the service, and the specs to which it can be rolled back.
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

  private final Loop loop;
  private final Map<ScopeId, Set<String>> ofScopes = new HashMap<>();
  private @Nullable Set<String> ofDefaultScope;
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
    if (collectedAt.until(MonotonicTime.now(loop)).compareTo(MAX_AGE) > 0) {
      collectedAt = MonotonicTime.now(loop);
      ofScopes.clear();
      ofDefaultScope = null;
    }
    return uses.stream()
        .filter(use -> !isAbandoned(view, use) && !needed(view, use.scope()).contains(use.image()))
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

  private Set<String> needed(View view, @Nullable ScopeId scope) {
    if (scope != null) {
      return ofScopes.computeIfAbsent(
          scope, id -> collect(view, Objects.requireNonNull(view.scope(id)).name()));
    }
    if (ofDefaultScope == null) {
      ofDefaultScope = collect(view, Scope.DEFAULT);
    }
    return ofDefaultScope;
  }

  private static Set<String> collect(View view, String scope) {
    Set<String> images = new HashSet<>();
    for (Service service : view.in(scope).services()) {
      images.add(service.spec().task().container().image());
      service.history().forEach(revision -> images.add(revision.spec().task().container().image()));
    }
    return images;
  }
}
