package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges the data on the simulated disks. Each task of a service appends rows to the volumes that
 * it may write, and each task that starts must find the rows that users expect.
 *
 * <p>A writer expects the rows of its slot, and a service that leaves zero replicas must return to
 * the rows that it last confirmed. A reader or a job <em>follows</em> the writer. It expects the
 * rows of the writer's slot with its own number if that slot exists, and otherwise those of the
 * writer's lowest or last slot.
 *
 * <p>This class knows only the disks, the tasks and what users have asked for. It reads none of the
 * swarm's records of volumes. {@link LastingWaits} and {@link ExpectedReports} build on it, and
 * {@link KnownLimits} says what they excuse.
 */
final class ConfirmedRows {
  static final String POLICY = "swarm4j.moves.local-data";

  enum Flaw {
    EMPTY_VOLUME,
    OUTDATED_COPY,
    OUTDATED_SLOT,
    BACKUP_WITHOUT_DATA,
    NEEDLESSLY_APART,
    SECOND_WRITER,
    KILLED_WRITER,
    NEEDLESS_WAIT,
    REFUSED_REMEDY,
    UNREPORTED_LOSS,
    UNREPORTED_READER,
    UNREPORTED_COPY,
    UNREPORTED_BIND_MOUNT,
    UNREPORTED_IMAGE_VOLUME
  }

  /** A confirmed row, with the machine on which users expect it. */
  record Row(int id, String volume, int slot, String machine) {
    Copy copy() {
      return new Copy(volume, machine);
    }
  }

  /**
   * One volume of a task.
   *
   * @param slot the number by which the slots of different services share the volume
   */
  record Access(String service, String volume, int slot, boolean writable, boolean job) {
    boolean follows() {
      return job || !writable;
    }
  }

  /** A copy for which a task has been assigned to a machine. */
  record Use(Access access, String machine) {
    Copy copy() {
      return new Copy(access.volume, machine);
    }
  }

  /** A volume on one machine. */
  record Copy(String volume, String machine) {}

  final Map<Flaw, String> flaws = new TreeMap<>();
  final Set<Use> uses = new LinkedHashSet<>();
  final Set<Copy> accepted = new LinkedHashSet<>();

  /** The copies that a disk has lost, even if a task has since created an empty one. */
  final Set<Copy> lost = new HashSet<>();

  /** The tasks that have started without their rows, until the swarm has reported that. */
  final Set<SimulatedContainer> losses = new LinkedHashSet<>();

  /** The rows that a writer has left on another machine. */
  final List<Row> abandoned = new ArrayList<>();

  final KnownLimits limits;
  final SimulatedSwarm sim;
  final Swarm scope;
  private final ScopeId scopeId;
  private final List<Row> rows = new ArrayList<>();
  private final Set<Copy> created = new HashSet<>();
  private final Set<TaskId> assigned = new HashSet<>();

  /** The copies that a job has got without missing any rows, and so may keep its data. */
  private final Set<Use> ownedByJobs = new HashSet<>();

  /** The slots that the writer of each volume had last, by the source of the writer's mount. */
  private final Map<String, SortedSet<Integer>> lastSlots = new HashMap<>();

  private final Map<String, Duration> lastUnavailable = new HashMap<>();
  private Set<ServiceId> withSlots = Set.of();
  private int lastRow;
  int startsOnData;

  ConfirmedRows(SimulatedSwarm sim, Swarm scope) {
    this.sim = sim;
    this.scope = scope;
    limits = new KnownLimits(this, sim.cluster());
    scopeId = scope.scope().isEmpty() ? null : sim.swarm().scopes().get(scope.scope()).id();
    sim.cluster().supervision().onStart(this::starting);
    sim.cluster().supervision().onCommit(this::committed);
  }

  /** Notes the nodes that are unavailable only between two observations. */
  private void committed(Commit commit) {
    for (Change change : commit.changes()) {
      if (change.before() instanceof Node node && !node.isSchedulable()) {
        lastUnavailable.put(node.hostname(), sim.elapsed());
      }
    }
  }

  View view() {
    return sim.cluster().view();
  }

  boolean requires(Task task) {
    Service service = view().service(task.serviceId());
    return service != null && !"prefers".equals(service.spec().labels().get(POLICY));
  }

  private static Stream<Mount> volumes(ServiceSpec spec) {
    return spec.task().container().mounts().stream().filter(Mount::isLocalData);
  }

