package io.swarm4j.store.internal;

import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Objects;

/** Finds the policy that is in force for a scope. */
public final class ScopePolicies {
  /** Scopes that are created from this feature level on have safer defaults. */
  public static final int LEVEL = 4;

  private ScopePolicies() {}

  /**
   * The scope's own policy, completed by the swarm's; none for the default scope.
   *
   * @param whole not confined to a named scope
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
        data == null && scope.featureLevel() >= LEVEL ? MovePolicy.LocalData.REQUIRES : data);
  }

  private static <T> List<T> or(List<T> own, List<T> inherited) {
    return own.isEmpty() ? inherited : own;
  }
}
