package io.swarm4j.store.internal;

import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes the effective policy of a scope. */
public final class ScopePolicies {
  /**
   * The first feature level at which new tenant scopes get safer defaults, such as a limit on the
   * data that they store. The feature level is the version of the stored data that all nodes of the
   * swarm understand.
   */
  public static final int LEVEL = 4;

  /**
   * The first feature level at which new scopes have the policy settings {@code awaitsRemovedNodes}
   * and {@code checksImages} enabled by default.
   */
  private static final int SWITCHES_LEVEL = 5;

  private ScopePolicies() {}

  /**
   * Returns the effective policy of a tenant's scope. Fields that the scope's own policy does not
   * set are taken from the default policy in the cluster spec. Returns {@link ScopePolicy#NONE} for
   * the default scope or an unknown scope.
   *
   * @param whole the state of the whole swarm, not a tenant's view of it
   */
  public static ScopePolicy of(State whole, String name) {
    Scope scope = name.isEmpty() ? null : whole.scopeNamed(name);
    if (scope == null) {
      return ScopePolicy.NONE;
    }
    ScopePolicy own = Objects.requireNonNullElse(scope.policy(), ScopePolicy.NONE);
    ScopePolicy all =
        Objects.requireNonNullElse(whole.cluster().spec().scopePolicy(), ScopePolicy.NONE);
    MovePolicy.LocalData data = own.localData() == null ? all.localData() : own.localData();
    return new ScopePolicy(
        or(own.ports(), all.ports()),
        or(own.images(), all.images()),
        or(own.nodes(), all.nodes()),
        or(own.constraints(), all.constraints()),
        data == null && scope.featureLevel() >= LEVEL ? MovePolicy.LocalData.REQUIRES : data,
        switchOf(scope, own.awaitsRemovedNodes(), all.awaitsRemovedNodes()),
        switchOf(scope, own.checksImages(), all.checksImages()));
  }

  private static boolean switchOf(Scope scope, @Nullable Boolean own, @Nullable Boolean inherited) {
    return own != null
        ? own
        : inherited != null ? inherited : scope.featureLevel() >= SWITCHES_LEVEL;
  }

  /**
   * Returns the effective value of {@link ScopePolicy#checksImages} for a scope. That setting
   * decides whether the scope's access to images is checked with their registries.
   */
  public static boolean checksImages(State whole, String name) {
    return Boolean.TRUE.equals(of(whole, name).checksImages());
  }

  private static <T> List<T> or(List<T> own, List<T> inherited) {
    return own.isEmpty() ? inherited : own;
  }
}
