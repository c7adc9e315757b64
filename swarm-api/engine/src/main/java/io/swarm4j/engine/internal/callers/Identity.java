package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.Permission;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeRole;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller, with its scope resolved to an id.
 *
 * @param scope the id of the caller's scope, or null for the default scope
 */
record Identity(String name, @Nullable ScopeId scope, ScopeRole role) {

  /**
   * Returns the highest permission that the caller's role grants. The administrator role grants
   * full access to the swarm ({@code OPERATOR}) if the caller belongs to no tenant.
   */
  Permission permission() {
    return switch (role) {
      case READ -> Permission.READ;
      case DEPLOY -> Permission.DEPLOY;
      case ADMINISTER -> scope == null ? Permission.OPERATOR : Permission.ADMINISTER;
    };
  }
}
