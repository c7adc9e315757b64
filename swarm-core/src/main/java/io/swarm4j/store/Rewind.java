package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.Internal;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.history.Step;
import io.swarm4j.store.history.Undo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Goes back from a state, commit by commit, as far as its history reaches. Only tasks, services,
 * nodes and volumes go back. From a view of a scope it shows only what belongs to that scope, and
 * for a named one no nodes and nothing from before its creation. Not thread-safe.
 */
@Internal
public final class Rewind {
  private final View present;
  private final View seen;
  private final long first;
  private final Iterator<Step> steps;
  private final Map<Id, Optional<StoreObject>> past = new LinkedHashMap<>();
  private @Nullable Step next;

  /** Begins at a state. */
  public Rewind(View present) {
    this.present = present.whole();
    this.seen = present;
    this.first = StoredHistory.since(present);
    this.steps = present.tables().chronicle().newestFirst();
    advance();
  }

  private void advance() {
    Step step = steps.hasNext() ? steps.next() : null;
    next = step != null && seen.rule().isTenant() && step.revision() <= first ? null : step;
  }

  /** The commit that is taken back next; null at the beginning of the history. */
  public @Nullable Step next() {
    return next;
  }

  /**
   * Takes a commit back; returns what it had changed.
   *
   * @throws CorruptDataException if what was stored of it does not fit the state
   */
  public List<Change> back() {
    Step step = next;
    if (step == null) {
      return List.of();
    }
    List<Change> changes = new ArrayList<>();
    Undo.GoingBack objects =
        new Undo.GoingBack() {
          @Override
          public @Nullable StoreObject get(Id id) {
            return stored(id);
          }

          @Override
          public void put(Id id, @Nullable StoreObject before) {
            Optional<StoreObject> after = past.put(id, Optional.ofNullable(before));
            changes.add(
                new Change(before, after == null ? present.object(id) : after.orElse(null)));
          }
        };
    try {
      step.undos().forEach(undo -> undo.takeBack(objects));
    } catch (RuntimeException garbage) {
      throw new CorruptDataException(
          "the history does not fit the state before revision " + step.revision(), garbage);
    }
    advance();
    if (!seen.rule().isNone()) {
      changes.removeIf(change -> !change.latest().scope().equals(seen.confinedTo()));
    }
    return changes;
  }

  /** A task, service or node as it was; null if it was not there. */
  public @Nullable StoreObject object(Id id) {
    return seen.rule().own(stored(id));
  }

  private @Nullable StoreObject stored(Id id) {
    Optional<StoreObject> then = past.get(id);
    return then == null ? present.object(id) : then.orElse(null);
  }

  /** The state as it was, without secrets and configs. */
  public View state(long revision) {
    return seen.alike(StoreTransaction.past(present.tables(), revision, past));
  }
}
