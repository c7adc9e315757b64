package io.swarm4j.internal.history;

import io.swarm4j.HistoryEntry;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.store.Change;
import io.swarm4j.store.history.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds who has drained a node to what followed from it. The history is read from its end, so the
 * drain itself comes last.
 */
public final class DrainAuthors {
  private final List<HistoryEntry> newestFirst;

  /** By cause, the positions of the entries that have no author yet. */
  private final Map<String, List<Integer>> nameless = new HashMap<>();

  DrainAuthors(List<HistoryEntry> newestFirst) {
    this.newestFirst = newestFirst;
  }

  /** Takes notice of the last entry. */
  void addLast() {
    int index = newestFirst.size() - 1;
    String cause = newestFirst.get(index).cause();
    if (cause.startsWith("node ") && cause.endsWith(" is drained")) {
      nameless.computeIfAbsent(cause, first -> new ArrayList<>()).add(index);
    }
  }

  /** Whether earlier commits add nothing to the entries. */
  boolean areNamed() {
    return nameless.isEmpty();
  }

  /** Adds the names if nodes are drained from this commit on. */
  void name(Step step, List<Change> changes) {
    if (nameless.isEmpty()) {
      return;
    }
    for (Change change : changes) {
      if (change.after() instanceof Node node && isBegin(change, node)) {
        String cause = "node " + node.hostname() + " is drained"; // as the engine gives it
        List<Integer> indexes = nameless.remove(cause);
        String actor = step.authorOf(node.id());
        if (indexes != null && !actor.isEmpty()) {
          indexes.forEach(
              index ->
                  newestFirst.set(index, newestFirst.get(index).withCause(cause + " by " + actor)));
        }
      }
    }
  }

  private static boolean isBegin(Change change, Node node) {
    return node.spec().availability() == Availability.DRAIN
        && !(change.before() instanceof Node old
            && old.spec().availability() == Availability.DRAIN);
  }
}
