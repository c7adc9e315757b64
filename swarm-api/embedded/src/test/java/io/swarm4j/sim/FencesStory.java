package io.swarm4j.sim;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Generates the steps of the {@code fences} scenario, which tests services whose slots must never
 * run two tasks at once. One machine at a time suffers a random fault, during which an operator
 * performs a random action. The scenario runs both with Docker's default timeouts and with various
 * configured failover times.
 */
final class FencesStory extends Story {
  private static final List<String> MACHINES = List.of("m1", "m2", "m3", "w1", "w2");
  private static final List<Integer> FAILOVER_SECONDS = List.of(0, 5, 5, 10, 30);
  private static final int FAULTS = 8;

  private final List<View> backups = new ArrayList<>();

  private FencesStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario scenario() {
    SimulatedImage stubborn = SimulatedImage.builder().ignoresStop(true).build();
    return new Scenario(
        "fences",
        "operators remove, demote and drain the holders of fenced slots, and restore backups, during"
            + " partitions, pauses, steps of clocks and copies of disks",
        swarm -> swarm.workers(2).image("stubborn", stubborn),
        (plan, chance) -> new FencesStory(plan, chance).write());
  }

  /**
   * Adds the faults of this scenario to the plan of another story, and returns the time at which
   * they end.
   */
  static Duration addTo(Plan plan, Chance chance) {
    FencesStory story = new FencesStory(plan, chance);
    story.write();
    return story.at;
  }

  private void write() {
    plan.at(at, "begin without backups", _ -> backups.clear());
    changeFailover(plan, chance, at);
    create(fenced("shards", "stubborn", Duration.ZERO).withReplicas(MACHINES.size()));
    create(fenced("ledger", "web", Duration.ofSeconds(20)).withReplicas(2));
    at = Duration.ofSeconds(10);
    for (int i = 0; i < FAULTS; i++) {
      String machine = any(MACHINES);
      Duration length = chance.between(Duration.ZERO, Duration.ofSeconds(any(List.of(4, 15, 70))));
      Duration end = at.plus(length);
      plan.at(at, "make a backup", c -> backups.add(0, c.view()));
      fault(machine, end);
      act(machine, at.plus(chance.between(Duration.ZERO, length.dividedBy(2))), end);
      at = end.plusSeconds(5);
      plan.at(at, "rebalance", Users::rebalance);
      at = at.plusSeconds(25);
    }
  }

  private static ServiceSpec fenced(String name, String image, Duration after) {
    ServiceSpec spec =
        ServiceSpec.of(name, image).withDisconnect(new DisconnectPolicy.Fence(after));
    return spec.withTask(
        spec.task().withRestart(RestartPolicy.builder().delay(Duration.ZERO).build()));
  }

  private void fault(String machine, Duration end) {
    switch (chance.nextInt(9)) {
      case 0 -> plan.during(at, end, InjectedFault.powerOff(machine));
      case 1 -> plan.during(at, end, InjectedFault.shutdown(machine));
      case 2 -> plan.during(at, end, InjectedFault.isolation(machine));
      case 3 -> plan.during(at, end, InjectedFault.deafness(machine));
      case 4 -> plan.during(at, end, pause(machine));
      case 5 -> plan.during(at, end, copy(machine));
      case 6 -> plan.during(at, end, InjectedFault.closing());
      // Resets the machine's connection just before isolating the machine, as a firewall does. The
      // leader then sees the connection close.
      case 7 -> {
        plan.at(at, "reset the connection of " + machine, on(machine, FencesStory::reset));
        plan.during(at.plusMillis(5), end.plusMillis(5), InjectedFault.isolation(machine));
      }
      default -> {
        Duration step = Duration.ofSeconds(any(List.of(-600, -20, 20, 600)));
        plan.during(at, end, InjectedFault.isolation(machine));
        plan.during(
            at.plusMillis(1),
            end.plusMillis(1),
            InjectedFault.clockSkew(chance.withProbability(0.7) ? machine : any(MACHINES), step));
      }
    }
  }

