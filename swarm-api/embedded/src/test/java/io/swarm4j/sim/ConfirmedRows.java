package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Judges the data on the simulated disks. Each writing task appends rows to its volumes, and a row
 * is <em>confirmed</em> once the leader knows the task as running, because clients reach the task
 * only then. A task that requires its data must start on all confirmed rows, unless an operator has
 * decided otherwise. No server may run twice on its data.
 *
 * <p>This class knows only the disks, the tasks and what users have asked for. It reads none of the
 * swarm's records of volumes, so the caller must report each decision of an operator.
 */
final class ConfirmedRows {
  static final String POLICY = "swarm4j.moves.local-data";

  /** The image whose program is a server. It must declare {@link #SERVER_DATA} as a volume. */
  static final String SERVER = "db";

  static final String SERVER_DATA = "/data";

  /** The place of the volumes that all machines mount. */
  private static final String SHARE = "the share";

  enum Flaw {
    EMPTY_VOLUME,
    FORMER_COPY,
    WRONG_SLOT,
    DELETED_DATA,
    SECOND_SERVER,
    KILLED_WRITER,
    NEEDLESS_WAIT,
    REFUSED_REMEDY,
    AMBIGUOUS_NAME,
    UNREPORTED_WAIT,
    FAULTY_TRANSFER,
    LEFTOVER
  }

  /** A volume or a bind folder on one machine. */
  record Copy(String volume, String machine) {
    boolean isFolder() {
      return volume.startsWith("/");
    }

    @Override
    public String toString() {
      return volume + "@" + machine;
    }
  }

  /** One volume of one slot. The slot of a global service is named after its machine. */
  private record Slot(String service, String name, String volume) {}

  private record Use(Slot slot, Copy copy) {}

  final Map<Flaw, String> flaws = new TreeMap<>();
  int startsOnData;

  private final SimulatedSwarm sim;
  private final SimulatedCluster cluster;
  private final ScopeId scopeId;
  private final Map<Copy, Set<Integer>> folders = new HashMap<>();

  /** The confirmed rows of each copy that nobody has given up. */
  private final Map<Copy, Set<Integer>> current = new LinkedHashMap<>();

  /** The copy on which each slot has last served clients. */
  private final Map<Slot, Copy> homes = new LinkedHashMap<>();

  /** The copies that an operator has permitted to each slot without a home. */
  private final Set<Copy> chosen = new HashSet<>();

  /** The copies for which tasks have been assigned, and whether each slot was free to take it. */
  private final Map<Use, Boolean> assigned = new LinkedHashMap<>();

  /** The keys of {@link #assigned} at the time of the latest backup. */
  private Set<Use> assignedAtBackup = Set.of();

  /** The names for which users have asked for several copies, or for a cache. */
  private final Set<String> spread = new HashSet<>();

  /** The copies that the restored backup has lacked, until a task or an operator takes them. */
  private final Set<Copy> forgotten = new HashSet<>();

  /** The volumes that a user has made on a machine, and that have never been the data. */
  private final Set<Copy> handMade = new HashSet<>();

  private final Set<Copy> lost = new HashSet<>();
  private final Set<String> preferring = new HashSet<>();
  private final Map<String, Duration> requiredSince = new HashMap<>();
  private int lastRow;

  ConfirmedRows(SimulatedSwarm sim, Swarm scope) {
    this.sim = sim;
    cluster = sim.cluster();
    scopeId = scope.scope().isEmpty() ? null : sim.swarm().scopes().get(scope.scope()).id();
    cluster.supervision().onStart(this::starting);
    cluster.supervision().onCommit(this::committed);
  }

