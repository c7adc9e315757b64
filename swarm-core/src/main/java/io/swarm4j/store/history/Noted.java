package io.swarm4j.store.history;

import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * What a chronicle holds on to of a commit, until it is packed.
 *
 * @param changes all that are {@link Undo#isOfNote of note}, and perhaps other ones of tasks; empty
 *     if none is of note
 * @param weight the room that they take, in changes of tasks
 */
public record Noted(List<Change> changes, int weight) {
  private static final Noted NOTHING = new Noted(List.of(), 0);

  /** As many changes of tasks take the room of one of a service or node. */
  private static final int WEIGHT_OF_OTHERS = 16;

  /** The same for a task that was deleted, of which more is kept. */
  private static final int WEIGHT_OF_DELETED = 3;

  /**
   * Of any changes.
   *
   * @param payload the bytes of texts and contents that a change brings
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
   * Of changes of tasks alone, as large commits have them, without a look at each: most are like
   * the last.
   */
  public static Noted ofTasks(List<Change> all) {
    return all.stream().anyMatch(Undo::isOfNote)
        ? new Noted(all, all.size() * weightOfTask(all.get(all.size() - 1)))
        : NOTHING;
  }

  private static int weightOfOther(long bytes) {
    return (int) Math.max(WEIGHT_OF_OTHERS, bytes / Chronicle.BYTES_PER_CHANGE);
  }

  private static int weightOfTask(Change change) {
    return change.after() == null ? WEIGHT_OF_DELETED : 1;
  }
}