  private void act(String machine, Duration when, Duration end) {
    switch (chance.nextInt(9)) {
      case 0, 1 -> plan.during(when, end.plusSeconds(1), removal(machine));
      case 2 ->
          plan.during(
              when,
              end,
              InjectedFault.of(
                  "drain " + machine,
                  c -> Users.node(c, machine, spec -> spec.withAvailability(Availability.DRAIN)),
                  c -> Users.node(c, machine, spec -> spec.withAvailability(Availability.ACTIVE))));
      case 3 -> {
        NodeRole role = any(List.of(NodeRole.values()));
        plan.at(when, "make " + machine + " a " + role, c -> Users.role(c, machine, role));
      }
      case 4 -> changeFailover(plan, chance, when);
      case 6, 7 -> {
        int age = chance.nextInt(3);
        plan.at(when, "restore a backup", c -> restore(c, age));
      }
      case 5 -> plan.at(when, "depose the leader", SimulatedCluster::deposeLeader);
      default ->
          plan.at(when, "replace all shards", c -> Users.update(c, "shards", FencesStory::forced));
    }
  }

  /**
   * Restores an earlier backup. This method does not go back past a change of the nodes or the
   * cluster settings. It may therefore restore a newer backup than requested, or do nothing.
   *
   * @param age the number of backups to go back, where 0 selects the newest backup
   */
  private void restore(SimulatedCluster cluster, int age) {
    View now = cluster.view();
    backups.stream()
        .limit(age + 1L)
        .takeWhile(
            backup -> backup.revision() > 0 && now.revision() > 0 && hasSameSetup(backup, now))
        .reduce((_, older) -> older)
        .ifPresent(cluster.power()::restore);
  }

  private static boolean hasSameSetup(View one, View other) {
    return one.cluster().spec().equals(other.cluster().spec()) && roles(one).equals(roles(other));
  }

  private static Map<NodeId, List<NodeRole>> roles(View view) {
    return view.nodes().stream()
        .collect(Collectors.toMap(Node::id, node -> List.of(node.role(), node.spec().role())));
  }

  private static ServiceSpec forced(ServiceSpec spec) {
    return spec.withTask(spec.task().withForceUpdate(spec.task().forceUpdate() + 1));
  }

  @SuppressWarnings("NullAway") // The generated setter accepts null but is not annotated.
  static void changeFailover(Plan plan, Chance chance, Duration when) {
    int seconds = FAILOVER_SECONDS.get(chance.nextInt(FAILOVER_SECONDS.size()));
    Duration failover = seconds == 0 ? null : Duration.ofSeconds(seconds);
    plan.at(
        when,
        "set failover to " + failover,
        c ->
            c.submit(
                tx -> tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(failover)))));
  }

  private static Consumer<SimulatedCluster> on(
      String name, BiConsumer<SimulatedCluster, SimulatedMachine> action) {
    return cluster -> {
      if (cluster.machines().contains(name)) {
        action.accept(cluster, cluster.machine(name));
      }
    };
  }

  private static void reset(SimulatedCluster cluster, SimulatedMachine machine) {
    if (machine.link != null) {
      machine.link.close();
    }
  }

  static InjectedFault pause(String name) {
    return InjectedFault.of(
        "pause " + name,
        on(name, (cluster, machine) -> cluster.power().pause(machine)),
        on(name, (cluster, machine) -> cluster.power().resume(machine)));
  }

  private static InjectedFault copy(String name) {
    List<Runnable> originals = new ArrayList<>();
    return InjectedFault.of(
        "copy the disk of " + name,
        on(name, (cluster, machine) -> originals.add(cluster.power().copy(machine))),
        _ -> {
          originals.forEach(Runnable::run);
          originals.clear();
        });
  }

  /**
   * Returns a fault that tries to remove a node without force. The removal succeeds only if the
   * node is a worker that is not ready. When the fault ends, a new worker node with the same name
   * replaces the removed node.
   */
  private static InjectedFault removal(String name) {
    List<CompletionStage<NodeId>> removals = new ArrayList<>();
    return InjectedFault.of(
        "remove " + name,
        on(name, (cluster, machine) -> removals.add(cluster.submit(tx -> remove(tx, machine.id)))),
        cluster -> {
          removals.forEach(removal ->
              removal.whenCompleteAsync((_, _) -> replace(cluster, name), cluster.users()));
          removals.clear();
        });
  }

  private static NodeId remove(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node != null
        && node.role() == NodeRole.WORKER
        && node.status().state() != NodeState.READY) {
      tx.delete(id);
    }
    return id;
  }

  private static void replace(SimulatedCluster cluster, String name) {
    NodeId id = cluster.node(name);
    cluster
        .submit(tx -> tx.node(id) == null)
        .whenCompleteAsync(
            (gone, failure) -> {
              if (failure != null) {
                replace(cluster, name);
              } else if (gone && cluster.machineOf(id) != null) {
                cluster.forget(name);
                cluster.addWorker(name, Map.of());
              }
            },
            cluster.users());
  }
}
