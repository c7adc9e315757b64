package io.swarm4j.internal.history;

import io.swarm4j.HistoryEntry;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.history.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds the name of the user who drained a node to each history entry that the drain caused. The
 * history is read from newest to oldest, so such an entry is read before the commit that names the
 * user. This class remembers the entry, and adds the name when that commit is reached.
 */
public final class DrainAuthors {
  private final List<HistoryEntry> newestFirst;

  /**
   * The history entries that a node drain caused, and that do not yet name the user who drained the
   * node. The key is the text of the cause, such as {@code node w1 is drained}, and the value lists
   * indexes into {@code newestFirst}.
   */
  private final Map<String, List<Integer>> entriesWithoutAuthor = new HashMap<>();

  DrainAuthors(List<HistoryEntry> newestFirst) {
    this.newestFirst = newestFirst;
  }

  /**
   * Checks whether a node drain caused the last entry of {@code newestFirst}. If so, records the
   * entry's index, so that {@link #name} can later add the user who started the drain to that
   * entry.
   */
  void addLast() {
    int index = newestFirst.size() - 1;
    String cause = newestFirst.get(index).cause();
    if (cause.startsWith("node ") && cause.endsWith(" is drained")) {
      entriesWithoutAuthor.computeIfAbsent(cause, _ -> new ArrayList<>()).add(index);
    }
  }

  /**
   * Returns whether the commit that started the drain has been found for every history entry that a
   * node drain caused. If so, no older commits need to be read to find out who drained the nodes.
   */
  boolean areNamed() {
    return entriesWithoutAuthor.isEmpty();
  }

  /**
   * Adds the name of the user who drained a node to the history entries that the drain caused. Only
   * drains that began in the given commit are handled, and the name is that of the commit's author.
   */
  void name(Step step, List<Change> changes) {
    if (entriesWithoutAuthor.isEmpty()) {
      return;
    }
    for (Change change : changes) {
      if (change.after() instanceof Node node && isBegin(change, node)) {
        // History entries are looked up by this text, so it must equal the cause that the
        // orchestrator records for a drain.
        String cause = "node " + node.hostname() + " is drained";
        List<Integer> indexes = entriesWithoutAuthor.remove(cause);
        String actor = step.authorOf(node.id());
        if (indexes != null && !actor.isEmpty()) {
          indexes.forEach(index ->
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
