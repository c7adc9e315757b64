package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.model.Meta;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.Allowance;
import io.swarm4j.model.MovePolicy.LocalData;
import io.swarm4j.model.MovePolicy.OnDrain;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.BalancingMoves;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Benchmarks rebalancing. It measures planning the moves in a large swarm in which a tenth of the
 * nodes are empty. It also measures moving 10,000 instantly starting tasks to the empty half of 100
 * nodes.
 */
final class MoveBench {
  private static final Instant NOW = Instant.EPOCH;
  private static final int SERVICES = 10;
  private static final Duration LONG = Duration.ofMinutes(2);

  private MoveBench() {}

  static List<Measurement> run(Extent extent) {
    return List.of(find(extent), move(extent));
  }

  private static Measurement find(Extent extent) {
    int nodes = extent.of(1_000, 10);
    int tasks = extent.of(100_000, 100);
    View view = View.of(1, objects(nodes, tasks));
    double[] millis = new double[extent.samples()];
    for (int i = -extent.of(3, 0); i < millis.length; i++) {
      long begin = System.nanoTime();
      int moves = BalancingMoves.find(view, PlacementOptions.DEFAULT, Set.of(), NOW).size();
      if (i >= 0) {
        millis[i] = (System.nanoTime() - begin) / 1e6;
      }
      if (moves != tasks / 10) {
        throw new IllegalStateException(
            "the plan has " + moves + " moves instead of " + tasks / 10);
      }
    }
    return new Measurement("move: plan for 100k tasks, 1k nodes", "ms", millis, false, 1_000, "");
  }

  /**
   * Returns the objects of a swarm whose tasks are spread over the first nine tenths of its nodes.
   */
  private static List<StoreObject> objects(int nodes, int tasks) {
    Ids ids = new Ids(Chance.seeded(1));
    List<StoreObject> objects = new ArrayList<>();
    objects.add(View.EMPTY.cluster());
    List<Node> used = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      Node node =
          new Node(
              ids.node(),
              Meta.NEW,
              new NodeSpec(null, Map.of(), NodeRole.WORKER, Availability.ACTIVE),
              NodeDescription.UNKNOWN.withHostname("n" + i),
              new NodeStatus(NodeState.READY, "", "10.254.0.1", NOW),
              NodeRole.WORKER,
              null);
      objects.add(node);
      if (i < nodes * 9 / 10) {
        used.add(node);
      }
    }
    for (int s = 0; s < SERVICES; s++) {
      int replicas = tasks / SERVICES;
      Service service =
          Service.create(
              ids.service(), ServiceSpec.of("service" + s, "sim").withReplicas(replicas));
      objects.add(service);
      for (int t = 0; t < replicas; t++) {
        objects.add(
            new Task(
                ids.task(),
                Meta.NEW,
                service.id(),
                1,
                new SlotKey.Numbered(t + 1),
                used.get((s * replicas + t) % used.size()).id(),
                TaskState.RUNNING,
                TaskStatus.of(TaskState.RUNNING, NOW, "started"),
                List.of(),
                List.of(),
                0,
                1,
                null));
      }
    }
    return objects;
  }

  private static Measurement move(Extent extent) {
    int nodes = extent.of(100, 4);
    int tasks = extent.of(20_000, 40);
    double[] seconds = new double[extent.samples()];
    for (int i = -extent.of(1, 0); i < seconds.length; i++) {
      double sample = move(nodes, tasks);
      if (i >= 0) {
        seconds[i] = sample;
      }
    }
    return new Measurement("move: 10k tasks, simulated starts", "s", seconds, false, 2, "");
  }

  private static double move(int nodes, int tasks) {
    try (Swarm swarm =
        Swarm.builder()
            .name("bench")
            .managers(1)
            .workers(nodes)
            .network(false)
            .runtime((node, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
            .start()) {
      swarm.nodes().availability("m1", Availability.DRAIN);
      setHalf(swarm, nodes, Availability.PAUSE);
      MovePolicy all =
          new MovePolicy(
              Allowance.percent(100),
              0,
              OnDrain.GRADUAL,
              OnPlacementChange.GRADUAL,
              LocalData.PREFERS);
      for (int s = 0; s < SERVICES; s++) {
        ServiceSpec spec = ServiceSpec.of("service" + s, "sim").withReplicas(tasks / SERVICES);
        swarm.services().create(spec.withLabels(all.addedTo(Map.of())));
      }
      for (int s = 0; s < SERVICES; s++) {
        Waits.converged(swarm.services().await("service" + s, LONG, Duration.ZERO));
      }
      setHalf(swarm, nodes, Availability.ACTIVE);
      long begin = System.nanoTime();
      swarm.rebalance().start();
      if (!swarm.rebalance().await(LONG)) {
        throw new IllegalStateException("the rebalancing did not finish in time");
      }
      double seconds = (System.nanoTime() - begin) / 1e9;
      Rebalancing ended = swarm.rebalance().last().orElseThrow();
      if (ended.moved() != tasks / 2) {
        throw new IllegalStateException(
            ended.moved() + " tasks were moved instead of " + tasks / 2);
      }
      return seconds;
    }
  }

  private static void setHalf(Swarm swarm, int nodes, Availability availability) {
    for (int i = 1; i <= nodes / 2; i++) {
      swarm.nodes().availability("w" + i, availability);
    }
  }
}
