package io.swarm4j.store.internal;

import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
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
        switchOf(scope, own.checksImages(), all.checksImages()),
        allowedPrefixes(whole, name),
        own.unisolatedBuilds() == null ? all.unisolatedBuilds() : own.unisolatedBuilds());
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

  /**
   * Returns the prefixes that the swarm's policy and a scope's own policy allow. This also works on
   * the state of a worker, which has only the scopes with such prefixes.
   */
  public static List<Subnet> allowedPrefixes(State whole, String name) {
    Scope scope = whole.scopeNamed(name);
    return Prefixes.widest(
        Stream.concat(
                Stream.ofNullable(whole.cluster().spec().scopePolicy()),
                Stream.ofNullable(scope == null ? null : scope.policy()))
            .flatMap(policy -> policy.allowedPrefixes().stream()));
  }

  /** Returns a policy with only the allowed prefixes of another, or null if there are none. */
  public static @Nullable ScopePolicy onlyPrefixes(@Nullable ScopePolicy policy) {
    return policy == null || policy.allowedPrefixes().isEmpty()
        ? null
        : new ScopePolicy(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            null,
            null,
            null,
            policy.allowedPrefixes(),
            null);
  }

  private static <T> List<T> or(List<T> own, List<T> inherited) {
    return own.isEmpty() ? inherited : own;
  }
}
