package io.swarm4j;

import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Id;
import java.time.Instant;
import java.util.List;

/**
 * One thing that happened to a service, task or node.
 *
 * @param revision the revision of the swarm's state that it led to
 * @param at when it happened
 * @param id the service, task or node
 * @param name its name at that time, such as {@code web.2} for a task
 * @param kind what happened
 * @param changes what changed, such as {@code state} from {@code RUNNING} to {@code FAILED}; empty
 *     for what was created or removed
 * @param text what happened, in words
 * @param cause why; empty if there is nothing to say
 * @param actor who did it: a user, a node, or a part of the engine such as {@code scheduler}; empty
 *     if no actor is named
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

  /** What can happen to a thing. */
  public enum Kind {
    /** It is new. */
    CREATED,
    /** It has changed. */
    CHANGED,
    /** It is gone. */
    REMOVED
  }

  public HistoryEntry {
    changes = List.copyOf(changes);
  }

  /** The same with another cause. */
  public HistoryEntry withCause(String newCause) {
    return new HistoryEntry(revision, at, id, name, kind, changes, text, newCause, actor);
  }

  /** A sentence, such as {@code web.2 moved from n2 to n3, because node n2 is drained}. */
  @Override
  public String toString() {
    return name + " " + text + (cause.isEmpty() ? "" : ", because " + cause);
  }
}
