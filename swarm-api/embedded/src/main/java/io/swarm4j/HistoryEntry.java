package io.swarm4j;

import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Id;
import io.swarm4j.model.internal.Printable;
import java.time.Instant;
import java.util.List;

/**
 * One event in the {@link History} of a service, task or node.
 *
 * @param revision the revision of the swarm's state that the event produced
 * @param at the time of the event
 * @param id the id of the service, task or node
 * @param name the name that the object had at that time, such as {@code web.2} for a task
 * @param kind whether the object was created, changed or removed
 * @param changes the changed fields, such as {@code state} from {@code RUNNING} to {@code FAILED},
 *     or an empty list if the object was created or removed
 * @param text a description of the event for users
 * @param cause the reason for the event, or an empty string if none is recorded
 * @param actor the user, node or component of the swarm (such as {@code scheduler}) that caused the
 *     event, or an empty string if none is recorded
 * @since 0.2.0
 */
public record HistoryEntry(
    long revision,
    Instant at,
    Id id,
    String name,
    Kind kind,
    List<FieldChange> changes,
    String text,
    String cause,
    String actor) {

  /** The ways in which an object can change. */
  public enum Kind {
    /** The object was created. */
    CREATED,
    /** The object was modified. */
    CHANGED,
    /** The object was removed. */
    REMOVED
  }

  /**
   * Creates an entry with an immutable copy of the changes.
   *
   * @param revision the revision of the swarm's state that the event produced
   * @param at the time of the event
   * @param id the id of the service, task or node
   * @param name the name that the object had at that time, such as {@code web.2} for a task
   * @param kind whether the object was created, changed or removed
   * @param changes the changed fields, such as {@code state} from {@code RUNNING} to {@code
   *     FAILED}, or an empty list if the object was created or removed
   * @param text a description of the event for users
   * @param cause the reason for the event, or an empty string if none is recorded
   * @param actor the user, node or component of the swarm (such as {@code scheduler}) that caused
   *     the event, or an empty string if none is recorded
   */
  public HistoryEntry {
    changes = List.copyOf(changes);
  }

  /**
   * Returns a copy of this entry with a different cause.
   *
   * @param newCause the reason for the event, or an empty string for none
   * @return the modified copy
   */
  public HistoryEntry withCause(String newCause) {
    return new HistoryEntry(revision, at, id, name, kind, changes, text, newCause, actor);
  }

  /**
   * Returns a sentence for users, such as {@code web.2 moved from n2 to n3, because node n2 is
   * drained}.
   */
  @Override
  public String toString() {
    return Printable.line(name + " " + text + (cause.isEmpty() ? "" : ", because " + cause));
  }
}
