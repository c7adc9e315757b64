package io.swarm4j.examples.bench;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.examples.apps.SampleImages;
import io.swarm4j.examples.bench.SteadyLoad.Kind;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Counts the requests that fail while services with three replicas are updated, rolled back,
 * drained and scaled under steady load. Requests use both keep-alive and new connections. Every
 * failed request is printed immediately with its cause.
 *
 * <p>Each operation is applied to ten services at once, and is therefore reported as ten runs. Half
 * of the services use start-first updates.
 *
 * <p>{@link #drainOfMany} instead drains the nodes of a swarm with a thousand tasks, one after
 * another.
 */
final class LossBench {
  private static final int SERVICES = 10;

  /**
   * This benchmark divides the requested number of samples by this value, because one of its rounds
   * takes as long as this many samples of other benchmarks.
   */
  private static final int SAMPLES_PER_ROUND = 5;

  private static final int REPLICAS = 3;
  private static final int WORKERS = 3;
  private static final int MANY_REPLICAS = 100;
  private static final int MANY_WORKERS = 10;
  private static final int DRAINS = 50;
  private static final int FIRST_PORT = 9001;
  private static final int TARGET = 3000;
  private static final Duration LONG = Duration.ofMinutes(2);

  private final Swarm swarm;
  private final int services;
  private final int replicas;
  private final int workers;
  private final List<String> names = new ArrayList<>();
  private final List<SteadyLoad> loads = new ArrayList<>();
  private volatile String event = "start";
  private int drained;

  private LossBench(Swarm swarm, int services, int replicas, int workers) {
    this.swarm = swarm;
    this.services = services;
    this.replicas = replicas;
    this.workers = workers;
  }

  /**
   * An operation such as an update or a drain, during which the benchmark measures the effect on
   * client requests.
   */
  private interface Change {
    void run();
  }

  static List<Measurement> run(Extent extent) {
    int samples = Math.max(1, extent.samples() / SAMPLES_PER_ROUND);
    try (Swarm swarm = start(WORKERS)) {
      LossBench bench = new LossBench(swarm, extent.of(SERVICES, 1), REPLICAS, WORKERS);
      bench.create();
      try {
        List<Measurement> all = new ArrayList<>();
        all.addAll(
            bench.measure("update", samples, () -> bench.image("swarm4j/payroll:2"), () -> {}));
        all.addAll(
            bench.measure(
                "rollback",
                samples,
                () -> bench.each(name -> swarm.services().rollback(name)),
                () -> {}));
        all.addAll(bench.measure("drain", samples, bench::drain, bench::activate));
        all.addAll(bench.measure("scale", samples, () -> bench.scale(5), bench::shrink));
        return all;
      } finally {
        bench.loads.forEach(SteadyLoad::close);
      }
    }
  }

  /**
   * Counts the failed requests while nodes are drained one after another. Each drain moves about a
   * hundred of the swarm's thousand tasks.
   */
  static List<Measurement> drainOfMany(Extent extent) {
    int workers = extent.of(MANY_WORKERS, WORKERS);
    int replicas = extent.of(MANY_REPLICAS, REPLICAS);
    int services = extent.of(SERVICES, 1);
    try (Swarm swarm = start(workers)) {
      LossBench bench = new LossBench(swarm, services, replicas, workers);
      bench.create();
      String what =
          String.format(
              Locale.ROOT,
              "drain of %d among %,d tasks",
              services * replicas / workers,
              services * replicas);
      try {
        return bench.measure(what, extent.of(DRAINS, 1), 1, bench::drain, bench::activate);
      } finally {
        bench.loads.forEach(SteadyLoad::close);
      }
    }
  }

  private static Swarm start(int workers) {
    return Swarm.builder()
        .name("bench")
        .managers(1)
        .workers(workers)
        .images(SampleImages.all())
        .start();
  }

  private void create() {
    // Keeps tasks off the manager. Otherwise the drains would eventually move all tasks there.
    swarm.nodes().availability("m1", Availability.DRAIN);
    for (int i = 0; i < services; i++) {
      String name = "pay" + i;
      UpdatePolicy policy =
          UpdatePolicy.builder()
              .monitor(Duration.ofMillis(200))
              .order(i % 2 == 0 ? UpdateOrder.STOP_FIRST : UpdateOrder.START_FIRST)
              .build();
      ServiceSpec spec = ServiceSpec.of(name, "swarm4j/payroll:1");
      RestartPolicy soon = RestartPolicy.builder().delay(Duration.ofMillis(100)).build();
      swarm
          .services()
          .create(
              spec.withReplicas(replicas)
                  .withUpdate(policy)
                  .withRollback(policy)
                  .withTask(spec.task().withRestart(soon))
                  .withEndpoint(EndpointSpec.publish(PortSpec.ingress(FIRST_PORT + i, TARGET))));
      names.add(name);
    }
    awaitAll();
    String manager = swarm.nodeAddresses().get("m1");
    for (int i = 0; i < services; i++) {
      InetSocketAddress server = new InetSocketAddress(manager, FIRST_PORT + i);
      loads.add(SteadyLoad.start(server, what -> System.err.println(event + ": " + what)));
    }
  }

  private List<Measurement> measure(String what, int samples, Change change, Change back) {
    return measure(what, samples, services, change, back);
  }

  /**
   * Measures how many requests fail while the swarm is being changed. Each of the {@code samples}
   * iterations applies {@code change} and then reverts it with {@code back}. Returns the number of
   * failed requests for each kind of connection.
   *
   * @param runs the number of runs that one iteration represents in the report, such as one run for
   *     each changed service
   */
  private List<Measurement> measure(
      String what, int samples, int runs, Change change, Change back) {
    event = what;
    List<Tally> tallies = Stream.of(Kind.values()).map(Tally::new).toList();
    for (int i = 1; i <= samples; i++) {
      long begin = System.nanoTime();
      change.run();
      awaitAll();
      back.run();
      awaitAll();
      System.err.printf(
          Locale.ROOT,
          "loss: %s, %d of %d runs, lost so far: %s; %.1f s%n",
          what,
          i * runs,
          samples * runs,
          tallies,
          (System.nanoTime() - begin) / 1e9);
    }
    return tallies.stream().map(tally -> tally.measurement(what, samples * runs)).toList();
  }

  /**
   * Counts the answered and failed requests on one kind of connection since a measurement began.
   */
  private final class Tally {
    private final Kind kind;
    private final long answeredBefore;
    private final long lostBefore;

    Tally(Kind kind) {
      this.kind = kind;
      this.answeredBefore = answered(kind);
      this.lostBefore = lost(kind);
    }

    Measurement measurement(String what, int runs) {
      String name =
          String.format(
              Locale.ROOT,
              "loss: %s, %d runs, %,d requests, %s connections",
              what,
              runs,
              answered(kind) - answeredBefore,
              kind.name().toLowerCase(Locale.ROOT));
      double[] sum = {lost(kind) - lostBefore};
      return new Measurement(name, "lost", sum, false, 0, "");
    }

    @Override
    public String toString() {
      return lost(kind) - lostBefore + " on " + kind.name().toLowerCase(Locale.ROOT);
    }
  }

  private long answered(Kind kind) {
    return loads.stream().mapToLong(load -> load.answered(kind)).sum();
  }

  private long lost(Kind kind) {
    return loads.stream().mapToLong(load -> load.lost(kind)).sum();
  }

  private void each(Consumer<String> change) {
    names.forEach(change);
  }

  private void image(String image) {
    each(name ->
        swarm
            .services()
            .update(
                name,
                spec ->
                    spec.withTask(
                        spec.task()
                            .withForceUpdate(spec.task().forceUpdate() + 1)
                            .withContainer(spec.task().container().withImage(image)))));
  }

  private void scale(int replicas) {
    each(name -> swarm.services().scale(name, replicas));
  }

  /**
   * Scales the services down to one task and back, so that tasks with keep-alive connections are
   * stopped too.
   */
  private void shrink() {
    scale(1);
    awaitAll();
    scale(replicas);
  }

  private void drain() {
    String node = "w" + (drained % workers + 1);
    swarm.nodes().availability(node, Availability.DRAIN);
    if (!swarm.nodes().awaitDrained(node, LONG)) {
      throw new IllegalStateException(node + " still has tasks");
    }
  }

  private void activate() {
    swarm.nodes().availability("w" + (drained++ % workers + 1), Availability.ACTIVE);
  }

  /**
   * Waits until all services have converged and all tasks that were told to stop have terminated.
   */
  private void awaitAll() {
    for (String name : names) {
      Convergence outcome = swarm.services().await(name, LONG);
      if (!outcome.isConverged()) {
        throw new IllegalStateException(name + " did not converge: " + outcome);
      }
    }
    boolean ended =
        swarm.await(
            view ->
                view.services().stream()
                    .flatMap(service -> view.tasksOf(service.id()).stream())
                    .allMatch(task -> task.isDesiredAlive() || task.state().isTerminal()),
            LONG);
    if (!ended) {
      throw new IllegalStateException("tasks that were told to stop are still running");
    }
  }
}
