package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.history.Step;
import io.swarm4j.store.internal.history.Undo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs earlier states by undoing one commit at a time, as far back as the stored history
 * reaches. Only tasks, services, nodes and volumes are reverted.
 *
 * <p>If the starting view is confined to a scope, only the changes of that scope are reported. A
 * named scope sees no changes of nodes, and nothing from before its own creation. This class is not
 * thread-safe.
 *
 * @since 0.2.0
 */
public final class Rewind {
  private final View startState;
  private final View seen;
  private final long first;
  private final Iterator<Step> steps;
  private final Map<Id, Optional<StoreObject>> past = new LinkedHashMap<>();
  private @Nullable Step next;

  /**
   * Creates an instance that starts at the given state, and can then undo the commits that led to
   * it, newest first.
   */
  public Rewind(View startState) {
    this.startState = TableView.inside(startState).whole();
    this.seen = startState;
    this.first = StoredHistory.since(startState);
    this.steps = TableView.inside(startState).tables().chronicle().newestFirst();
    advance();
  }

  private void advance() {
    Step step = steps.hasNext() ? steps.next() : null;
    next =
        step != null && TableView.inside(seen).rule().isTenant() && step.revision() <= first
            ? null
            : step;
  }

  /**
   * Returns the commit that {@link #back} will undo next, or null if the beginning of the history
   * has been reached.
   */
  public @Nullable Step next() {
    return next;
  }

  /**
   * Undoes the newest commit that has not been undone yet, and returns the changes that the commit
   * had made. Returns an empty list if the stored history has no earlier commit.
   *
   * @throws CorruptDataException if the stored history is inconsistent with the state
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
                new Change(before, after == null ? startState.object(id) : after.orElse(null)));
          }
        };
    try {
      step.undos().forEach(undo -> undo.takeBack(objects));
    } catch (RuntimeException garbage) {
      throw new CorruptDataException(
          "the stored history is inconsistent with the state and cannot be read before revision "
              + step.revision(),
          garbage);
    }
    advance();
    if (!TableView.inside(seen).rule().isNone()) {
      changes.removeIf(change -> !change.latest().scope().equals(seen.confinedTo()));
    }
    return changes;
  }

  /**
   * Returns a task, service, node or volume as it was before the commits that have been undone so
   * far. Returns null if the object did not exist then, or is not visible in the caller's scope.
   */
  public @Nullable StoreObject object(Id id) {
    return TableView.inside(seen).rule().visible(stored(id));
  }

  private @Nullable StoreObject stored(Id id) {
    Optional<StoreObject> then = past.get(id);
    return then == null ? startState.object(id) : then.orElse(null);
  }

  /**
   * Returns the earlier state that results from the commits undone so far. It contains no secrets,
   * configs, records or usage accounts.
   *
   * @param revision the revision that the returned state reports
   */
  public View state(long revision) {
    return TableView.inside(seen)
        .withSameConfinement(
            StoreTransaction.past(TableView.inside(startState).tables(), revision, past));
  }

  /**
   * Returns the earlier state like {@link #state(long)}, but with the runs of jobs and the times of
   * the tasks' last changes as they were at {@code time}.
   */
  public View state(long revision, Instant time) {
    View then = StoreTransaction.past(TableView.inside(startState).tables(), revision, past);
    return TableView.inside(seen)
        .withSameConfinement(
            StoreTransaction.past(
                TableView.inside(then).tables(), revision, PastProgress.at(time, then)));
  }
}
