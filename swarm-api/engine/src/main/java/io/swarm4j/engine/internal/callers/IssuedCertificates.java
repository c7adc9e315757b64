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

/** Where the state keeps the certificates of clients. A scope of null is the default scope. */
public final class IssuedCertificates {
  private IssuedCertificates() {}

  /** The scope of a name or id; null if there is none, or it is being removed. */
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

  /** The certificates of a scope. */
  public static List<ClientCertificate> of(State state, @Nullable Scope scope) {
    if (scope != null) {
      return scope.certificates();
    }
    ClientAuthority authority = state.cluster().clientAuthority();
    return authority == null ? List.of() : authority.certificates();
  }

  /** Replaces them, and drops those that have expired. */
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
