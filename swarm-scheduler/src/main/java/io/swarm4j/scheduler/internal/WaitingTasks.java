package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.State;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of the tasks of one service and spec version that are waiting for a node.
 *
 * <p>Once a task cannot be placed, this class caches which filter rejects each node. After that,
 * only the nodes that change are evaluated again, and placement is attempted only on the nodes that
 * pass.
 */
final class WaitingTasks {
  private static final int SPARSE = 64;

  final TaskGroup group;
  private TaskId[] ids = new TaskId[4];
  private int head;
  private int tail;
  private int firstStaleStatus;
  private int alive;

  private boolean assessed;
  private byte[] verdicts = new byte[0];
  private Refusals refusals;
  private int[] open = new int[4];
  private int openCount;
  private boolean stale;
  private String text = "";
  private Reason.NoSuitableNode reason = new Reason.NoSuitableNode(List.of());

  /**
   * The value of {@link ClusterModel#situationOf} when no node could take this group's tasks. If
   * the current value differs, something that affects the group's placement rules has changed since
   * then.
   */
  long situation;

  /**
   * The sequence number of this group among the unschedulable groups. A lower number means that the
   * group has waited longer.
   */
  long ticket;

  /** Whether this group is queued for placement. */
  boolean isQueued;

  /**
   * Whether these tasks are queued for a status update. The update writes into each task why it
   * cannot be scheduled yet.
   */
  boolean isQueuedForStatusUpdate;

  WaitingTasks(TaskGroup group, Checks checks) {
    this.group = group;
    this.refusals = new Refusals(checks);
  }

  void add(TaskId id) {
    if (tail == ids.length) {
      if (head > tail / 2) {
        moveToFront();
      } else {
        ids = Arrays.copyOf(ids, tail * 2);
      }
    }
    ids[tail++] = id;
    alive++;
  }

  private void moveToFront() {
    System.arraycopy(ids, head, ids, 0, tail - head);
    Arrays.fill(ids, tail - head, tail, null);
    firstStaleStatus = Math.max(0, firstStaleStatus - head);
    tail -= head;
    head = 0;
  }

  /**
   * Records that a queued task no longer needs a node, although this queue did not place it. The
   * task's id stays in the queue for now. Such ids are removed together once enough of them have
   * accumulated.
   */
  void left(Predicate<TaskId> isWaiting) {
    alive--;
    if (tail - head > 2 * alive + SPARSE) {
      int kept = 0;
      int keptTold = 0;
      for (int i = head; i < tail; i++) {
        if (isWaiting.test(ids[i])) {
          keptTold += i < firstStaleStatus ? 1 : 0;
          ids[kept++] = ids[i];
        }
      }
      Arrays.fill(ids, kept, tail, null);
      head = 0;
      tail = kept;
      firstStaleStatus = keptTold;
    }
  }

  /** Checks whether no task of the group is waiting any more. */
  boolean isDone() {
    return alive == 0;
  }

  boolean isEmpty() {
    return head == tail;
  }

  /**
   * Fills {@code into} with the tasks at the head of the queue, without removing them. An element
   * is null if its task is no longer waiting or the queue is shorter.
   */
  void read(State state, @Nullable Task[] into) {
    for (int i = 0; i < into.length; i++) {
      Task task = head + i < tail ? state.task(ids[head + i]) : null;
      into[i] = task != null && SchedulingState.of(task) == SchedulingState.WAITING ? task : null;
    }
  }

  /**
   * Returns up to {@code most} task ids from the head of the queue. Some of these tasks may no
   * longer be waiting.
   */
  List<@Nullable TaskId> first(int most) {
    return Arrays.asList(ids).subList(head, Math.min(tail, head + most));
  }

  /**
   * Removes the first task from the queue after it has been placed. Do not also call {@link #left}
   * for that task.
   */
  void placed() {
    skip();
    alive--;
  }

