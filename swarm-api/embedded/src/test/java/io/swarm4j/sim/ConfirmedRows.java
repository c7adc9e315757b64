package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges the data on the simulated disks. Each task appends rows to the volumes that it may write,
 * and each task that starts must find the confirmed rows of its slot.
 *
 * <p>This class knows only the disks, the containers and what users have asked for. It reads none
 * of the swarm's records of volumes.
 */
final class ConfirmedRows {
  static final String POLICY = "swarm4j.moves.local-data";
  private static final Duration TIME_TO_REPORT = Duration.ofSeconds(20);

  enum Flaw {
    EMPTY_VOLUME,
    OUTDATED_COPY,
    BACKUP_WITHOUT_DATA,
    UNREPORTED_LOSS,
    SECOND_WRITER,
    KILLED_WRITER,
    NEEDLESS_WAIT
  }

  /** A confirmed row, with the machine on which users expect it. */
  private record Row(int id, String volume, int slot, String machine) {}

  private record Loss(SimulatedContainer task, Duration at) {}

  final Map<Flaw, String> flaws = new TreeMap<>();
  private final SimulatedSwarm sim;
  private final Swarm scope;
  private final List<Row> rows = new ArrayList<>();
  private final List<Loss> unreported = new ArrayList<>();
  private int lastRow;
  int startsOnData;

  ConfirmedRows(SimulatedSwarm sim, Swarm scope) {
    this.sim = sim;
    this.scope = scope;
    sim.cluster().supervision().onStart(this::starting);
  }

  private static List<Mount> mounts(SimulatedContainer task) {
    return task.context().service().task().container().mounts();
  }

  /** Returns the slot whose rows a mount must show. A numbered volume has only one slot's rows. */
  private static int slot(SimulatedContainer task, Mount mount) {
    return mount.source().contains("-")
        ? 1
        : Math.max(1, ((SlotKey.Numbered) task.context().task().slot()).number());
  }

  private Set<Integer> content(String machine, SimulatedContainer task, Mount mount) {
    return sim.cluster()
        .machine(machine)
        .disk
        .volumes
        .get(new Held(task.context().scope(), mount.source()));
  }

  List<SimulatedContainer> running(String machine) {
    return sim.cluster().runtime(machine).containers().stream()
        .filter(SimulatedContainer::isRunning)
        .toList();
  }

  private void starting(String machine, SimulatedContainer task) {
    Service service = sim.cluster().view().service(task.context().task().serviceId());
    if (service == null) {
      return;
    }
    boolean requires = !"prefers".equals(service.spec().labels().get(POLICY));
    for (Mount mount : mounts(task)) {
      String what = task.context().name() + " on " + mount.source() + "@" + machine;
      Set<Integer> found = content(machine, task, mount);
      List<Row> expected =
          rows.stream()
              .filter(row -> row.volume.equals(mount.source()) && row.slot == slot(task, mount))
              .toList();
      if (expected.stream().allMatch(row -> found.contains(row.id))) {
        startsOnData += expected.isEmpty() ? 0 : 1;
      } else if (!requires) {
        unreported.add(new Loss(task, sim.elapsed()));
      } else if (mount.readOnly()) {
        found(Flaw.BACKUP_WITHOUT_DATA, what);
      } else {
        found(found.isEmpty() ? Flaw.EMPTY_VOLUME : Flaw.OUTDATED_COPY, what);
      }
      if (!mount.readOnly()) {
        rows.removeIf(row -> expected.contains(row) && !found.contains(row.id));
        rows.replaceAll(
            row -> expected.contains(row) ? new Row(row.id, row.volume, row.slot, machine) : row);
        if (running(machine).stream()
            .anyMatch(other -> mounts(other).contains(mount) && !mayShare(task, other))) {
          found(Flaw.SECOND_WRITER, what);
        }
        // Each simulated writer stops within its grace period, so only a kill makes it fail.
        task.exit()
            .thenAccept(
                exit -> {
                  if (exit.code() != 0) {
                    found(Flaw.KILLED_WRITER, what);
                  }
                });
      }
    }
  }

  /** Checks whether two containers are the same one, or different replicas of one service. */
  private static boolean mayShare(SimulatedContainer one, SimulatedContainer other) {
    Task first = one.context().task();
    Task second = other.context().task();
    return first.id().equals(second.id())
        || (first.serviceId().equals(second.serviceId()) && !first.slot().equals(second.slot()));
  }

  /** Lets each task that serves clients confirm a row, and checks that losses are reported. */
  void tick() {
    for (String machine : sim.cluster().machines()) {
      for (SimulatedContainer task : running(machine)) {
        for (Mount mount : mounts(task)) {
          if (!mount.readOnly() && serves(task)) {
            content(machine, task, mount).add(++lastRow);
            rows.add(new Row(lastRow, mount.source(), slot(task, mount), machine));
          }
        }
      }
    }
    unreported.removeIf(
        loss ->
            !serves(loss.task)
                || scope
                    .tasks()
                    .explain(loss.task.task().toString())
                    .toString()
                    .contains("without its data"));
    unreported.stream()
        .filter(loss -> sim.elapsed().minus(loss.at).compareTo(TIME_TO_REPORT) > 0)
        .forEach(loss -> found(Flaw.UNREPORTED_LOSS, loss.task.context().name()));
  }

  private boolean serves(SimulatedContainer container) {
    Task task = sim.cluster().view().task(container.task());
    return container.isRunning() && task != null && task.isDesiredAlive();
  }

  /** Forgets the rows of a volume that a user has given up. */
  void givenUp(String volume, String machine) {
    rows.removeIf(row -> row.volume.equals(volume) && row.machine.equals(machine));
    unreported.clear();
  }

  void moved(String volume, String from, String to) {
    rows.replaceAll(
        row ->
            row.volume.equals(volume) && row.machine.equals(from)
                ? new Row(row.id, volume, row.slot, to)
                : row);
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
