package io.swarm4j.sim;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.sim.ConfirmedRows.Access;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Row;
import io.swarm4j.sim.ConfirmedRows.Use;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes the causes of the limits that {@code docs/volumes.md} states, so that the checker
 * excuses no seed by its number. Like {@link ConfirmedRows}, this class knows only the history of
 * the disks, the tasks and the users' requests.
 */
final class KnownLimits {
  private record Slot(String volume, int number) {
    static Slot of(Row row) {
      return new Slot(row.volume(), row.slot());
    }
  }

  final LateNodes lateNodes;
  private final ConfirmedRows rows;

  /**
   * Each use that a copy has had since a user last gave it up, oldest first. A restore can undo a
   * release.
   */
  private final Set<Use> formerUses = new LinkedHashSet<>();

  private final Set<Use> givenUpUses = new LinkedHashSet<>();

  /** The services and jobs that have ever been assigned each copy for writing. */
  private final Map<Copy, Set<String>> writers = new HashMap<>();

  private final Map<Slot, String> latestWriters = new HashMap<>();

  /** The rows that a restored swarm has overlooked, until a user decides about them. */
  private final List<Row> overlooked = new ArrayList<>();

  /** The overlooked rows against which a task has decided, because it only prefers its data. */
  private final Set<Row> passedOver = new HashSet<>();

  /** The copies that have diverged, because a writer has started before a node had registered. */
  private final Set<Copy> diverged = new HashSet<>();

  private boolean hasReleased;

  /** The copies that were missing when a task that only prefers its data was prepared. */
  private final Set<Copy> preparedWithout = new HashSet<>();

  private final Set<TaskId> haveWaited = new HashSet<>();
  private final Set<TaskId> waitedAtRelease = new HashSet<>();

  /** The tasks that had their node, but had yet to start, when a writer's slots changed. */
  private final Set<TaskId> placedForOtherSlots = new HashSet<>();

  /** The machines that were late when each task was assigned to its node. */
  private final Map<TaskId, Set<String>> lateAtAssignment = new HashMap<>();

  KnownLimits(ConfirmedRows rows, SimulatedCluster cluster) {
    this.rows = rows;
    lateNodes = new LateNodes(cluster);
    cluster.supervision().onCommit(this::committed);
  }

  private void committed(Commit commit) {
    for (Change change : commit.changes()) {
      if (!(change.after() instanceof Task task)
          || !task.holdsNode()
          || task.state().isBefore(TaskState.ASSIGNED)) {
        continue;
      }
      lateAtAssignment.computeIfAbsent(task.id(), any -> lateNodes.machines());
      if (!rows.requires(task)) {
        String machine = rows.sim.cluster().machineOf(task.nodeId());
        rows.accesses(task, commit.after().specOf(task)).stream()
            .map(access -> new Copy(access.volume(), machine))
            .filter(rows.lost::contains)
            .forEach(preparedWithout::add);
      }
    }
  }

  void observe(List<Row> confirmed) {
    rows.view().tasks().stream()
        .filter(TaskWaits::isWaitingForVolume)
        .forEach(task -> haveWaited.add(task.id()));
    formerUses.addAll(rows.uses);
    for (Use use : rows.uses) {
      if (use.access().writable()) {
        writers.computeIfAbsent(use.copy(), any -> new HashSet<>()).add(use.access().service());
      }
    }
    lateNodes.observe(confirmed, rows.uses);
  }

  void slotsChanged() {
    rows.view().tasks().stream()
        .filter(task -> task.holdsNode() && task.state().isBefore(TaskState.STARTING))
        .forEach(task -> placedForOtherSlots.add(task.id()));
  }

  /**
   * Records the start of a service's writer.
   *
   * @param excused whether the swarm {@linkplain #mayOverlook may overlook} the lacking rows
   */
  void writerStarted(Use use, boolean requires, List<Row> lacking, boolean excused) {
    Access access = use.access();
    Set<Integer> found = rows.content(use.machine(), access.volume());
    latestWriters.put(new Slot(access.volume(), access.slot()), access.service());
    overlooked.removeIf(row -> found.contains(row.id()) && row.slot() == access.slot());
    if (excused) {
      overlooked.addAll(lacking);
    }
    if (excused || !lateNodes.haveAllRegistered()) {
      lacking.forEach(row -> diverged.addAll(List.of(use.copy(), row.copy())));
    }
    if (!requires) {
      overlooked.stream()
          .filter(row -> row.volume().equals(access.volume()))
          .forEach(passedOver::add);
    }
  }

