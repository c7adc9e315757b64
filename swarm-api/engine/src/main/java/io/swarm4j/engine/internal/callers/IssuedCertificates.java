package io.swarm4j.engine.internal.callers;

import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the records of issued client certificates in the swarm's state. In all methods,
 * a null scope means the default scope.
 */
public final class IssuedCertificates {
  private IssuedCertificates() {}

  /**
   * Returns the scope with the given name or id, or null if the scope does not exist or is being
   * removed.
   */
  public static @Nullable Scope scope(State state, String reference) {
    Scope scope = state.scopeNamed(reference);
    if (scope == null) {
      scope = withId(state, reference);
    }
    return scope == null || scope.isRemoved() ? null : scope;
  }

  private static @Nullable Scope withId(State state, String reference) {
    try {
      return state.scope(ScopeId.parse(reference));
    } catch (InvalidSpecException noId) {
      return null;
    }
  }

  /**
   * Returns the certificate records of a scope, or of the default scope if {@code scope} is null.
   */
  public static List<ClientCertificate> of(State state, @Nullable Scope scope) {
    if (scope != null) {
      return scope.certificates();
    }
    ClientAuthority authority = state.cluster().clientAuthority();
    return authority == null ? List.of() : authority.certificates();
  }

  /** Replaces the certificate records of a scope, and drops the records that have expired. */
  public static void put(Transaction tx, @Nullable Scope scope, List<ClientCertificate> all) {
    List<ClientCertificate> current =
        all.stream().filter(each -> each.expires().isAfter(tx.now())).toList();
    if (scope != null) {
      tx.put(scope.withCertificates(current));
      return;
    }
    ClientAuthority authority = Objects.requireNonNull(tx.cluster().clientAuthority());
    tx.put(
        tx.cluster()
            .withClientAuthority(new ClientAuthority(authority.root(), authority.key(), current)));
  }
}
