package io.swarm4j.store.internal.history;

import io.swarm4j.store.Change;
import io.swarm4j.store.internal.Authored;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A commit of the change history that is not yet encoded compactly. It is the head of a linked list
 * of such commits, newest first.
 *
 * @param weight the estimated size of this commit and all earlier commits in the list
 * @param first the time of the oldest commit in the list
 */
record UnpackedSteps(
    long revision,
    Instant at,
    List<Authored> authors,
    List<Change> changes,
    @Nullable UnpackedSteps before,
    int weight,
    Instant first) {

  static UnpackedSteps after(
      @Nullable UnpackedSteps before,
      long revision,
      Instant at,
      List<Authored> authors,
      Noted noted) {
    int weight = noted.weight() + (before == null ? 0 : before.weight);
    Instant first = before == null ? at : before.first;
    return new UnpackedSteps(revision, at, authors, noted.changes(), before, weight, first);
  }

  PackedSteps pack() {
    Deque<UnpackedSteps> oldestFirst = new ArrayDeque<>();
    for (UnpackedSteps each = this; each != null; each = each.before) {
      oldestFirst.push(each);
    }
    Steps.Writer writer = new Steps.Writer();
    oldestFirst.forEach(each -> writer.add(each.revision, each.at, each.authors, each.changes));
    return PackedSteps.of(revision, at, writer.steps());
  }
}