  /**
   * Records that a user has given up a copy, and returns the overlooked rows that count again.
   * Those are the rows of a copy that has diverged from it.
   */
  List<Row> givenUp(Copy copy) {
    usesOf(copy).forEach(givenUpUses::add);
    formerUses.removeAll(givenUpUses.stream().filter(use -> use.copy().equals(copy)).toList());
    overlooked.removeIf(row -> row.copy().equals(copy));
    diverged.remove(copy);
    preparedWithout.remove(copy);
    hasReleased = true;
    lateNodes.givenUp(copy);
    rows.view().tasksOn(rows.sim.cluster().node(copy.machine())).stream()
        .filter(TaskWaits::isWaitingForVolume)
        .forEach(task -> waitedAtRelease.add(task.id()));
    Map<Integer, Copy> heirs = new HashMap<>();
    overlooked.stream()
        .filter(row -> row.volume().equals(copy.volume()) && !passedOver.contains(row))
        .filter(row -> rows.rowsOf(row.volume(), row.slot()).isEmpty())
        .forEach(row -> heirs.putIfAbsent(row.slot(), row.copy()));
    List<Row> revived =
        overlooked.stream().filter(row -> row.copy().equals(heirs.get(row.slot()))).toList();
    overlooked.removeAll(revived);
    return revived;
  }

  void accepted(Copy to) {
    overlooked.removeIf(row -> row.volume().equals(to.volume()) && !lateNodes.isHidden(row));
  }

  void restored() {
    formerUses.addAll(givenUpUses);
    lateNodes.restored();
  }

  private Stream<Use> usesOf(Copy copy) {
    return formerUses.stream().filter(use -> use.copy().equals(copy));
  }

  private Set<String> writersOf(Copy copy) {
    return writers.getOrDefault(copy, Set.of());
  }

  private Stream<Copy> writtenCopies(String volume) {
    return writers.keySet().stream().filter(copy -> copy.volume().equals(volume));
  }

  /**
   * Checks whether a restored swarm may start a task on a machine without a row. That is so if only
   * a late machine knows of the row, if one of the two machines has missed two restores in a row,
   * or if the copies are those of different services, and either a machine has missed a restore or
   * the copies have diverged. The doctor must name the row's copy once its machine has registered.
   */
  boolean mayOverlook(Row row, TaskId task, Use use) {
    String machine = use.machine();
    String writer = latestWriters.get(Slot.of(row));
    boolean separate =
        (lateNodes.hasBeenLate(machine)
                || lateNodes.hasBeenLate(row.machine())
                || diverged.containsAll(List.of(use.copy(), row.copy())))
            && writersOf(use.copy()).stream().anyMatch(service -> !service.equals(writer));
    boolean assignedFirst =
        lateAtAssignment.getOrDefault(task, Set.of()).contains(row.machine())
            && !writersOf(row.copy()).contains(use.access().service());
    return separate
        || assignedFirst
        || Stream.of(machine, row.machine()).anyMatch(lateNodes::hasMissedTwoRestores)
        || lateNodes.mayOverlook(row, machine);
  }

  /** Checks whether a node may take a volume that has returned for one that a task has created. */
  boolean mayCountAsReplaced(Copy copy) {
    return preparedWithout.contains(copy);
  }

  boolean isOverlooked(Row row) {
    return overlooked.contains(row) || diverged.contains(row.copy());
  }

  /**
   * Checks whether the leader may lack a record of a task's volume, because the node has been
   * unable to report the start. An assignment records the volume, unless the task starts away from
   * its data or was already waiting when a user released that volume.
   */
  boolean isUnknownToLeader(Task task) {
    return (waitedAtRelease.contains(task.id()) || !rows.requires(task))
        && task.state().isBefore(TaskState.STARTING);
  }

  /**
   * Checks whether a follower may start on a copy although it requires rows that are elsewhere. It
   * keeps to a copy that a job has written, and to a node that it got before the writer's slots
   * changed. The swarm must then report the task.
   */
  boolean mayStayApart(TaskId task, Copy copy) {
    return isOfJob(copy) || placedForOtherSlots.contains(task);
  }

  /**
   * Checks whether {@code explain} may not say that a reader has started without a row. A reader
   * that only prefers its data has started on a job's copy, or before the nodes had registered
   * after a restore. Any reader may have kept its copy while the row's copy was lost, or may read a
   * job's own data while no service writes.
   */
  boolean mayNotReport(TaskId task, boolean requires, Copy copy, Row row) {
    return (!requires && (isOfJob(copy) || !lateNodes.haveAllRegistered()))
        || (mayStayApart(task, copy) && rows.lost.contains(row.copy()))
        || (isOnlyOfJob(copy) && !rows.isWritten(row.volume(), row.slot()));
  }

  /** Checks whether the service that wrote a row is gone, and its successor has yet to start. */
  private boolean isWriterGone(Row row) {
    String writer = latestWriters.get(Slot.of(row));
    return writer != null && !exists(writer) && !rows.isWritten(row.volume(), row.slot());
  }

