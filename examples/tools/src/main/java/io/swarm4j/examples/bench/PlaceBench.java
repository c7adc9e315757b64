package io.swarm4j.examples.bench;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.PlacementEngine;
import io.swarm4j.scheduler.internal.Scheduler;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Benchmarks the scheduling of pending tasks. It measures the placement decisions alone, and
 * together with the transactions that write them to an in-memory store.
 */
final class PlaceBench {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final int WARM_UP = 2;

  private final int nodes;
  private final int tasks;
  private final int services;
  private final boolean constrained;
  private final Ids ids = new Ids(Chance.seeded(42));
  private final List<StoreObject> objects = new ArrayList<>();
  private final List<Task> pending = new ArrayList<>();

  private PlaceBench(int nodes, int tasks, int services, boolean constrained) {
    this.nodes = nodes;
    this.tasks = tasks;
    this.services = services;
    this.constrained = constrained;
  }

  /** Measures placing 100,000 tasks on 1,000 nodes. */
  static List<Measurement> many(Extent extent) {
    Figures figures = measure(extent, List.of(usual(extent))).get(0);
    return List.of(figures.decided(), figures.applied(400_000, "SwarmKit 6,800 tasks/CPU-s"));
  }

  /**
   * Measures how fast the scheduler places 1,000,000 tasks on 10,000 nodes. The tasks have a
   * placement constraint and resource reservations.
   *
   * <p>The runs alternate with runs of the smaller benchmark {@link #many}. Comparing the two shows
   * how the cost per task grows with the size of the swarm.
   */
  static List<Measurement> large(Extent extent) {
    int samples = extent.samples();
    int nodes = extent.of(10_000, 100);
    PlaceBench larger = new PlaceBench(nodes, 100 * nodes, nodes / 10, true);
    List<Figures> both = measure(extent, List.of(usual(extent), larger));
    Figures usual = both.get(0);
    Figures large = both.get(1);
    double[] growth = new double[samples];
    for (int i = 0; i < samples; i++) {
      growth[i] = usual.apply[i] / large.apply[i];
    }
    return List.of(
        large.decided(),
        large.applied(250_000, "SwarmKit 440 tasks/CPU-s, on 5k nodes"),
        new Measurement("place: cost per task, 1000k of 100k", "times", growth, false, 2, ""));
  }

  private static PlaceBench usual(Extent extent) {
    int nodes = extent.of(1_000, 10);
    return new PlaceBench(nodes, 100 * nodes, nodes / 10, false);
  }

  private static List<Figures> measure(Extent extent, List<PlaceBench> cases) {
    int samples = extent.samples();
    List<Figures> figures = new ArrayList<>();
    for (PlaceBench each : cases) {
      each.prepare();
      figures.add(new Figures(each.size(), new double[samples], new double[samples]));
    }
    for (int i = -extent.of(WARM_UP, 0); i < samples; i++) {
      for (int c = 0; c < cases.size(); c++) {
        PlaceBench each = cases.get(c);
        double decided = each.tasks / each.decide();
        double applied = each.tasks / each.apply();
        if (i >= 0) {
          figures.get(c).decide[i] = decided;
          figures.get(c).apply[i] = applied;
        }
      }
    }
    return figures;
  }

  private String size() {
    return tasks / 1000
        + "k tasks, "
        + nodes / 1000
        + "k nodes"
        + (constrained ? ", constraint, resources" : "");
  }

  /** The samples for one swarm size, in tasks per CPU second. */
  private record Figures(String size, double[] decide, double[] apply) {
    Measurement decided() {
      return new Measurement("place: decide " + size, "tasks/CPU-s", decide, true, 1_000_000, "");
    }

    Measurement applied(double target, String reference) {
      return new Measurement(
          "place: with store " + size, "tasks/CPU-s", apply, true, target, reference);
    }
  }

  private void prepare() {
    objects.add(View.EMPTY.cluster());
    for (int i = 0; i < nodes; i++) {
      objects.add(
          new Node(
              ids.node(),
              Meta.NEW,
              new NodeSpec(null, Map.of("zone", "z" + i % 3), NodeRole.WORKER, Availability.ACTIVE),
              NodeDescription.UNKNOWN
                  .withHostname("n" + i)
                  .withResources(Resources.of(64, 256L << 30)),
              new NodeStatus(NodeState.READY, "", "10.254.0.1", NOW),
              NodeRole.WORKER,
              null));
    }
    for (int s = 0; s < services; s++) {
      Service service = Service.create(ids.service(), spec("service" + s));
      objects.add(service);
      for (int t = 0; t < tasks / services; t++) {
        Task task =
            new Task(
                ids.task(),
                Meta.NEW,
                service.id(),
                1,
                new SlotKey.Numbered(t + 1),
                null,
                TaskState.RUNNING,
                TaskStatus.of(TaskState.PENDING, NOW, "pending task scheduling"),
                List.of(),
                List.of(),
                0,
                1,
                null);
        objects.add(task);
        pending.add(task);
      }
    }
  }

  private ServiceSpec spec(String name) {
    ServiceSpec spec = ServiceSpec.of(name, "sim").withReplicas(tasks / services);
    return constrained
        ? spec.withTask(
            spec.task()
                .withPlacement(Placement.constrained("node.labels.zone!=z0"))
                .withResources(new ResourceRequirements(null, Resources.of(0.1, 64L << 20), 0)))
        : spec;
  }

  /** Returns the CPU seconds needed to choose a node for every task, without storing the result. */
  private double decide() {
    View view = View.of(1, objects);
    PlacementEngine engine = PlacementEngine.of(view, PlacementOptions.DEFAULT);
    long begin = cpu();
    int placed = engine.place(pending, view, NOW).size();
    double seconds = (cpu() - begin) / 1e9;
    require(placed, tasks);
    return seconds;
  }

  /**
   * Measures the CPU time, in seconds, that it takes to schedule all tasks and commit their
   * assignments. The store starts without nodes, so that all tasks are pending. The measurement
   * begins when the nodes are added.
   */
  private double apply() {
    VirtualTime time = new VirtualTime(1, NOW);
    Loop loop = time.newLoop("bench");
    List<StoreObject> withoutNodes =
        objects.stream().filter(each -> !(each instanceof Node)).toList();
    Store store = new Store(loop, MemoryLog.startingAt(View.of(1, withoutNodes)));
    ControlLoop control =
        new ControlLoop(
            store, loop, time.newChance(), List.of(new Scheduler(PlacementOptions.DEFAULT)));
    store.open();
    time.settle();
    CompletionStage<Integer> joined =
        control.submit(tx -> {
          objects.stream().filter(Node.class::isInstance).forEach(tx::put);
          return tx.size();
        });
    long begin = cpu();
    time.settle();
    double seconds = (cpu() - begin) / 1e9;
    require(joined.toCompletableFuture().join(), nodes);
    int placed = 0;
    for (Task task : store.view().tasks()) {
      placed += task.state() == TaskState.ASSIGNED ? 1 : 0;
    }
    require(placed, tasks);
    control.close();
    return seconds;
  }

  /**
   * Returns the CPU time of the current thread in nanoseconds. All the work runs on this thread,
   * and wall-clock time would mostly reflect other load on the machine.
   */
  private static long cpu() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private static void require(int actual, int expected) {
    if (actual != expected) {
      throw new IllegalStateException(
          "the benchmark placed or stored " + actual + " objects instead of " + expected);
    }
  }
}
