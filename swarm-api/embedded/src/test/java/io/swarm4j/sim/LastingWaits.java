package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.sim.ConfirmedRows.Access;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Flaw;
import io.swarm4j.sim.ConfirmedRows.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Judges each wait that lasts. A task may wait for a volume only for one of the listed {@link Cause
 * causes}, which this class derives from {@link ConfirmedRows} and never from the task's message.
 */
final class LastingWaits {
  /** The time that the swarm gets to notice a change, which covers a node's missed heartbeats. */
  private static final Duration LASTING = Duration.ofSeconds(40);

  /** The reasons for which a wait is right, in the order in which they are tried. */
  enum Cause {
    /** No machine can take any task. */
    NO_MACHINE,
    /** A restored swarm or a new leader gives a node its time to register. */
    LATE_NODE,
    /** The task's confirmed rows or an accepted copy are unavailable. */
    DATA_UNAVAILABLE,
    /** The task's confirmed rows or accepted copies are on several machines. */
    DATA_ON_SEVERAL_MACHINES,
    /** A copy without rows was assigned for writing, and the swarm cannot know that it is empty. */
    WRITABLE_COPY,
    /** A reader waits for a copy that was only read, because an operator may have filled it. */
    COPY_OF_READERS,
    /**
     * A restore has lost the decision about a volume, so the swarm cannot tell the current copy.
     */
    DECISION_LOST_IN_RESTORE,
    /** Several copies have been written, and a restored swarm had yet to learn of one of them. */
    DIVERGED_COPIES,
    /**
     * The task has no rows, but its slot number has used a written copy that nobody has given up.
     */
    LEFTOVER_COPY
  }

  /** The causes of the waits that have lasted. */
  final Set<Cause> causes = EnumSet.noneOf(Cause.class);

  /** The volumes of which a restore has lost a move or a release. */
  final Set<String> undecided = new HashSet<>();

  boolean hasJudged;
  private final ConfirmedRows rows;
  private final Map<String, Duration> waitingSince = new HashMap<>();
  private final Map<String, Duration> lastJustified = new HashMap<>();

  LastingWaits(ConfirmedRows rows) {
    this.rows = rows;
  }

  List<Task> waiting() {
    return rows.view().tasks().stream()
        .filter(task -> task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING))
        .filter(task ->
            TaskWaits.isWaitingForVolume(task)
                || TaskWaits.isUnschedulable(task)
                || task.status().reason() instanceof Reason.AwaitingPredecessor)
        .toList();
  }

  void tick() {
    Duration now = rows.sim.elapsed();
    Set<String> slots = new HashSet<>();
    for (Task task : waiting()) {
      String slot = task.serviceId() + "." + task.slot();
      slots.add(slot);
      boolean lasts =
          now.minus(waitingSince.computeIfAbsent(slot, any -> now)).compareTo(LASTING) >= 0;
      Cause cause = cause(task);
      hasJudged |= lasts;
      if (cause != null) {
        lastJustified.put(slot, now);
        if (lasts) {
          causes.add(cause);
        }
      } else if (lasts
          && now.minus(lastJustified.getOrDefault(slot, Duration.ZERO)).compareTo(LASTING) >= 0) {
        rows.found(Flaw.NEEDLESS_WAIT, rows.view().nameOf(task) + ": " + task.status().err());
      }
    }
    waitingSince.keySet().retainAll(slots);
  }

  private Cause cause(Task task) {
    if (rows.sim.cluster().machines().stream().noneMatch(rows::isAvailable)) {
      return Cause.NO_MACHINE;
    } else if (rows.limits.lateNodes.areAwaited() || awaitsUnregisteredPredecessor(task)) {
      return Cause.LATE_NODE;
    } else if (!rows.requires(task)) {
      return null;
    }
    List<Access> accesses = rows.accesses(task, rows.view().specOf(task));
    List<Copy> copies = new ArrayList<>();
    for (Access access : accesses) {
      if (!rows.expected(access).stream().allMatch(rows::exists)) {
        return Cause.DATA_UNAVAILABLE;
      }
      rows.expected(access).forEach(row -> copies.add(new Copy(row.volume(), row.machine())));
    }
    copies.addAll(
        used(accesses, (access, use) -> use.access().slot() == access.slot()).stream()
            .filter(rows.accepted::contains)
            .toList());
    if (!copies.stream().allMatch(this::isAvailable)) {
      return Cause.DATA_UNAVAILABLE;
    } else if (areApart(copies)) {
      return Cause.DATA_ON_SEVERAL_MACHINES;
    }
    copies.addAll(
        used(accesses, (access, use) -> use.access().writable() && mayBeData(access, use)));
    if (areApart(copies) || !copies.stream().allMatch(this::isAvailable)) {
      return Cause.WRITABLE_COPY;
    }
    copies.addAll(used(accesses, (access, use) -> !access.writable() && mayBeData(access, use)));
    if (areApart(copies) || !copies.stream().allMatch(this::isAvailable)) {
      return Cause.COPY_OF_READERS;
    }
    if (accesses.stream().anyMatch(access -> undecided.contains(access.volume()))) {
      return Cause.DECISION_LOST_IN_RESTORE;
    } else if (accesses.stream().anyMatch(rows.limits::mayHaveDiverged)) {
      return Cause.DIVERGED_COPIES;
    }
    return accesses.stream().anyMatch(rows.limits::hasLeftover) ? Cause.LEFTOVER_COPY : null;
  }

  private boolean awaitsUnregisteredPredecessor(Task task) {
    Task former =
        task.status().reason() instanceof Reason.AwaitingPredecessor reason
            ? rows.view().task(reason.predecessor())
            : null;
    Node node = former == null ? null : rows.view().node(former.nodeId());
    return node != null && node.status().state() == Node.NodeState.UNKNOWN;
  }

  /**
   * Checks whether a copy can be meant by a task. That is so for the same slot number, and for any
   * number of another service as long as the task's own number has no rows.
   */
  private boolean mayBeData(Access access, Use use) {
    return use.access().slot() == access.slot()
        || (access.slot() == 1
            && !use.access().service().equals(access.service())
            && rows.rowsOf(access.volume(), 1).isEmpty());
  }

  private List<Copy> used(List<Access> accesses, BiPredicate<Access, Use> test) {
    return rows.uses.stream()
        .filter(use ->
            accesses.stream()
                .anyMatch(access ->
                    access.volume().equals(use.access().volume()) && test.test(access, use)))
        .map(use -> new Copy(use.access().volume(), use.machine()))
        .toList();
  }

  private boolean isAvailable(Copy copy) {
    return rows.isAvailable(copy.machine())
        && rows.content(copy.machine(), copy.volume()) != null
        && !rows.lost.contains(copy);
  }

  private static boolean areApart(List<Copy> copies) {
    return copies.stream().map(Copy::machine).distinct().count() > 1;
  }
}
