package io.swarm4j.examples.bench;

import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares the latency of a tenant's requests in a swarm with 1,000 scopes of 10 services each with
 * their latency in a swarm with a single scope.
 */
final class ScopesBench {
  private static final int SERVICES = 10;
  private static final int FIRST_PORT = 10_000;
  private static final double TARGET = 1.2;
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Swarm alone;
  private final Swarm amongMany;
  private final Extent extent;

  private ScopesBench(Swarm alone, Swarm amongMany, Extent extent) {
    this.alone = alone;
    this.amongMany = amongMany;
    this.extent = extent;
  }

  static List<Measurement> run(Extent extent) {
    try (Swarm small = swarm(1);
        Swarm large = swarm(extent.of(1000, 2))) {
      var bench = new ScopesBench(small.scopes().open("t0"), large.scopes().open("t0"), extent);
      return List.of(
          bench.compare("read", 3000, ScopesBench::read),
          bench.compare("update", 1000, ScopesBench::update),
          bench.compare("create, run, remove", 200, ScopesBench::createAndRemove));
    }
  }

  private static Swarm swarm(int scopes) {
    Swarm swarm =
        Swarm.builder()
            .name("bench" + scopes)
            .workers(9)
            .network(false)
            .runtime((node, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
            .start();
    for (int scope = 0; scope < scopes; scope++) {
      Swarm tenant =
          swarm.scopes().create("t" + scope, ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 100));
      tenant.networks().create(NetworkSpec.overlay("net"));
      tenant.services().create(spec("web").withPort(FIRST_PORT + scope, 80));
      for (int service = 1; service < SERVICES; service++) {
        tenant.services().create(spec("app" + service));
      }
    }
    Waits.converged(swarm.scopes().open("t" + (scopes - 1)).services().await("app9", LIMIT));
    return swarm;
  }

  private static ServiceSpec spec(String name) {
    return ServiceSpec.of(name, "idle").withNetwork("net");
  }

  private static void read(Swarm tenant) {
    tenant.services().list();
    tenant.tasks().list();
    tenant.networks().list();
    tenant.services().explain("web");
  }

  private static void update(Swarm tenant) {
    String stamp = Long.toString(System.nanoTime());
    tenant.services().update("web", spec -> spec.withLabels(Map.of("stamp", stamp)));
  }

  private static void createAndRemove(Swarm tenant) {
    tenant.services().create(spec("new").withPort(FIRST_PORT - 1, 80));
    Waits.converged(tenant.services().await("new", LIMIT, Duration.ZERO));
    tenant.services().remove("new");
    Waits.until(tenant, view -> view.services().size() == SERVICES, LIMIT);
  }

  /**
   * Measures the ratio of a request's latency in the large swarm to that in the small one. The
   * swarms alternate, so that other load on the machine slows both equally.
   */
  private Measurement compare(String name, int usualRounds, Consumer<Swarm> request) {
    double[] base = new double[extent.of(usualRounds, 2)];
    double[] crowded = new double[base.length];
    double[] ratios = new double[extent.samples()];
    for (int i = -1; i < ratios.length; i++) { // The first iteration is the warm-up.
      for (int round = 0; round < base.length; round++) {
        base[round] = micros(alone, request);
        crowded[round] = micros(amongMany, request);
      }
      ratios[Math.max(0, i)] = Median.of(crowded) / Median.of(base);
    }
    String peer = "alone " + Measurement.rounded(Median.of(base)) + " µs";
    return new Measurement("scopes: " + name, "times", ratios, false, TARGET, peer);
  }

  private static double micros(Swarm tenant, Consumer<Swarm> request) {
    long begin = System.nanoTime();
    request.accept(tenant);
    return (System.nanoTime() - begin) / 1e3;
  }
}
