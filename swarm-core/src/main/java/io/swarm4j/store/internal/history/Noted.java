package io.swarm4j.store.internal.history;

import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The changes of one commit that belong in the swarm's change history. They are kept in memory in
 * this form until the history compresses them.
 *
 * @param changes all changes that are {@linkplain Undo#isOfNote relevant to the history}, and
 *     possibly other task changes. The list is empty if no change is relevant
 * @param weight the estimated size of the changes, where one task update counts as 1
 */
public record Noted(List<Change> changes, int weight) {
  private static final Noted NOTHING = new Noted(List.of(), 0);

  /**
   * The minimum estimated size of a change to a service, node or volume in the change history. The
   * unit is the size of one task update.
   */
  private static final int WEIGHT_OF_OTHERS = 16;

  /**
   * The estimated space that a task deletion takes in the change history, where a task update
   * counts as 1. The history stores the data needed to undo each change, and a deletion needs more
   * of that data.
   */
  private static final int WEIGHT_OF_DELETED = 3;

  /**
   * Selects the changes of a commit that are worth keeping in the swarm's history, and estimates
   * how much space they take there.
   *
   * @param payload a function that returns how many bytes of text and other content the history
   *     must keep for a change
   */
  public static Noted of(List<Change> all, ToLongFunction<Change> payload) {
    List<Change> ofNote = all.stream().filter(Undo::isOfNote).toList();
    int weight = 0;
    for (Change change : ofNote) {
      weight +=
          change.latest() instanceof Task
              ? weightOfTask(change)
              : weightOfOther(payload.applyAsLong(change));
    }
    return new Noted(ofNote, weight);
  }

  /**
   * Prepares a commit that changes only tasks for the change history. Large commits are usually of
   * this kind.
   *
   * <p>To avoid examining every change, this method does not filter out the irrelevant ones. It
   * also estimates the total size by assuming that each change is as large as the last one.
   */
  public static Noted ofTasks(List<Change> all) {
    return all.stream().anyMatch(Undo::isOfNote)
        ? new Noted(all, all.size() * weightOfTask(all.getLast()))
        : NOTHING;
  }

  private static int weightOfOther(long bytes) {
    return (int) Math.max(WEIGHT_OF_OTHERS, bytes / Chronicle.BYTES_PER_CHANGE);
  }

  private static int weightOfTask(Change change) {
    return change.after() == null ? WEIGHT_OF_DELETED : 1;
  }
}
