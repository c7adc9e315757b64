package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import org.jspecify.annotations.Nullable;

/**
 * Converts between recorded volumes, which name their scope, and those of nodes, which use its id.
 */
final class HeldVolumes {
  private HeldVolumes() {}

  static Held key(State state, Volume volume) {
    return new Held(scopeId(state, volume.scope()), volume.name());
  }

  static @Nullable ScopeId scopeId(State state, String name) {
    Scope scope = name.isEmpty() ? null : state.scopeNamed(name);
    return scope == null ? null : scope.id();
  }

  /** Returns the name of the volume's scope, or null if that scope no longer exists. */
  static @Nullable String scopeName(State state, Held volume) {
    ScopeId id = volume.scope();
    if (id == null) {
      return Scope.DEFAULT;
    }
    Scope scope = state.scope(id);
    return scope == null ? null : scope.name();
  }
}