  /** Returns the volumes of a task. A volume whose name has a number holds one slot's rows. */
  List<Access> accesses(Task task, ServiceSpec spec) {
    boolean job = spec.mode().isJob();
    int number = job && requires(task) ? 1 : Math.max(1, ((SlotKey.Numbered) task.slot()).number());
    return volumes(spec)
        .map(mount ->
            new Access(
                spec.name(),
                mount.source().replace("{{.Task.Slot}}", task.slot().toString()),
                mount.source().contains("-") ? 1 : number,
                !mount.readOnly(),
                job))
        .toList();
  }

  List<Access> accesses(SimulatedContainer task) {
    return accesses(task.context().task(), task.context().service());
  }

  /** Returns the rows in a machine's volume, or null if the machine lacks that volume. */
  Set<Integer> content(String machine, String volume) {
    return sim.cluster().machine(machine).disk.volumes.get(new Held(scopeId, volume));
  }

  boolean exists(Row row) {
    Set<Integer> content = content(row.machine, row.volume);
    return content != null && content.contains(row.id);
  }

  List<Row> rowsOf(String volume, int slot) {
    return rows.stream().filter(row -> row.volume.equals(volume) && row.slot == slot).toList();
  }

  /** Returns the rows that users expect a task to find in a volume. */
  List<Row> expected(Access access) {
    // Nothing says which slot's rows count in a volume that no service writes to any more.
    boolean open =
        access.follows()
            && !lastSlots.containsKey(access.volume)
            && Stream.concat(
                        rows.stream()
                            .filter(row -> row.volume.equals(access.volume))
                            .map(Row::slot),
                        uses.stream()
                            .map(Use::access)
                            .filter(its -> !its.follows() && its.volume.equals(access.volume))
                            .map(Access::slot))
                    .distinct()
                    .count()
                > 1;
    return open ? List.of() : rowsOf(access.volume, expectedSlot(access));
  }

  int expectedSlot(Access access) {
    SortedSet<Integer> slots = lastSlots.get(access.volume);
    return !access.follows() || slots == null || slots.contains(access.slot)
        ? access.slot
        : slots.first();
  }

  boolean isOwnedByJob(Access access, String machine) {
    return ownedByJobs.contains(new Use(access, machine));
  }

  List<SimulatedContainer> running(String machine) {
    return sim.cluster().runtime(machine).containers().stream()
        .filter(SimulatedContainer::isRunning)
        .toList();
  }

  boolean isAvailable(String machine) {
    return sim.cluster().running().contains(machine)
        && view().nodes().stream()
            .anyMatch(node -> node.hostname().equals(machine) && node.isSchedulable());
  }

  private void starting(String machine, SimulatedContainer task) {
    observe();
    if (view().service(task.context().task().serviceId()) == null) {
      return;
    }
    for (Access access : accesses(task)) {
      String what = task.context().name() + " on " + access.volume + "@" + machine;
      Set<Integer> found = content(machine, access.volume);
      List<Row> expected = expected(access);
      List<Row> lacking = expected.stream().filter(row -> !found.contains(row.id)).toList();
      startsOnData += !expected.isEmpty() && lacking.isEmpty() ? 1 : 0;
      uses.removeIf(use -> use.access.equals(access) && !access.follows());
      uses.add(new Use(access, machine));
      created.add(new Copy(access.volume, machine));
      if (access.job && access.writable && lacking.isEmpty()) {
        ownedByJobs.add(new Use(access, machine));
      }
      boolean overlooked =
          lacking.stream()
              .allMatch(row -> limits.mayOverlook(row, task.task(), new Use(access, machine)));
      if (!lacking.isEmpty()
          && !overlooked
          && !isOwnedByJob(access, machine)
          && !(access.follows() && awaitsWriter(access.volume, machine))) {
        startedWithout(task, access, machine, what);
      }
      if (access.job && access.writable && isUsedByWriter(new Copy(access.volume, machine))) {
        ownedByJobs.add(new Use(access, machine));
      }
      if (!access.follows()) {
        boolean requires = requires(task.context().task());
        abandoned.removeIf(row -> row.volume.equals(access.volume) && row.machine.equals(machine));
        if (!lacking.isEmpty()) {
          forgetSharedCopies(access.volume);
          lastUnavailable.put(machine, sim.elapsed()); // Followers were placed before this move.
        }
        lacking.stream().filter(this::exists).limit(1).forEach(abandoned::add);
        if (!requires && limits.lateNodes.hasRestored()) {
          forgetSharedCopies(access.volume);
        }
        rows.removeAll(lacking);
        // The readers that have arrived before the writer now see its rows.
        running(machine).stream()
            .filter(other -> accesses(other).stream().allMatch(Access::follows))
            .filter(
                other -> accesses(other).stream().anyMatch(its -> its.volume.equals(access.volume)))
            .forEach(losses::remove);
        // A job keeps a copy once it has shared that copy with the writer.
        uses.stream()
            .filter(use -> use.access.job && use.access.writable)
            .filter(use -> use.copy().equals(new Copy(access.volume, machine)))
            .forEach(ownedByJobs::add);
        limits.writerStarted(new Use(access, machine), requires, lacking, overlooked);
        rows.replaceAll(
            row -> expected.contains(row) ? new Row(row.id, row.volume, row.slot, machine) : row);
        // Each simulated writer stops within its grace period, so only a kill makes it fail.
        task.exit()
            .thenAccept(exit -> {
              if (exit.code() > 128) {
                found(Flaw.KILLED_WRITER, what);
              }
            });
      }
      if (access.writable
          && running(machine).stream().anyMatch(other -> conflict(task, other, access))) {
        found(Flaw.SECOND_WRITER, what);
      }
    }
  }