  /**
   * Removes the first task from the queue without assigning it to a node. The count of waiting
   * tasks stays the same, because {@link #left} decrements it when a task stops waiting.
   */
  void skip() {
    ids[head++] = null;
    firstStaleStatus = Math.max(firstStaleStatus, head);
  }

  /** Checks whether the filter results of all nodes are cached. */
  boolean isAssessed() {
    return assessed;
  }

  /** Discards the cached filter results of all nodes. */
  void forgetVerdicts() {
    assessed = false;
    openCount = 0;
  }

  /**
   * Runs the scheduler's filters on every node, and caches which nodes can take the tasks of this
   * group.
   */
  void assess(Checks checks, int slots) {
    assessed = true;
    verdicts = new byte[slots];
    refusals = new Refusals(checks);
    openCount = 0;
    for (int slot = 0; slot < slots; slot++) {
      verdicts[slot] = (byte) Checks.ABSENT;
      reassess(checks, slot);
    }
    forgetOpen();
    stale = true;
  }

  /**
   * Runs the placement filters for these waiting tasks again on a node that has changed. If the
   * node now passes all filters, it becomes a candidate for the tasks.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  void reassess(Checks checks, int slot) {
    if (slot >= verdicts.length) {
      int before = verdicts.length;
      verdicts = Arrays.copyOf(verdicts, Math.max(slot + 1, before * 2));
      Arrays.fill(verdicts, before, verdicts.length, (byte) Checks.ABSENT);
    }
    int before = verdicts[slot];
    int now = checks.firstRefusal(group, slot);
    if (now == before) {
      return;
    }
    verdicts[slot] = (byte) now;
    refusals.count(before, -1);
    refusals.count(now, 1);
    stale = true;
    if (now == Checks.PASS) {
      if (openCount == open.length) {
        open = Arrays.copyOf(open, openCount * 2);
      }
      open[openCount++] = slot;
    }
  }

  /**
   * Returns the {@link NodeTable} indexes of the nodes that pass the filters. Only the first {@link
   * #openCount} entries are valid.
   */
  int[] open() {
    return open;
  }

  int openCount() {
    return openCount;
  }

  /**
   * Ends a round of placement, in which the candidate nodes were given as many tasks as fit. Runs
   * the filters on those nodes again, caches the results, and clears the list of candidates.
   */
  void close(Checks checks) {
    int tried = openCount;
    openCount = 0;
    for (int i = 0; i < tried; i++) {
      verdicts[open[i]] = (byte) Checks.ABSENT;
      reassess(checks, open[i]);
    }
    forgetOpen();
  }

  /**
   * Clears the list of the nodes that pass the placement filters. The list is normally empty after
   * a placement has failed, but a filter with inconsistent results can leave nodes in it. Such a
   * node is evaluated again only when the node changes.
   */
  private void forgetOpen() {
    for (int i = 0; i < openCount; i++) {
      verdicts[open[i]] = (byte) Checks.ABSENT;
    }
    openCount = 0;
  }

  /**
   * Updates the reason why no node is suitable for these tasks, if the results of the scheduling
   * filters have changed. Returns whether any of the tasks does not show the current reason in its
   * status yet.
   */
  boolean refresh() {
    if (stale) {
      stale = false;
      Reason.NoSuitableNode newReason = refusals.reason();
      String newText = Refusals.text(newReason);
      if (!newText.equals(text)) {
        text = newText;
        reason = newReason;
        firstStaleStatus = head;
      }
    }
    return firstStaleStatus < tail;
  }

  String text() {
    return text;
  }

  Reason.NoSuitableNode reason() {
    return reason;
  }

  boolean hasStaleStatus() {
    return firstStaleStatus < tail;
  }

  /**
   * Returns the next waiting task whose status does not yet say why no node accepts it. The caller
   * must update that status, because the next call returns the following task.
   */
  TaskId nextWithStaleStatus() {
    return ids[firstStaleStatus++];
  }
}
