package io.swarm4j;

import io.swarm4j.model.FieldChange;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The difference in one service, node or slot between two past states, as {@link
 * History#between(long, long)} reports it.
 *
 * @param subject the type of the object that differs
 * @param name the name of the object, such as {@code web.2} for a task
 * @param kind whether the object was created, changed or removed
 * @param changes the fields that differ, or an empty list if the object was created or removed
 * @since 0.2.0
 */
public record HistoryDifference(
    Subject subject, String name, HistoryEntry.Kind kind, List<FieldChange> changes) {

  /** The types of objects that the history compares. */
  public enum Subject {
    /** The difference concerns a service. */
    SERVICE,
    /** The difference concerns a node. */
    NODE,
    /** The difference concerns the task of a slot. */
    TASK
  }

  /**
   * Creates a difference with an immutable copy of the changes.
   *
   * @param subject the type of the object that differs
   * @param name the name of the object, such as {@code web.2} for a task
   * @param kind whether the object was created, changed or removed
   * @param changes the fields that differ, or an empty list if the object was created or removed
   */
  public HistoryDifference {
    changes = List.copyOf(changes);
  }

  /** Returns a one-line description for users, such as {@code web.2: node: n2 -> n3}. */
  @Override
  public String toString() {
    return switch (kind) {
      case CREATED -> name + " is new";
      case REMOVED -> name + " is gone";
      case CHANGED ->
          name
              + ": "
              + changes.stream().map(FieldChange::toString).collect(Collectors.joining(", "));
    };
  }
}
