package io.swarm4j.engine;

import io.swarm4j.model.Check;
import io.swarm4j.model.ScopeRole;

/**
 * Who calls the Engine API, in which scope, and in which role.
 *
 * @param name what the history, the audit trail and the links of admission call it
 * @param scope the name of its scope, or the scope's id, which a later scope of the same name does
 *     not have. Empty for the default scope, <b>whose administrators operate the swarm</b>
 * @param role what it may do there
 */
public record Caller(String name, String scope, ScopeRole role) {
  private static final int MAX_LENGTH = 128;

  public Caller {
    Check.of("Caller")
        .present(name, "name")
        .present(scope, "scope")
        .present(role, "role")
        .orThrow();
    Check.of("Caller")
        .that(
            !name.isBlank()
                && name.length() <= MAX_LENGTH
                && name.chars().noneMatch(Character::isISOControl),
            "name",
            name,
            "1 to " + MAX_LENGTH + " characters without line breaks")
        .orThrow();
  }
}