  private boolean isAnyLate() {
    return rows.sim.cluster().machines().stream().anyMatch(lateNodes::hasBeenLate);
  }

  private boolean exists(String service) {
    return rows.view().in(rows.scope.scope()).serviceNamed(service) != null;
  }

  private boolean isOfJob(Copy copy) {
    return rows.uses.stream()
        .anyMatch(use -> use.access().job() && use.access().writable() && use.copy().equals(copy));
  }

  private boolean isOnlyOfJob(Copy copy) {
    return isOfJob(copy) && writersOf(copy).size() == 1;
  }

  /**
   * Checks whether the swarm may have placed a follower without regard to the copy with its rows.
   */
  boolean mayNotFollow(TaskId task, Use use, Copy home) {
    Access access = use.access();
    return haveWaited.contains(task)
        || placedForOtherSlots.contains(task)
        || hasRival(home)
        || (hasCopyOfJob(home) && !rows.isWritten(access.volume(), rows.expectedSlot(access)))
        || isAnyLate()
        || (access.job() && access.writable() && (lateNodes.hasRestored() || isOlder(use, home)));
  }

  /** Checks whether a use began before anything was written to another copy. */
  private boolean isOlder(Use use, Copy other) {
    return formerUses.stream()
        .takeWhile(former -> !(former.access().writable() && former.copy().equals(other)))
        .anyMatch(use::equals);
  }

  /** Checks whether a job has written to another copy of a volume than the given one. */
  private boolean hasCopyOfJob(Copy copy) {
    return writtenCopies(copy.volume()).anyMatch(other -> !other.equals(copy) && isOfJob(other));
  }

  /**
   * Checks whether a follower cannot tell a copy from another one. Either the copies have diverged,
   * or different services have written to them, and one of those services no longer exists.
   */
  private boolean hasRival(Copy copy) {
    Set<String> own = writersOf(copy);
    return hasDiverged(copy.volume())
        || writtenCopies(copy.volume())
            .filter(other -> !other.equals(copy))
            .map(this::writersOf)
            .filter(others -> own.size() > 1 || !others.equals(own))
            .flatMap(others -> Stream.concat(own.stream(), others.stream()))
            .anyMatch(service -> !exists(service));
  }

  /**
   * Checks whether the swarm may take a reader's copy for the data, although a row is elsewhere.
   * The reader then gets no notice.
   */
  boolean maySeemCurrent(String machine, Row row) {
    Copy here = new Copy(row.volume(), machine);
    return rows.lost.contains(row.copy())
        || lateNodes.hasBeenLate(row.machine())
        || (lateNodes.hasBeenLate(machine) && !writersOf(here).isEmpty())
        || hasRival(row.copy())
        || isOnlyOfJob(here)
        || isWriterGone(row);
  }

  /**
   * Checks whether another slot has also written to a row's copy. Such a copy is still claimed, so
   * only the record of its successor shows that the row's slot has left it.
   */
  boolean isInSharedCopy(Row row) {
    return usesOf(row.copy())
        .anyMatch(use -> use.access().writable() && use.access().slot() != row.slot());
  }

  /**
   * Checks whether an accepted copy also has a claim for a row's slot, because another service has
   * left it there or the copies have diverged.
   */
  boolean isReplacedBy(Copy accepted, Row row) {
    String writer = latestWriters.get(Slot.of(row));
    return usesOf(accepted)
        .map(Use::access)
        .filter(access -> access.writable() && access.slot() == row.slot())
        .anyMatch(access -> isAnyLate() || !access.service().equals(writer));
  }

  /** Checks whether a new service may take the slots of a former writer of one of its volumes. */
  boolean mayResumeElsewhere(List<String> volumes) {
    return hasReleased && (volumes.size() > 1 || isAnyLate());
  }

  /**
   * Checks whether several copies have been written, and either one of their machines missed a
   * restore or a writer started without its rows before the nodes had registered.
   */
  boolean mayHaveDiverged(Access access) {
    List<String> machines = writtenCopies(access.volume()).map(Copy::machine).toList();
    return hasDiverged(access.volume())
        || (machines.size() > 1 && machines.stream().anyMatch(lateNodes::hasBeenLate));
  }

  private boolean hasDiverged(String volume) {
    return diverged.stream().anyMatch(copy -> copy.volume().equals(volume));
  }

  /**
   * Checks whether a task has no rows, but its slot number has used a copy that has been written
   * and not given up.
   */
  boolean hasLeftover(Access access) {
    return rows.expected(access).isEmpty()
        && formerUses.stream()
            .filter(use -> use.access().volume().equals(access.volume()))
            .filter(use -> use.access().slot() == access.slot())
            .anyMatch(use -> usesOf(use.copy()).anyMatch(other -> other.access().writable()));
  }
}
