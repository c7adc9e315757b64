package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Row;
import io.swarm4j.sim.ConfirmedRows.Use;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks what a restored swarm cannot know. A machine is <em>late</em> if it is off after a
 * restore, until it registers. The swarm may overlook the rows on a late machine, unless the backup
 * has their copy, or the node on which a task starts knows that its own copy is outdated.
 */
final class LateNodes {
  /** How long a restored swarm waits for its nodes, including the election of a leader. */
  private static final Duration AWAITED = Duration.ofSeconds(40);

  /** How long a start that was under way can outlast the registration of a late machine. */
  private static final Duration START = Duration.ofSeconds(1);

  /** The data of one slot on one machine. */
  private record Home(String volume, int slot, String machine) {
    static Home of(Row row) {
      return new Home(row.volume(), row.slot(), row.machine());
    }
  }

  private final SimulatedCluster cluster;
  private final Set<String> unregistered = new HashSet<>();

  /** The late machines, with the time at which each was last seen to be unregistered. */
  private final Map<String, Duration> late = new HashMap<>();

  private final Set<String> everLate = new HashSet<>();
  private final Set<String> missedTwice = new HashSet<>();
  private long restoredRevision;
  private Duration awaitedSince = Duration.ZERO;
  private Set<Home> inBackup = Set.of();

  /** The homes of the backup that have had their slot's rows ever since. */
  private final Set<Home> unmoved = new HashSet<>();

  /** The homes that the latest restore has brought back, and that no user has given up. */
  private final Set<Home> restored = new HashSet<>();

  /** The homes of the backup that have lost their slot's rows since the latest restore. */
  private final Set<Home> superseded = new HashSet<>();

  /** The homes of the backup whose nodes have registered after they were superseded. */
  private final Set<Home> informed = new HashSet<>();

  LateNodes(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void backedUp(Collection<Row> rows) {
    inBackup =
        rows.stream().filter(row -> !isHidden(row)).map(Home::of).collect(Collectors.toSet());
    superseded.clear();
    informed.clear();
    unmoved.clear();
    unmoved.addAll(inBackup);
  }

  void restored() {
    unregistered.stream().filter(late::containsKey).forEach(missedTwice::add);
    unregistered.addAll(cluster.machines());
    restoredRevision = cluster.view().revision();
    awaitedSince = cluster.time().elapsed();
    superseded.clear();
    restored.clear();
    restored.addAll(inBackup);
  }

  /** Records that the leader was deposed. Its successor gives the late machines their full time. */
  void leaderDeposed() {
    if (areAwaited()) {
      awaitedSince = cluster.time().elapsed();
    }
  }

  void givenUp(Copy copy) {
    restored.removeIf(home -> copy.equals(new Copy(home.volume, home.machine)));
  }

  void observe(Collection<Row> rows, Collection<Use> uses) {
    unregistered.removeIf(this::isRegistered);
    Duration now = cluster.time().elapsed();
    unregistered.stream()
        .filter(name -> late.containsKey(name) || !cluster.running().contains(name))
        .forEach(name -> late.put(name, now));
    everLate.addAll(late.keySet());
    late.entrySet().removeIf(machine -> now.minus(machine.getValue()).compareTo(START) > 0);
    Set<Home> current = rows.stream().map(Home::of).collect(Collectors.toCollection(HashSet::new));
    uses.stream()
        .filter(use -> !use.access().follows())
        .filter(use ->
            rows.stream()
                .noneMatch(row ->
                    row.volume().equals(use.access().volume())
                        && row.slot() == use.access().slot()))
        .forEach(use ->
            current.add(new Home(use.access().volume(), use.access().slot(), use.machine())));
    unmoved.stream().filter(home -> !current.contains(home)).forEach(superseded::add);
    unmoved.retainAll(current);
    superseded.removeAll(current);
    informed.removeAll(current);
    superseded.stream().filter(home -> isRegistered(home.machine)).forEach(informed::add);
  }

  private boolean isRegistered(String machine) {
    Node node = cluster.view().node(cluster.node(machine));
    return cluster.running().contains(machine)
        && node != null
        && node.status().state() == Node.NodeState.READY
        && node.meta().version() > restoredRevision;
  }

  /** Returns the machines that are late now. */
  Set<String> machines() {
    return Set.copyOf(late.keySet());
  }

  boolean hasRestored() {
    return restoredRevision > 0;
  }

  boolean haveAllRegistered() {
    return unregistered.isEmpty();
  }

  /** Checks whether a machine has ever been late from one restore until the next. */
  boolean hasMissedTwoRestores(String machine) {
    return missedTwice.contains(machine);
  }

  boolean hasBeenLate(String machine) {
    return everLate.contains(machine);
  }

  /** Checks whether the swarm may still wait for a late machine. */
  boolean areAwaited() {
    return !late.isEmpty() && cluster.time().elapsed().minus(awaitedSince).compareTo(AWAITED) < 0;
  }

  /** Checks whether only a late machine knows where a row is. */
  boolean isHidden(Row row) {
    return late.containsKey(row.machine()) && !unmoved.contains(Home.of(row));
  }

  /** Checks whether no node that has registered knows that a machine's copy lacks a row. */
  boolean mayOverlook(Row row, String machine) {
    Home here = new Home(row.volume(), row.slot(), machine);
    return !(restored.contains(here) && informed.contains(here)) && isHidden(row);
  }
}