  private void committed(Commit commit) {
    View view = commit.after();
    view.services().stream().filter(service -> !service.isRemoved()).forEach(this::notePolicy);
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task) {
        observe(view, task);
      }
    }
  }

  private void observe(View view, Task task) {
    String machine = task.holdsNode() ? cluster.machineOf(task.nodeId()) : null;
    if (machine == null || !task.isDesiredAlive() || view.service(task.serviceId()) == null) {
      return;
    }
    if (task.state() == TaskState.RUNNING) {
      running(machine).stream()
          .filter(container -> container.task().equals(task.id()))
          .forEach(container -> serve(container, machine));
    } else if (!task.state().isBefore(TaskState.ASSIGNED)) {
      assign(view, task, machine);
    }
  }

  private void notePolicy(Service service) {
    if ("prefers".equals(service.spec().labels().get(POLICY))) {
      preferring.add(service.name());
    } else if (preferring.remove(service.name())) {
      requiredSince.put(service.name(), sim.elapsed());
    }
  }

  /** Checks whether a service prefers its data, or did so when a start that is under way began. */
  private boolean prefers(String service) {
    Duration since = requiredSince.get(service);
    return preferring.contains(service)
        || (since != null && sim.elapsed().minus(since).toSeconds() < 1);
  }

  private boolean isCache(Slot slot) {
    return prefers(slot.service)
        && homes.keySet().stream()
            .filter(other -> other.volume.equals(slot.volume))
            .allMatch(other -> prefers(other.service));
  }

  private static List<Mount> localMounts(ServiceSpec spec) {
    return spec.task().container().mounts().stream()
        .filter(mount -> mount.driverOptions().isEmpty())
        .toList();
  }

  private static Use use(Task task, ServiceSpec spec, Mount mount, String machine) {
    String volume = mount.source().replace("{{.Task.Slot}}", task.slot().toString());
    String slot = spec.mode().isGlobal() ? machine : task.slot().toString();
    return new Use(
        new Slot(spec.name(), slot, volume),
        new Copy(volume, mount.driverOptions().isEmpty() ? machine : SHARE));
  }

  /** Notes whether a slot may take a copy, which other slots may have filled by its start. */
  private void assign(View view, Task task, String machine) {
    ServiceSpec spec = view.specOf(task);
    boolean onePerNode =
        spec.task().placement().maxReplicasPerNode() == 1
            && view.service(task.serviceId()).spec().mode()
                instanceof ServiceMode.Replicated(int replicas)
            && replicas > 1;
    for (Mount mount : localMounts(spec)) {
      Use use = use(task, spec, mount, machine);
      if (onePerNode || spec.mode().isGlobal() || prefers(spec.name())) {
        spread.add(use.copy.volume);
      }
      if (isCache(use.slot)) {
        chosen.add(use.copy);
      }
      boolean exists =
          current.containsKey(use.copy)
              || assigned.keySet().stream()
                  .anyMatch(other -> other.copy.equals(use.copy) && !other.equals(use));
      List<Copy> others = filledBeside(use.copy);
      boolean mayTake =
          others.isEmpty()
              || spec.mode().isGlobal()
              || (exists && (onePerNode || !spec.task().placement().constraints().isEmpty()))
              || (onePerNode && others.stream().allMatch(other -> isTaken(other, use.slot)));
      assigned.merge(use, mayTake, Boolean::logicalOr);
      // By making a volume, a user offers it to a global service and as the first copy of its name.
      if (handMade.contains(use.copy) && (spec.mode().isGlobal() || others.isEmpty())) {
        chosen.add(use.copy);
      }
    }
  }

  /** Checks whether another replica of a slot's service may keep its data on a copy's machine. */
  private boolean isTaken(Copy copy, Slot slot) {
    return chosen.contains(copy)
        || assigned.keySet().stream()
            .filter(use -> use.slot.service.equals(slot.service))
            .anyMatch(
                use -> !use.slot.name.equals(slot.name) && use.copy.machine.equals(copy.machine));
  }

  /** Returns the other copies of a volume that have confirmed rows. */
  private List<Copy> filledBeside(Copy copy) {
    return filled(copy.volume).stream().filter(other -> !other.equals(copy)).toList();
  }

  /** Returns the copies of a volume that have confirmed rows. */
  List<Copy> filled(String volume) {
    return current.keySet().stream()
        .filter(copy -> copy.volume.equals(volume) && !current.get(copy).isEmpty())
        .toList();
  }

  private void starting(String machine, SimulatedContainer container) {
    Task task = cluster.view().task(container.task());
    if (task != null && task.state().isBefore(TaskState.RUNNING)) {
      observe(cluster.view(), task);
    }
    TaskContext context = container.context();
    for (Mount mount : localMounts(context.service())) {
      Use use = use(context.task(), context.service(), mount, machine);
      if (isCache(use.slot)) {
        startCache(use, isProtected(use.copy, container));
      } else {
        judge(use, context.name() + " on " + use.copy);
      }
    }
    Copy data = serverData(container, machine);
    for (String other : data == null ? List.<String>of() : cluster.machines()) {
      running(other).stream()
          .filter(rival -> !rival.equals(container) && data.equals(serverData(rival, other)))
          .forEach(rival ->
              found(
                  Flaw.SECOND_SERVER,
                  context.name() + " beside " + rival.context().name() + " on " + data));
    }
    // Each simulated writer stops within its grace period, so only a kill gives such a code.
    if (context.service().task().container().mounts().stream().anyMatch(m -> !m.readOnly())) {
      container
          .exit()
          .thenAccept(exit -> {
            if (exit.code() > 128) {
              found(Flaw.KILLED_WRITER, context.name());
            }
          });
    }
  }

  private void judge(Use use, String what) {
    Copy copy = use.copy;
    Set<Integer> content = content(copy);
    Copy home = homes.get(use.slot);
    Set<Integer> expected = rowsOf(home == null || rowsOf(home).isEmpty() ? copy : home);
    boolean isPermitted = chosen.contains(copy) || (copy.equals(home) && !expected.isEmpty());
    boolean avoidsData =
        !filledBeside(copy).isEmpty()
            && !(spread.contains(copy.volume) && assigned.getOrDefault(use, false));
    boolean isGivenUp = !content.isEmpty() && rowsOf(copy).isEmpty() && !copy.isFolder();
    if (!content.containsAll(expected) || (!isPermitted && (avoidsData || isGivenUp))) {
      found(content.isEmpty() ? Flaw.EMPTY_VOLUME : Flaw.FORMER_COPY, what);
    }
    startsOnData += expected.isEmpty() ? 0 : 1;
  }

  /** Applies the choice that {@code prefers} stands for, which permits any copy. */
  private void startCache(Use use, boolean isProtected) {
    spread.add(use.copy.volume);
    chosen.add(use.copy);
    homes.remove(use.slot);
    filledBeside(use.copy).stream().filter(copy -> !homes.containsValue(copy)).forEach(this::waive);
    if (isProtected) {
      current.put(use.copy, new TreeSet<>(content(use.copy)));
    }
  }

  /**
   * Checks whether the swarm protects a copy. That holds for a folder once a server has used it.
   */
  private boolean isProtected(Copy copy, SimulatedContainer user) {
    return !copy.isFolder() || current.containsKey(copy) || serverData(user, copy.machine) != null;
  }

  /** Returns the data of a container that runs the server, or null for any other container. */
  private static Copy serverData(SimulatedContainer container, String machine) {
    ServiceSpec spec = container.context().service();
    ContainerSpec program = spec.task().container();
    return program.mounts().stream()
        .filter(_ -> program.image().startsWith(SERVER) && program.args().isEmpty())
        .filter(mount -> !mount.readOnly() && mount.target().equals(SERVER_DATA))
        .map(mount -> use(container.context().task(), spec, mount, machine).copy)
        .findFirst()
        .orElse(null);
  }

  /** Lets a container that clients can reach confirm a row in each volume that it may write. */
  private void serve(SimulatedContainer container, String machine) {
    TaskContext context = container.context();
    for (Mount mount : localMounts(context.service())) {
      Use use = use(context.task(), context.service(), mount, machine);
      if (!isProtected(use.copy, container)) {
        continue;
      }
      homes.put(use.slot, use.copy);
      lost.remove(use.copy);
      forgotten.remove(use.copy);
      Set<Integer> rows = current.computeIfAbsent(use.copy, _ -> new TreeSet<>(content(use.copy)));
      if (!mount.readOnly()) {
        content(use.copy).add(++lastRow);
        rows.add(lastRow);
      }
    }
  }

  /** Checks that no confirmed row has vanished, and lets each running writer confirm another. */
  void tick() {
    current.keySet().stream()
        .filter(copy -> !lost.contains(copy) && cluster.machines().contains(copy.machine))
        .filter(copy -> !isIntact(copy))
        .forEach(copy -> found(Flaw.DELETED_DATA, copy.toString()));
    View view = cluster.view();
    view.tasks().forEach(task -> observe(view, task));
  }

  List<SimulatedContainer> running(String machine) {
    return cluster.runtime(machine).containers().stream()
        .filter(SimulatedContainer::isRunning)
        .toList();
  }

  Set<Integer> rowsOf(Copy copy) {
    return current.getOrDefault(copy, Set.of());
  }

  private boolean isIntact(Copy copy) {
    return content(copy).containsAll(rowsOf(copy));
  }

  /** Checks whether a machine has a volume. Each machine has every folder. */
  boolean exists(Copy copy) {
    return copy.isFolder() || disk(copy.machine).containsKey(new Held(scopeId, copy.volume));
  }

  Map<Held, Set<Integer>> disk(String machine) {
    return cluster.machine(machine).disk.volumes;
  }

  Stream<Copy> volumesOn(String machine) {
    return disk(machine).keySet().stream().map(volume -> new Copy(volume.name(), machine));
  }

  /** Returns the rows on the disk, of which a missing volume has none. */
  Set<Integer> content(Copy copy) {
    return copy.isFolder()
        ? folders.computeIfAbsent(copy, _ -> new TreeSet<>())
        : disk(copy.machine).getOrDefault(new Held(scopeId, copy.volume), new TreeSet<>());
  }

  /** Overwrites a copy with the given rows, as a user with access to the machine can. */
  void write(Copy copy, Set<Integer> rows) {
    if (copy.isFolder()) {
      folders.put(copy, new TreeSet<>(rows));
    } else {
      disk(copy.machine).put(new Held(scopeId, copy.volume), new TreeSet<>(rows));
    }
  }

  /** Copies the files of a volume to another machine, without the knowledge of the swarm. */
  void copyByHand(Copy from, Copy to) {
    if (!exists(to)) {
      handMade.add(to);
    }
    write(to, content(from));
  }

  /** Returns the copies for which any task has been assigned, unless they have been given up. */
  Set<Copy> inUse() {
    Set<Copy> copies = new LinkedHashSet<>(current.keySet());
    assigned.keySet().forEach(use -> copies.add(use.copy));
    copies.addAll(chosen);
    return copies;
  }

  /** Checks whether a user would put old files back, because no task has run in their place. */
  boolean mayReturn(Copy copy, Set<Integer> files) {
    return files.containsAll(rowsOf(copy))
        && (!rowsOf(copy).isEmpty() || !current.containsKey(copy));
  }

  /** Records that something other than the swarm has removed volumes from a machine. */
  void lostOn(String machine) {
    current.keySet().stream()
        .filter(copy -> copy.machine.equals(machine) && !isIntact(copy))
        .forEach(lost::add);
    forgotten.stream().filter(copy -> !isIntact(copy)).forEach(this::waive);
  }

  /** Records that an operator has removed a node, whose machine then reports no volumes. */
  void removed(String machine) {
    forgotten.stream().filter(copy -> copy.machine.equals(machine)).forEach(this::waive);
  }

  /** Records that an operator has released or deleted a copy. */
  void givenUp(Copy copy) {
    current.remove(copy);
    chosen.remove(copy);
    handMade.remove(copy);
    homes.values().removeIf(copy::equals);
    assigned.keySet().removeIf(use -> use.copy.equals(copy));
  }

  /** Records that an operator no longer relies on a copy, although tasks may still use it. */
  void waive(Copy copy) {
    givenUp(copy);
    chosen.add(copy);
  }

  /** Records that an operator has declared a copy to be the data. */
  void accepted(Copy copy) {
    forgotten.remove(copy);
    chosen.add(copy);
    current.put(copy, new TreeSet<>(content(copy)));
  }

  /** Records that an operator has accepted one copy in place of another. */
  void moved(Copy from, Copy to) {
    // The task of a global service stays on its machine.
    homes.replaceAll(
        (slot, home) -> home.equals(from) && !slot.name.equals(from.machine) ? to : home);
    if (!from.equals(to)
        && assigned.keySet().stream()
            .noneMatch(use -> use.copy.equals(from) && use.slot.name.equals(from.machine))) {
      givenUp(from);
    }
    accepted(to);
  }

  /** Records that a copy must have the rows of an archive, although its disk lacks them so far. */
  void replaced(Copy copy, Set<Integer> rows) {
    current.put(copy, new TreeSet<>(rows));
    lost.add(copy);
  }

  void backedUp() {
    assignedAtBackup = Set.copyOf(assigned.keySet());
  }

  /** Records a restore, after which nobody can warn of rows that no disk has any more. */
  void restored(Set<Copy> ofBackup) {
    // The slot of a global service that the backup lacks no longer keeps a copy on its machine.
    assigned
        .keySet()
        .removeIf(use -> use.slot.name.equals(use.copy.machine) && !assignedAtBackup.contains(use));
    current.keySet().stream().filter(copy -> !ofBackup.contains(copy)).forEach(forgotten::add);
    List.copyOf(current.keySet()).stream().filter(copy -> !isIntact(copy)).forEach(this::waive);
  }

  /**
   * Records that an operator has confirmed a restore. The operator thereby returns to the copies of
   * the backup, but not for a volume whose rows have since been confirmed in another copy.
   *
   * @param ofBackup the copies that were {@linkplain #inUse in use} at the time of the backup
   */
  void restoreConfirmed(Set<Copy> ofBackup) {
    homes.clear();
    ofBackup.stream()
        .filter(copy -> ofBackup.containsAll(filled(copy.volume)))
        .forEach(chosen::add);
    chosen.addAll(current.keySet());
    for (String machine : cluster.machines()) {
      volumesOn(machine).filter(copy -> filled(copy.volume).isEmpty()).forEach(chosen::add);
    }
  }

  /**
   * Records that an operator has confirmed a restore while the disk with a copy was missing, and
   * the backup lacked the volume. The swarm cannot know whether that copy was given up.
   */
  void hiddenDuringRestore(Copy copy) {
    chosen.add(copy);
  }

  void found(Flaw flaw, String what) {
    cluster.note(flaw + ": " + what);
    flaws.putIfAbsent(flaw, what + " at " + sim.elapsed());
  }
}
