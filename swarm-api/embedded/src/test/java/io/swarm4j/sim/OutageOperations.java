package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Draws what an operator does while the node of a single database is unavailable: add replicas,
 * give the data up, prune, and scale down again. Some runs begin with a migration. {@link
 * ConfirmedRows} judges each start, and this class judges each prune and each scale-down.
 */
final class OutageOperations implements AutoCloseable {
  private static final int OUTAGES = 4;
  private static final List<String> WORKERS = List.of("w1", "w2", "w3");

  final SimulatedSwarm sim;
  final ConfirmedRows rows;
  private final SimulatedCluster cluster;
  private final Chance chance;
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Map<Held, Set<Integer>>> unmounted = new TreeMap<>();

  OutageOperations(long seed, int keptTrace) {
    chance = Chance.seeded(seed);
    sim =
        SimulatedSwarm.builder()
            .seed(seed)
            .managers(1)
            .workers(WORKERS.size())
            .keptTrace(keptTrace)
            .start();
    cluster = sim.cluster();
    rows = new ConfirmedRows(sim, sim.swarm());
  }

  /** Makes one run, and returns the violations. */
  List<String> run() {
    sim.swarm().nodes().availability("m1", Node.Availability.PAUSE);
    boolean migrates = chance.withProbability(0.5);

    sim.swarm()
        .services()
        .create(
            ServiceSpec.of("db", "db")
                .withVolume("data-{{.Task.Slot}}", "/data")
                .withLabel(ConfirmedRows.POLICY, "requires"));
    pass(20);
    if (migrates) {
      Level9.migrateFrom(sim);
      pass(1 + chance.nextInt(20));
    }
    for (int i = 0; i < OUTAGES && violations.isEmpty() && rows.flaws.isEmpty(); i++) {
      outage();
      if (chance.withProbability(0.5)) {
        pruneWhileAsleep();
      }
    }
    rows.flaws.forEach((flaw, what) -> violations.add(flaw + ": " + what));
    return violations;
  }

  private void outage() {
    int first = slots().get(0);
    String home = homeOf(first);
    disable(home);
    if (!rows.flaws.isEmpty()) {
      return;
    }
    scale(2);
    int added = slots().stream().filter(slot -> slot != first).findAny().orElseThrow();
    int oldest = first;
    if (chance.withProbability(0.4) && isRunning(added) && !homeOf(added).equals(home)) {
      cluster.note("the data of slot " + first + " is given up");
      sim.swarm().volumes().release(volume(first) + "@" + home);
      rows.givenUp(volume(first), home);
      unmounted.clear();
      recover();
      disable(homeOf(first));
      oldest = added;
    } else if (chance.withProbability(0.5)) {
      recover();
    }
    // Once the older data is given up, a scale-down only prefers the slot that runs.
    boolean determined =
        oldest == first ? firstRow(first) < firstRow(added) : isRunning(added) && !isRunning(first);
    scale(1);
    if (determined && !slots().equals(List.of(oldest))) {
      violations.add("a scale-down keeps " + slots() + " instead of slot " + oldest);
      return;
    }
    recover();
    if (chance.withProbability(0.5)) {
      removeOtherData(slots().get(0));
    }
  }

  /** Powers a node off, or reboots it without its volumes. */
  private void disable(String node) {
    cluster.note(node + " becomes unavailable");
    cluster.powerOff(node, false);
    if (chance.withProbability(0.5)) {
      unmounted.put(node, Map.copyOf(disk(node)));
      disk(node).clear();
      cluster.powerOn(node);
    }
    pass(40);
  }

  private void recover() {
    unmounted.forEach((node, volumes) -> volumes.forEach(disk(node)::putIfAbsent));
    unmounted.clear();
    WORKERS.forEach(cluster::powerOn);
    pass(90);
  }

  /** Deletes the volumes of all other slots. Otherwise the next added slot finds its old copy. */
  private void removeOtherData(int slot) {
    sim.swarm().volumes().list().stream()
        .filter(volume -> !volume.name().equals(volume(slot)))
        .forEach(volume -> {
          sim.swarm().volumes().delete(volume.qualifiedName());
          rows.givenUp(volume.name(), volume.hostname());
        });
    pass(20);
  }

  /** Removes each volume that its node does not protect, as a prune through the swarm does. */
  private void pruneWhileAsleep() {
    int slot = slots().get(0);
    scale(0);
    for (String node : WORKERS) {
      disk(node).keySet().removeIf(volume -> !cluster.machine(node).ledger.protects(volume));
    }
    if (!rows.rowsOf(volume(slot), 1).stream().allMatch(rows::exists)) {
      violations.add("a prune deletes the rows of " + volume(slot));
    }
    scale(1);
  }

  private static String volume(int slot) {
    return "data-" + slot;
  }

  private int firstRow(int slot) {
    return rows.rowsOf(volume(slot), 1).stream()
        .mapToInt(ConfirmedRows.Row::id)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  private String homeOf(int slot) {
    return rows.machinesOf(volume(slot)).get(0);
  }

  private Map<Held, Set<Integer>> disk(String node) {
    return cluster.machine(node).disk.volumes;
  }

  private Stream<Task> tasks() {
    return sim.swarm().services().tasks("db").stream()
        .filter(task -> task.desiredState() != TaskState.REMOVE);
  }

  private List<Integer> slots() {
    return tasks().map(OutageOperations::slotOf).distinct().sorted().toList();
  }

  private boolean isRunning(int slot) {
    return tasks()
        .filter(Task::isDesiredAlive)
        .anyMatch(task -> slotOf(task) == slot && task.state() == TaskState.RUNNING);
  }

  private static int slotOf(Task task) {
    return ((SlotKey.Numbered) task.slot()).number();
  }

  private void scale(int replicas) {
    sim.swarm().services().scale("db", replicas);
    pass(30);
  }

  private void pass(int seconds) {
    rows.observe();
    for (int left = seconds; left > 0; left -= 10) {
      sim.pass(Duration.ofSeconds(Math.min(left, 10)));
      rows.tick();
    }
  }

  @Override
  public void close() {
    sim.close();
  }
}