  /** Checks whether a slot of a service keeps its rows in a copy, even if that slot is removed. */
  private boolean isUsedByWriter(Copy copy) {
    return uses.stream().anyMatch(use -> !use.access.follows() && use.copy().equals(copy));
  }

  /** Checks whether a task now writes the rows of a slot. */
  boolean isWritten(String volume, int slot) {
    return sim.cluster().machines().stream()
        .flatMap(machine -> running(machine).stream())
        .filter(this::serves)
        .flatMap(task -> accesses(task).stream())
        .anyMatch(
            access -> !access.follows() && access.volume.equals(volume) && access.slot == slot);
  }

  /**
   * Checks whether a writer that only prefers its data is about to start on a machine. A follower
   * there sees the rows with which that writer continues, and the writer's own start is judged.
   */
  private boolean awaitsWriter(String volume, String machine) {
    return view().tasks().stream()
        .filter(task -> task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING))
        .filter(
            task -> task.nodeId() != null && view().node(task.nodeId()).hostname().equals(machine))
        .filter(task -> !view().specOf(task).mode().isJob() && !requires(task))
        .anyMatch(task ->
            volumes(view().specOf(task))
                .filter(mount -> !mount.readOnly())
                .map(mount -> mount.source().replace("{{.Task.Slot}}", task.slot().toString()))
                .anyMatch(volume::equals));
  }

  private void startedWithout(SimulatedContainer task, Access access, String machine, String what) {
    boolean requires = requires(task.context().task());
    if (!access.follows()) {
      if (requires) {
        found(
            content(machine, access.volume).isEmpty() ? Flaw.EMPTY_VOLUME : Flaw.OUTDATED_COPY,
            what);
      }
      losses.add(task);
    } else if (requires
        && isBound(task, access)
        && !limits.mayStayApart(task.task(), new Copy(access.volume, machine))) {
      found(Flaw.BACKUP_WITHOUT_DATA, what);
    } else if (couldHaveJoinedItsRows(task, access, machine)) {
      found(Flaw.NEEDLESSLY_APART, what);
    } else if (isBound(task, access)
        && !limits.mayNotReport(
            task.task(), requires, new Copy(access.volume, machine), expected(access).get(0))) {
      losses.add(task);
    }
  }

  /**
   * Checks whether a reader must wait for its rows if it requires them. That holds for the rows of
   * its own number, and for a numbered volume only while the reader has one replica.
   */
  private boolean isBound(SimulatedContainer task, Access access) {
    ServiceMode mode = view().service(task.context().task().serviceId()).spec().mode();
    return !access.writable
        && expectedSlot(access) == access.slot
        && !(access.volume.contains("-")
            && mode instanceof ServiceMode.Replicated replicated
            && replicated.replicas() > 1);
  }

  /**
   * Checks whether the machine with a follower's rows has been available for a while, and no other
   * volume ties the follower to another machine.
   */
  private boolean couldHaveJoinedItsRows(SimulatedContainer task, Access access, String machine) {
    String home = expected(access).get(0).machine;
    Duration unavailable = lastUnavailable.getOrDefault(home, Duration.ZERO);
    return isAvailable(home)
        && ownedByJobs.stream().noneMatch(use -> use.access.equals(access))
        && !limits.mayNotFollow(
            task.task(), new Use(access, machine), new Copy(access.volume, home))
        && !lost.contains(new Copy(access.volume, home))
        && sim.elapsed().minus(unavailable).toSeconds() > 30
        && expected(access).stream().allMatch(this::exists)
        && uses.stream()
            .filter(use -> !use.access.volume.equals(access.volume) && !use.machine.equals(home))
            .noneMatch(use ->
                accesses(task).stream().anyMatch(own -> own.volume.equals(use.access.volume)));
  }

  /**
   * Checks whether a writer must not start beside another container. Replicas of one service may
   * share a volume, and so may a job and a service that has not given the volume up.
   */
  private boolean conflict(SimulatedContainer task, SimulatedContainer other, Access access) {
    Task first = task.context().task();
    Task second = other.context().task();
    if (first.id().equals(second.id())
        || other.context().service().mode().isJob()
        || accesses(other).stream()
            .noneMatch(its -> its.writable && its.volume.equals(access.volume))) {
      return false;
    } else if (!access.job) {
      return !first.serviceId().equals(second.serviceId()) || first.slot().equals(second.slot());
    }
    Service service = view().service(second.serviceId());
    if (service != null && isOvertaken(first, service)) {
      return false;
    }
    return service == null
        || service.isRemoved()
        || service.spec().mode().equals(new ServiceMode.Replicated(0));
  }

  /** Checks whether a service has changed while the start of an older task was under way. */
  private boolean isOvertaken(Task task, Service service) {
    return task.generation() < service.meta().version()
        && Duration.between(service.meta().updatedAt(), sim.cluster().time().now()).toMillis() < 10;
  }

  /** Notes the slots of the writers and the assignments of tasks. Call it after each operation. */
  @SuppressWarnings("ReferenceEquality")
  void observe() {
    Set<ServiceId> now = new HashSet<>();
    for (Service service : view().services()) {
      SortedSet<Integer> slots =
          view().tasksOf(service.id()).stream()
              .filter(task -> task.desiredState() != TaskState.REMOVE)
              .map(task -> ((SlotKey.Numbered) task.slot()).number())
              .collect(Collectors.toCollection(TreeSet::new));
      List<String> written =
          volumes(service.spec()).filter(mount -> !mount.readOnly()).map(Mount::source).toList();
      if (slots.isEmpty()
          || written.isEmpty()
          || service.isRemoved()
          || service.spec().mode().isJob()) {
        continue;
      }
      now.add(service.id());
      String main = written.get(written.size() - 1);
      SortedSet<Integer> before = lastSlots.getOrDefault(main, slots);
      if (!withSlots.contains(service.id())
          && !limits.mayResumeElsewhere(written)
          && !before.containsAll(slots)
          && before.stream().anyMatch(slot -> !slots.contains(slot) && hasRows(main, slot))) {
        found(Flaw.OUTDATED_SLOT, service.name() + " has " + slots + " after " + before);
      }
      if (!before.equals(slots)) {
        limits.slotsChanged();
      }
      lastSlots.values().removeIf(others -> others == before);
      written.forEach(source -> lastSlots.put(source, slots));
    }
    withSlots = now;
    for (Task task : view().tasks()) {
      if (task.holdsNode()
          && !task.state().isBefore(TaskState.ASSIGNED)
          && assigned.add(task.id())) {
        String machine = sim.cluster().machineOf(task.nodeId());
        for (Access access : accesses(task, view().specOf(task))) {
          uses.add(new Use(access, machine));
          if (access.job
              && access.writable
              && expected(access).stream().allMatch(row -> row.machine.equals(machine))) {
            ownedByJobs.add(new Use(access, machine));
          }
          if (!access.follows() && expected(access).isEmpty()) {
            // A user has given up the slot's newer rows, so the slot returns to this copy.
            abandoned.removeIf(row -> row.copy().equals(new Copy(access.volume, machine)));
          }
        }
      }
    }
    limits.observe(rows);
    uses.stream()
        .filter(use -> content(use.machine, use.access.volume) != null)
        .forEach(use -> created.add(use.copy()));
    for (Copy copy : created) {
      if (content(copy.machine, copy.volume) == null) {
        lost.add(copy);
      }
    }
    sim.cluster().machines().stream()
        .filter(machine -> !isAvailable(machine))
        .forEach(machine -> lastUnavailable.put(machine, sim.elapsed()));
  }

  private boolean hasRows(String source, int slot) {
    return !rowsOf(source.replace("{{.Task.Slot}}", "" + slot), source.contains("-") ? 1 : slot)
        .isEmpty();
  }

  /** Lets each writer that serves clients confirm a row. */
  void tick() {
    observe();
    for (String machine : sim.cluster().machines()) {
      for (SimulatedContainer task : running(machine)) {
        for (Access access : accesses(task)) {
          if (!access.follows()
              && serves(task)
              && !limits.isUnknownToLeader(view().task(task.task()))) {
            content(machine, access.volume).add(++lastRow);
            rows.add(new Row(lastRow, access.volume, access.slot, machine));
          }
        }
      }
    }
  }

  /** Checks whether a container is wanted. After a restore, its task may run on another node. */
  boolean serves(SimulatedContainer container) {
    Task task = view().task(container.task());
    return container.isRunning()
        && task != null
        && task.isDesiredAlive()
        && (task.state() != TaskState.RUNNING
            || task.nodeId().equals(container.context().task().nodeId()));
  }

  /** Forgets a volume that a user has given up. */
  void givenUp(String volume, String machine) {
    rows.removeIf(row -> row.volume.equals(volume) && row.machine.equals(machine));
    abandoned.removeIf(row -> row.volume.equals(volume) && row.machine.equals(machine));
    uses.removeIf(use -> use.access.volume.equals(volume) && use.machine.equals(machine));
    // A job that had started away from the released data now keeps its copy.
    uses.stream()
        .filter(use -> use.access.volume.equals(volume) && use.access.job && use.access.writable)
        .forEach(ownedByJobs::add);
    rows.addAll(limits.givenUp(new Copy(volume, machine)));
    abandoned.removeAll(rows);
    forgetSharedCopies(volume);
    accepted.remove(new Copy(volume, machine));
    lost.remove(new Copy(volume, machine));
    created.remove(new Copy(volume, machine));
    losses.clear();
  }

  private void forgetSharedCopies(String volume) {
    abandoned.removeIf(row -> row.volume.equals(volume) && limits.isInSharedCopy(row));
  }

  /** Records that a user has copied a volume, and has accepted the copy. */
  void moved(String volume, String from, String to) {
    rows.replaceAll(row ->
        row.volume.equals(volume) && row.machine.equals(from)
            ? new Row(row.id, volume, row.slot, to)
            : row);
    // The user has also chosen this copy for the slots whose data another service has left in it.
    rows.removeIf(row ->
        row.volume.equals(volume)
            && !row.machine.equals(to)
            && limits.isReplacedBy(new Copy(volume, from), row));
    List<Use> moving =
        uses.stream()
            .filter(use -> use.access.volume.equals(volume) && use.machine.equals(from))
            .toList();
    moving.forEach(uses::remove);
    moving.forEach(use -> uses.add(new Use(use.access, to)));
    moving.stream()
        .filter(ownedByJobs::contains)
        .forEach(use -> ownedByJobs.add(new Use(use.access, to)));
    created.add(new Copy(volume, to));
    limits.accepted(new Copy(volume, to));
    lost.remove(new Copy(volume, to));
    accepted.remove(new Copy(volume, from));
    accepted.add(new Copy(volume, to));
    abandoned.removeIf(row -> row.volume.equals(volume) && row.machine.equals(to));
  }

  /** Records that a machine has a lost volume again. */
  void returned(String volume, String machine) {
    if (!limits.mayCountAsReplaced(new Copy(volume, machine))) {
      lost.remove(new Copy(volume, machine));
    }
    lastUnavailable.put(machine, sim.elapsed());
  }

  /** Records a restore, after which services have the slots of the backup. */
  void restored() {
    lastSlots.clear();
    abandoned.clear();
    limits.restored();
  }

  void backedUp() {
    limits.lateNodes.backedUp(rows);
  }

  /** Returns the machines on which users expect rows of a volume. */
  List<String> machinesOf(String volume) {
    return rows.stream()
        .filter(row -> row.volume.equals(volume))
        .map(Row::machine)
        .distinct()
        .toList();
  }

  void found(Flaw flaw, String what) {
    sim.cluster().note(flaw + ": " + what);
    flaws.putIfAbsent(flaw, what + " at " + sim.elapsed());
  }

  /** Checks whether a copy has all rows that users expect in a machine's volume. */
  boolean areAllIn(String volume, String machine, Set<Integer> copy) {
    return rows.stream()
        .filter(row -> row.volume.equals(volume) && row.machine.equals(machine))
        .allMatch(row -> copy.contains(row.id));
  }
}
