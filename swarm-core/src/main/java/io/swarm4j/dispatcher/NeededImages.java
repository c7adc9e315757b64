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
 * Tells nodes which of their pulled images the swarm still needs. An image is needed while the
 * current spec of a service names it, or a spec in its history, which holds the specs of all its
 * tasks and those that a rollback can reach. For use on the manager's loop only.
 */
final class NeededImages {
  /**
   * Thousands of nodes ask, so the names are collected at most this often. That is far less than
   * the time for which a node keeps an unneeded image in any case.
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

  /** Returns the uses of existing scopes that no spec names. */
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

  /** Returns the uses whose scope no longer exists. */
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
