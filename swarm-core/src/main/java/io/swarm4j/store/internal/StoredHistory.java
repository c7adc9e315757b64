package io.swarm4j.store.internal;

import io.swarm4j.model.Scope;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.history.Chronicle;
import java.time.Instant;
import java.util.List;

/**
 * Provides access to the change history that is attached to a state. {@link Rewind} uses the
 * history to reconstruct earlier states.
 *
 * @since 0.2.0
 */
public final class StoredHistory {
  private StoredHistory() {}

  /**
   * Returns the earliest revision whose state can still be reconstructed from the history that is
   * stored with {@code present}. Returns the revision of {@code present} if no history is stored.
   */
  public static long since(View present) {
    long since = TableView.inside(present).tables().chronicle().since();
    if (TableView.inside(present).rule().isTenant()) {
      Scope scope = present.scopeNamed(present.confinedTo());
      since = scope == null ? present.revision() : Math.max(since, scope.generation());
    }
    return Math.min(present.revision(), since);
  }

  /**
   * Returns the time at which the state's history begins, or {@link Instant#MAX} if it has no
   * history.
   */
  public static Instant sinceTime(View present) {
    Instant since = TableView.inside(present).tables().chronicle().sinceTime();
    if (!TableView.inside(present).rule().isTenant()) {
      return since;
    }
    Scope scope = present.scopeNamed(present.confinedTo());
    Instant created = scope == null ? Instant.MAX : scope.meta().createdAt();
    return created.isAfter(since) ? created : since;
  }

  /** Returns the approximate size in bytes of the state's history in a snapshot. */
  public static long bytes(View state) {
    return TableView.inside(state).tables().chronicle().bytes();
  }

  /**
   * Returns the state's history as encoded parts for a snapshot. The result is empty if the state
   * has no history.
   */
  public static Iterable<byte[]> parts(View state) {
    return TableView.inside(state).tables().chronicle().parts();
  }

  /** Returns a copy of the state with the history that is decoded from the parts of a snapshot. */
  public static View restored(View state, List<byte[]> parts) {
    return TableView.inside(state)
        .withSameConfinement(
            TableView.viewOf(TableView.inside(state).tables().with(Chronicle.of(parts))));
  }

  /** Returns a copy of the state without its history. */
  public static View forgotten(View state) {
    return TableView.inside(state)
        .withSameConfinement(
            TableView.viewOf(TableView.inside(state).tables().with(Chronicle.EMPTY)));
  }
}
