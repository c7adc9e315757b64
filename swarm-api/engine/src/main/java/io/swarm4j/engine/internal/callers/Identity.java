package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.Permission;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeRole;
import org.jspecify.annotations.Nullable;

/**
 * A caller whose credential was accepted.
 *
 * @param scope null for the default scope
 */
record Identity(String name, @Nullable ScopeId scope, ScopeRole role) {

  /** The most that it may do. */
  Permission permission() {
    return switch (role) {
      case READ -> Permission.READ;
      case DEPLOY -> Permission.DEPLOY;
      case ADMINISTER -> scope == null ? Permission.OPERATOR : Permission.ADMINISTER;
    };
  }
}
