package io.swarm4j.store.internal.history;

import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.Authored;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of several consecutive commits in the change history. Each commit is called a
 * step.
 *
 * <p>Task changes are not stored commit by commit. Instead, all tasks that changed in the same way
 * form one group, which minimizes both the size and the encoding time.
 *
 * @param heads the revision and time of each commit, oldest first
 * @param tasks the task changes, grouped by the kind of change
 * @param others the authors and the changes of objects other than tasks, for the commits that have
 *     any
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never modified or compared.
record Steps(byte[] heads, List<Tasks> tasks, List<Others> others) {
  private static final int ROOM_FOR_OTHERS = 1024;

  /**
   * The undo data of tasks that all changed in the same way, in any of these commits.
   *
   * @param counts pairs of a commit's position in the run of commits and the number of these tasks
   *     that the commit changed
   * @param own the concatenated per-task data that {@code undo} needs
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Tasks(TaskUndo undo, byte[] counts, byte[] own) {}

  /**
   * The history data of one commit, apart from its changes to tasks.
   *
   * @param step the position of the commit in this sequence of commits
   * @param authors the users or clients that requested the commit
   * @param undos the operations that undo the commit's changes to objects other than tasks
   */
  record Others(int step, List<Authored> authors, List<ObjectUndo> undos) {}

  /** Returns the approximate encoded size, in bytes. */
  int bytes() {
    int sum = ROOM_FOR_OTHERS + heads.length;
    for (Tasks alike : tasks) {
      sum += alike.counts.length + alike.own.length;
    }
    return sum;
  }

  /**
   * Decodes this compact form of the change history into one {@code Step} for each commit, oldest
   * first.
   */
  List<Step> each() {
    List<Step> steps = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(heads); in.hasRemaining(); ) {
      steps.add(new Step(in.getLong(), PackedBuffer.time(in), List.of(), new ArrayList<>()));
    }
    for (Others other : others) {
      Step step = steps.get(other.step);
      List<Undo> undos = new ArrayList<>(other.undos);
      steps.set(other.step, new Step(step.revision(), step.at(), other.authors, undos));
    }
    for (Tasks alike : tasks) {
      int at = 0;
      for (ByteBuffer in = ByteBuffer.wrap(alike.counts); in.hasRemaining(); ) {
        List<Undo> undos = steps.get(in.getInt()).undos();
        ByteBuffer own = ByteBuffer.wrap(alike.own, at, in.getInt() * alike.undo.length());
        at = own.limit();
        undos.add(objects -> {
          for (ByteBuffer each = own.duplicate(); each.hasRemaining(); ) {
            alike.undo.takeBack(each, objects);
          }
        });
      }
    }
    return steps;
  }

  /**
   * Encodes a sequence of commits as one {@link Steps} record, the compact form in which the
   * history stores them.
   */
  static final class Writer {
    private final PackedBuffer heads = new PackedBuffer();
    private final Group<TaskUndo.Created> created = new Group<>(new TaskUndo.Created(), 0);
    private final Map<TaskWas, Group<TaskUndo.Changed>> changed = new LinkedHashMap<>();
    private final Map<TaskUndo.Deleted, Group<TaskUndo.Deleted>> deleted = new LinkedHashMap<>();
    private final List<Others> others = new ArrayList<>();
    private @Nullable Group<TaskUndo.Changed> lastChanged;
    private @Nullable Group<TaskUndo.Deleted> lastDeleted;
    private int step;
    private int changes; // The number of changes in the current commit.

    /** Appends a commit, keeping only the changes that are relevant to the history. */
    void add(long revision, Instant at, List<Authored> authors, List<Change> made) {
      changes = made.size();
      heads.add(revision).add(at);
      List<ObjectUndo> undos = new ArrayList<>();
      for (Change change : made) {
        if (!Undo.isOfNote(change)) {
          continue;
        }
        if (change.after() instanceof Task task) {
          if (change.before() instanceof Task before) {
            changed(before, task);
          } else {
            TaskUndo.Created.write(task, created.next(step));
          }
        } else if (change.before() instanceof Task task) {
          deleted(task);
        } else {
          undos.add(ObjectUndo.of(change));
        }
      }
      if (!undos.isEmpty() || !authors.isEmpty()) {
        others.add(new Others(step, authors, undos));
      }
      step++;
    }

    private void changed(Task before, Task after) {
      Group<TaskUndo.Changed> group = lastChanged;
      if (group == null || !group.undo.was().isLike(before, after)) {
        group =
            changed.computeIfAbsent(
                TaskWas.of(before, after),
                was -> new Group<>(new TaskUndo.Changed(was), changes / (1 + changed.size())));
        lastChanged = group;
      }
      group.undo.write(before, group.next(step));
    }

    private void deleted(Task task) {
      Group<TaskUndo.Deleted> group = lastDeleted;
      if (group == null || !group.undo.isLike(task)) {
        group =
            deleted.computeIfAbsent(
                TaskUndo.Deleted.of(task),
                undo -> new Group<>(undo, changes / (1 + deleted.size())));
        lastDeleted = group;
      }
      TaskUndo.Deleted.write(task, group.next(step));
    }

    Steps steps() {
      List<Tasks> tasks = new ArrayList<>();
      if (!created.isEmpty()) {
        tasks.add(created.tasks());
      }
      changed.values().forEach(group -> tasks.add(group.tasks()));
      deleted.values().forEach(group -> tasks.add(group.tasks()));
      return new Steps(heads.toByteArray(), tasks, others);
    }
  }

  private static final class Group<U extends TaskUndo> {
    private final U undo;
    private final PackedBuffer counts = new PackedBuffer();
    private final PackedBuffer own;
    private int step;
    private int count;

    /**
     * Creates an empty group for the undo data of tasks that changed in the same way.
     *
     * @param tasks the expected number of tasks, which determines the initial size of the buffer
     */
    Group(U undo, int tasks) {
      this.undo = undo;
      this.own = new PackedBuffer(tasks * undo.length());
    }

    boolean isEmpty() {
      return count == 0 && counts.isEmpty();
    }

    /**
     * Adds a task to this group of tasks that changed in the same way. Returns the buffer to which
     * the caller must append the data for undoing that task's change.
     *
     * @param ofStep the index of the commit that changed the task
     */
    PackedBuffer next(int ofStep) {
      if (ofStep != step) {
        endStep();
        step = ofStep;
      }
      count++;
      return own;
    }

    private void endStep() {
      if (count > 0) {
        counts.add(step).add(count);
        count = 0;
      }
    }

    Tasks tasks() {
      endStep();
      return new Tasks(undo, counts.toByteArray(), own.toByteArray());
    }
  }
}
