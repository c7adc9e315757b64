package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Flaw;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Moves, archives and restores volumes, and injects a fault at a random phase of each transfer. The
 * swarm's record of a transfer only says when the operator's decision takes effect. The disks say
 * whether the rows have arrived.
 */
final class FaultyTransfers {
  /** Whether a node, a disk or the log was lost, so that the swarm may be unable to clean up. */
  boolean mayLoseTrack;

  private final SimulatedSwarm sim;
  private final SimulatedCluster cluster;
  private final Swarm scope;
  private final ConfirmedRows rows;
  private final CarefulOperator operator;
  private final Chance chance;
  private final Map<String, byte[]> archives = new TreeMap<>();

  /** The rows of each restore's archive, by the id of the restore. */
  private final Map<String, Set<Integer>> restores = new HashMap<>();

  private final Set<String> undone = new HashSet<>();
  private Set<Integer> uploaded = Set.of();
  private Phase faultAt;
  private boolean isUsed;

  FaultyTransfers(
      SimulatedSwarm sim,
      Swarm scope,
      ConfirmedRows rows,
      CarefulOperator operator,
      Chance chance) {
    this.sim = sim;
    this.cluster = sim.cluster();
    this.scope = scope;
    this.rows = rows;
    this.operator = operator;
    this.chance = chance;
    cluster
        .supervision()
        .onCommit(commit -> commit.changes().forEach(change -> follow(commit, change)));
  }

