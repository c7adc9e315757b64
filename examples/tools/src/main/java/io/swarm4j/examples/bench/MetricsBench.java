package io.swarm4j.examples.bench;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.monitor.MonitorApi;
import io.swarm4j.micrometer.SwarmMetrics;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.DoubleStream;

/**
 * Measures the overhead of metrics and history by alternately running the same work on one swarm
 * with and without them. It also measures the time and size of a Prometheus scrape.
 */
final class MetricsBench {
  private static final double MAX_SLOWDOWN = 1.03;

  /**
   * The number of times that one sample runs the work both with and without metrics. With many
   * short runs, a temporary slowdown of the machine is likely to affect both variants alike.
   */
  private static final int TURNS = 41;

  private static final int SERVICES = 500;
  private static final int TASKS = 10_000;
  private static final int NODES = 1_000;
  private static final int WRITES = 50;
  private static final int SCRAPES = 50;

  private MetricsBench() {}

  static List<Measurement> run(Extent extent) {
    List<Measurement> all = new ArrayList<>();
    int writes = extent.of(WRITES, 2);
    try (Swarm swarm = CreateBench.swarm()) {
      all.add(
          slowdown("create", swarm, extent, () -> Median.of(CreateBench.measure(swarm, writes))));
    }
    try (BenchFolder folder = BenchFolder.make();
        Swarm swarm =
            Swarm.builder().name("bench").managers(3).dataDirectory(folder.path()).start()) {
      all.add(slowdown("commit", swarm, extent, () -> commit(swarm, writes)));
    }
    try (Swarm swarm = ScaleBench.swarm(extent.of(NODES, 10))) {
      int tasks = extent.of(TASKS, 100);
      all.add(slowdown("scale", swarm, extent, () -> ScaleBench.measure(swarm, "web", tasks)));
      all.addAll(scrapes(swarm, extent));
    }
    return all;
  }

  /**
   * Measures the ratio of the time that some work takes with metrics and history to the time
   * without them.
   *
   * @param work performs the work and returns its duration, in any unit
   */
  private static Measurement slowdown(
      String name, Swarm swarm, Extent extent, DoubleSupplier work) {
    RandomGenerator order = new SplittableRandom(1);
    double[] ratios = samples(extent, () -> ratio(swarm, work, extent.of(TURNS, 1), order));
    return new Measurement(
        "metrics: with history, time of " + name,
        "of that without both",
        ratios,
        false,
        MAX_SLOWDOWN,
        "");
  }

  /**
   * Returns the factor by which metrics slow the work down. The work is timed with and without
   * metrics {@code turns} times. The result is the median of the ratios, which an occasional
   * garbage collection does not distort.
   */
  private static double ratio(Swarm swarm, DoubleSupplier work, int turns, RandomGenerator order) {
    return Median.of(
        DoubleStream.generate(() -> turn(swarm, work, order.nextBoolean())).limit(turns));
  }

  /**
   * Runs the work once with and once without metrics, and returns the ratio of the times. The
   * caller randomizes the order, because with a fixed order garbage collections tend to hit the
   * same variant every time.
   */
  private static double turn(Swarm swarm, DoubleSupplier work, boolean withFirst) {
    if (withFirst) {
      return with(swarm, work) / without(swarm, work);
    }
    double without = without(swarm, work);
    return with(swarm, work) / without;
  }

  private static double with(Swarm swarm, DoubleSupplier work) {
    keepHistory(swarm, ClusterSpec.DEFAULT.historyAge());
    try (SwarmMetrics metrics = new SwarmMetrics(swarm)) {
      metrics.bindTo(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
      return work.getAsDouble();
    }
  }

  private static double without(Swarm swarm, DoubleSupplier work) {
    keepHistory(swarm, Duration.ZERO);
    return work.getAsDouble();
  }

  private static void keepHistory(Swarm swarm, Duration age) {
    Cluster cluster = swarm.view().cluster();
    swarm.update(cluster.meta().version(), cluster.spec().withHistoryAge(age));
  }

  /** Takes the requested number of samples, after discarding two as a warm-up. */
  private static double[] samples(Extent extent, DoubleSupplier sample) {
    return DoubleStream.generate(sample).skip(extent.of(2, 0)).limit(extent.samples()).toArray();
  }

  private static double commit(Swarm swarm, int writes) {
    long begin = System.nanoTime();
    for (int i = 0; i < writes; i++) {
      swarm.configs().create(new ConfigSpec("c", Map.of(), new Payload(new byte[256]), false));
      swarm.configs().remove("c");
    }
    return (System.nanoTime() - begin) / 1e9;
  }

  private static List<Measurement> scrapes(Swarm swarm, Extent extent) {
    int services = extent.of(SERVICES, 5);
    for (int i = 0; i < services; i++) {
      swarm.services().create(ServiceSpec.of("service-" + i, "sim").withReplicas(TASKS / SERVICES));
    }
    swarm.services().awaitConverged("service-" + (services - 1), Duration.ofMinutes(1));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (SwarmMetrics metrics = new SwarmMetrics(swarm);
        MonitorApi api =
            MonitorApi.start(NodeSeat.embedded(swarm, "m1"), any, null, registry::scrape)) {
      metrics.bindTo(registry);
      URI page = URI.create("http://127.0.0.1:" + api.address().getPort() + "/metrics");
      String name = "metrics: scrape, 500 services, 10k tasks";
      double[] times = samples(extent, () -> milliseconds(page, extent.of(SCRAPES, 1)));
      return List.of(
          new Measurement(name, "ms", times, false, 20, ""),
          new Measurement(name, "kB", samples(extent, () -> read(page) / 1e3), false, 1_000, ""));
    }
  }

  private static double milliseconds(URI page, int scrapes) {
    long begin = System.nanoTime();
    for (int i = 0; i < scrapes; i++) {
      read(page);
    }
    return (System.nanoTime() - begin) / 1e6 / scrapes;
  }

  private static int read(URI page) {
    try (InputStream answer = page.toURL().openStream()) {
      return answer.readAllBytes().length;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
