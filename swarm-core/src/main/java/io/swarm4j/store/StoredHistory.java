package io.swarm4j.store;

import io.swarm4j.model.Internal;
import io.swarm4j.model.Scope;
import io.swarm4j.store.history.Chronicle;
import java.time.Instant;
import java.util.List;

/** What a state remembers of how it came about; {@link Rewind} reads it. */
@Internal
public final class StoredHistory {
  private StoredHistory() {}

  /** The first revision to which one can go back from a state; its own if there is no history. */
  public static long since(View present) {
    long since = present.tables().chronicle().since();
    if (present.rule().isTenant()) {
      Scope scope = present.scopeNamed(present.confinedTo());
      since = scope == null ? present.revision() : Math.max(since, scope.generation());
    }
    return Math.min(present.revision(), since);
  }

  /** When that was; {@link Instant#MAX} if there is no history. */
  public static Instant sinceTime(View present) {
    Instant since = present.tables().chronicle().sinceTime();
    if (!present.rule().isTenant()) {
      return since;
    }
    Scope scope = present.scopeNamed(present.confinedTo());
    Instant created = scope == null ? Instant.MAX : scope.meta().createdAt();
    return created.isAfter(since) ? created : since;
  }

  /** About as many bytes as the history of a state takes up in a snapshot. */
  public static long bytes(View state) {
    return state.tables().chronicle().bytes();
  }

  /** The history of a state for a snapshot, in parts; empty if there is none. */
  public static Iterable<byte[]> parts(View state) {
    return state.tables().chronicle().parts();
  }

  /** A state with the history that a snapshot holds. */
  public static View restored(View state, List<byte[]> parts) {
    return state.alike(new View(state.tables().with(Chronicle.of(parts))));
  }

  /** The same state without history. */
  public static View forgotten(View state) {
    return state.alike(new View(state.tables().with(Chronicle.EMPTY)));
  }
}