  void carryOutAny(Copy copy, String machine, Runnable backUp) {
    String name = (scope.scope().isEmpty() ? "" : scope.scope() + "/") + copy;
    isUsed = true;
    boolean restore = archives.containsKey(copy.volume()) && chance.withProbability(0.4);
    List<Phase> phases =
        restore
            ? List.of(Phase.STAGING, Phase.INSTALLING)
            : List.of(Phase.CHECKING, Phase.COPYING, Phase.COPYING, Phase.ENDED);
    faultAt = chance.withProbability(0.6) ? any(phases) : null;
    if (restore) {
      String target = chance.withProbability(0.6) ? copy.machine() : machine;
      operator.withoutUsers(
          copy.volume(), () -> restore(name, target, archives.get(copy.volume())));
    } else if (chance.withProbability(0.3)) {
      archive(copy, name);
    } else if (chance.withProbability(0.2)) {
      cluster.note(copy.machine() + " is drained with its volumes");
      sim.swarm().nodes().drainWithVolumes(copy.machine(), Duration.ofMinutes(1));
    } else {
      cluster.note(copy + " is moved to " + machine);
      var _ = sim.swarm().volumes().moveAsync(name, machine, _ -> {});
      if (chance.withProbability(0.2)) {
        sim.pass(Duration.ofSeconds(2));
        backUp.run();
      }
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(chance.nextInt(choices.size()));
  }

  private void archive(Copy copy, String name) {
    cluster.note(copy + " is archived");
    Set<Integer> confirmed = new TreeSet<>(rows.rowsOf(copy));
    confirmed.retainAll(rows.content(copy));
    try (InputStream tar = sim.swarm().volumes().archivePausingWriters(name)) {
      archives.put(copy.volume(), tar.readAllBytes());
    } catch (IOException broken) {
      throw new UnavailableException(broken.toString());
    }
    if (!rowsIn(archives.get(copy.volume())).containsAll(confirmed)) {
      rows.found(Flaw.FAULTY_TRANSFER, "the archive of " + copy + " lacks rows");
    }
  }

  private static Set<Integer> rowsIn(byte[] tar) {
    Set<Integer> found = new TreeSet<>();
    try {
      new TarReader(new ByteArrayInputStream(tar))
          .forEach((entry, _) -> {
            if (!entry.path().isEmpty()) {
              found.add(Integer.valueOf(entry.path()));
            }
          });
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
    return found;
  }

  private void restore(String name, String machine, byte[] tar) {
    boolean whole = chance.withProbability(0.8);
    cluster.note(name + " is restored on " + machine + (whole ? "" : " from a truncated archive"));
    uploaded = whole ? rowsIn(tar) : null;
    sim.swarm()
        .volumes()
        .restore(
            name,
            machine,
            new ByteArrayInputStream(tar, 0, whole ? tar.length : tar.length - 1024));
  }

  private void follow(Commit commit, Change change) {
    VolumeTransfer before = VolumeTransfers.in(change.before());
    VolumeTransfer transfer = VolumeTransfers.in(change.after());
    if (transfer == null || (before != null && before.phase() == transfer.phase())) {
      return;
    }
    cluster.note(
        "transfer of "
            + transfer.volume().name()
            + ": "
            + transfer.phase()
            + " "
            + Objects.toString(transfer.failure(), ""));
    String to = cluster.machineOf(transfer.to());
    if (transfer.phase() == faultAt && to != null) {
      faultAt = null;
      injectFault(transfer, to);
    }
    Copy copy = new Copy(transfer.volume().name(), to);
    if (transfer.phase() == Phase.STAGING) {
      restores.put(transfer.id(), uploaded);
    } else if (transfer.phase() == Phase.UNDOING) {
      undone.add(transfer.id());
    } else if (transfer.phase() == Phase.INSTALLING) {
      committed(commit.before(), transfer, copy);
    } else if (transfer.phase() == Phase.ENDED && transfer.failure() == null) {
      if (transfer.isMove()) {
        transfer
            .targets()
            .forEach(target ->
                moved(target.place().volume().name(), cluster.machineOf(transfer.from()), to));
      } else if (rows.exists(copy) && !rows.content(copy).equals(restores.get(transfer.id()))) {
        rows.found(Flaw.FAULTY_TRANSFER, copy + " differs from its archive");
      }
    }
  }

  private void committed(View before, VolumeTransfer restore, Copy copy) {
    Set<Integer> expected = restores.get(restore.id());
    if (expected == null) {
      rows.found(Flaw.FAULTY_TRANSFER, copy + " is restored from a truncated archive");
      return;
    }
    Copy former =
        before.volumes().stream()
            .filter(each ->
                each.name().equals(copy.volume())
                    && each.home().equals(restore.holders().getFirst()))
            .map(each -> new Copy(each.name(), each.hostname()))
            .findFirst()
            .orElse(copy);
    rows.moved(former, copy);
    rows.replaced(copy, expected);
  }

  private void moved(String volume, String from, String to) {
    Copy source = new Copy(volume, from);
    Copy target = new Copy(volume, to);
    if (rows.exists(source) && !rows.content(target).equals(rows.content(source))) {
      rows.found(Flaw.FAULTY_TRANSFER, target + " differs from " + source);
    }
    if (rows.running(from).stream()
        .flatMap(container -> SimulatedDisk.mountedBy(container.context()).stream())
        .anyMatch(mounted -> mounted.name().equals(volume))) {
      rows.found(Flaw.FAULTY_TRANSFER, source + " is still in use");
    }
    rows.moved(source, target);
  }

  private void injectFault(VolumeTransfer transfer, String to) {
    String machine =
        transfer.isMove() && chance.withProbability(0.5) ? cluster.machineOf(transfer.from()) : to;
    // The tasks of a move take six seconds to stop, and each message takes a few milliseconds.
    int start = transfer.phase() == Phase.COPYING && chance.withProbability(0.7) ? 6000 : 0;
    Duration delay = Duration.ofMillis(start + chance.nextInt(any(List.of(10, 40, 150))));
    SimulatedDisk disk = cluster.machine(to).disk;
    AtomicInteger room = new AtomicInteger(1 + chance.nextInt(6));
    Runnable fault =
        any(
            List.of(
                cluster::deposeLeader,
                () -> cluster.powerOff(machine, false),
                () -> {
                  cluster.powerOff(machine, false);
                  cluster.powerOn(machine);
                },
                () -> {
                  cluster.note(machine + " is separated from the manager");
                  cluster.network().partition(List.of(machine), List.of("m1"));
                },
                () -> {
                  cluster.note("the disk of " + to + " is full for a moment");
                  disk.hasRoom = () -> room.decrementAndGet() != 0;
                }));
    cluster.users().schedule(delay, fault);
  }

  /** Lets the pending faults happen, and injects no further ones. */
  void stopFaults() {
    if (isUsed) {
      faultAt = null;
      operator.pass(7);
      cluster.machines().forEach(machine -> cluster.machine(machine).disk.hasRoom = () -> true);
    }
  }

  /** Checks that nothing remains of the failed transfers, once all machines are available. */
  void requireNoLeftovers() {
    if (mayLoseTrack || undone.isEmpty() || !rows.flaws.isEmpty()) {
      return;
    }
    operator.pass(30);
    for (String machine : cluster.running()) {
      SimulatedDisk disk = cluster.machine(machine).disk;
      disk.volumes.forEach((volume, content) -> {
        if (undone.contains(disk.labels.getOrDefault(content, Map.of()).get(FileRequest.TRANSFER))
            && (EngineVolumeNames.isStaged(volume.name())
                || !restores.containsKey(disk.labels.get(content).get(FileRequest.TRANSFER)))) {
          rows.found(Flaw.LEFTOVER, volume.name() + "@" + machine);
        }
      });
    }
  }
}
