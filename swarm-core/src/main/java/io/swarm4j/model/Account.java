package io.swarm4j.model;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * A human-readable explanation of the state of a task, service, node or volume. It gives the
 * desired state, the current state, the reasons for any difference, and the action that the swarm
 * is taking. {@link #toString} joins these parts into the sentence that is shown to users.
 *
 * @param name the name of the object, such as {@code web.4}
 * @param wanted the desired state, or an empty string if {@code present} already covers it
 * @param present the current state
 * @param doing the action that the swarm is taking, or a statement that nothing is left to do
 * @param since the time at which the current situation began
 * @param problems the reasons why the object is not in its desired state, and any other problems
 * @since 0.2.0
 */
public record Account(
    String name,
    String wanted,
    String present,
    String doing,
    Instant since,
    List<String> problems) {

  /**
   * Creates an explanation with an immutable copy of the problems.
   *
   * @param name the name of the object, such as {@code web.4}
   * @param wanted the desired state, or an empty string if {@code present} already covers it
   * @param present the current state
   * @param doing the action that the swarm is taking, or a statement that nothing is left to do
   * @param since the time at which the current situation began
   * @param problems the reasons why the object is not in its desired state, and any other problems
   */
  public Account {
    problems = List.copyOf(problems);
  }

  /** Returns the whole explanation as one sentence for users. */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>(List.of(wanted, present));
    parts.add(doing + " (since " + since.truncatedTo(ChronoUnit.SECONDS) + ")");
    parts.addAll(problems);
    parts.removeIf(String::isEmpty);
    return name + ": " + String.join("; ", parts);
  }
}
