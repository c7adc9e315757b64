package io.swarm4j.engine;

import io.swarm4j.model.Check;
import io.swarm4j.model.ScopeRole;

/**
 * The identity of an authenticated client of the Engine API: its name, the scope that it is
 * confined to, and its role in that scope.
 *
 * <pre>{@code
 * Caller ann = new Caller("ann", "acme", ScopeRole.DEPLOY);
 * }</pre>
 *
 * <p>See {@code docs/securing-tenants.md} in the manual.
 *
 * @param name the name under which the caller appears in the history, the audit trail and admission
 *     hooks
 * @param scope the name or id of the caller's scope. Use the id if scope names are reused, because
 *     a name also matches a later scope of that name. An empty string means the default scope,
 *     <b>whose administrators are operators of the whole swarm</b>.
 * @param role what the caller may do in the scope
 * @since 0.3.0
 */
public record Caller(String name, String scope, ScopeRole role) {
  private static final int MAX_LENGTH = 128;

  /**
   * Creates a caller.
   *
   * @throws io.swarm4j.model.InvalidSpecException if an argument is null, or if the name is blank,
   *     is longer than 128 characters or contains control characters
   */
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
