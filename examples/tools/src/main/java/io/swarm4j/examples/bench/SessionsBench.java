package io.swarm4j.examples.bench;

import io.swarm4j.internal.network.ManagerNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Benchmarks three manager processes with up to 5,000 workers. Each worker has its own mutual-TLS
 * connection, and there is about one task per worker, on overlay networks and partly with published
 * ports. The workers connect at the same time, stay idle, receive service updates, and reconnect
 * after the leader is killed. The system property {@code bench.workers} selects a single size.
 */
final class SessionsBench implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionsBench.class);
  private static final List<Integer> SIZES = List.of(10, 500, 1_000, 5_000);
  private static final int MANAGERS = 3;
  private static final int TASKS_PER_OVERLAY = 50;
  private static final int UPDATED_TASKS = 10;
  private static final int PUBLISHED_EVERY = 10;
  private static final int FIRST_PORT = 8000;
  // The benchmark pauses this long per worker node before it measures the idle leader, so that the
  // leader's JIT compiler can finish.
  private static final int SETTLE_MILLIS_PER_WORKER = 6;
  // The length of one sample, which equals one heartbeat period.
  private static final int SAMPLE_MILLIS = 5_000;
  private static final int WARM_UP_UPDATES = 2;
  private static final double MIB = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final int workers;
  private final Extent extent;
  private final BenchFolder folder = BenchFolder.make();
  private final Fleet fleet = new Fleet();
  private final List<BenchProcess> processes = new ArrayList<>();
  private final List<Measurement> figures = new ArrayList<>();

  private SessionsBench(int workers, Extent extent) {
    this.workers = workers;
    this.extent = extent;
  }

  static List<Measurement> run(Extent extent) {
    Integer only = Integer.getInteger("bench.workers");
    return (only == null ? SIZES.stream() : Stream.of(only))
        .limit(extent.of(SIZES.size(), 1))
        .flatMap(size -> run(size, extent).stream())
        .toList();
  }

  private static List<Measurement> run(int workers, Extent extent) {
    try (SessionsBench bench = new SessionsBench(workers, extent)) {
      bench.measure();
      return bench.figures;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", stop);
    }
  }

  private void measure() throws IOException, InterruptedException {
    List<BenchProcess> managers =
        IntStream.rangeClosed(1, MANAGERS).mapToObj(i -> start("m" + i)).toList();
    // Starts one worker node that keeps the network state it receives. All other workers run in the
    // Fleet, and only count the received bytes.
    BenchProcess worker = start("w1");
    connect(managers, worker);
    if (Boolean.getBoolean("bench.brief")) {
      return;
    }
    deploy(managers.get(0));

    String leading = managers.get(0).get("leader");
    BenchProcess leader =
        managers.stream().filter(each -> each.name().equals(leading)).findFirst().orElseThrow();
    double idle = idle(leader);
    update(leader, "internal", idle);
    update(leader, "published", idle);
    note("leader's resident memory", "MiB", leader.residentMegabytes());
    note("leader's live heap", "MiB", number(leader, "heap") / MIB);
    note("a worker's live heap", "MiB", number(worker, "heap") / MIB);

    kill(leader, managers.get(managers.get(0).equals(leader) ? 1 : 0));
    await(worker, "known", workers + MANAGERS, "nodes are still known to a worker");
  }

  private BenchProcess start(String name) {
    BenchProcess process =
        new BenchProcess(SessionsNode.class, folder.path(), name, List.of("-Xmx1g"));
    processes.add(process);
    return process;
  }

  private void connect(List<BenchProcess> managers, BenchProcess worker)
      throws InterruptedException {
    BenchProcess first = managers.get(0);
    first.get("init");
    String address = first.get("address");
    String token = first.get("token MANAGER");
    managers.stream().skip(1).forEach(other -> other.get("join " + token + " " + address));
    worker.get("join " + first.get("token WORKER") + " " + address);
    fleet.join(first.get("token WORKER"), address, workers - 1);

    Duration used = first.processorTime();
    double work = number(first, "work");
    Duration ofClients = ownProcessorTime();
    long begun = System.nanoTime();
    fleet.start();
    await(first, "ready", workers, "workers have a session");
    recordWithTarget("all connect at once", "s", 60, secondsSince(begun));
    double cpu = first.processorTime().minus(used).toMillis() / 1e3;
    note("all connect, leader's CPU", "s", cpu);
    note(
        "all connect, leader's compilers and collector",
        "s",
        Math.max(0, cpu - (number(first, "work") - work) / 1e9));
    note("all connect, workers' CPU", "s", ownProcessorTime().minus(ofClients).toMillis() / 1e3);
    recordWithTarget(
        "all connect, attempts", "per worker", 1.5, fleet.takeAttempts() / (workers - 1.0));
    await(worker, "known", workers + MANAGERS, "nodes are known to a worker");
    note("sent to a worker to begin", "kB", traffic().bytes() / 1e3 / workers);
  }

  private static Duration ownProcessorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private void deploy(BenchProcess manager) throws InterruptedException {
    for (int i = 0; i * TASKS_PER_OVERLAY < workers; i++) {
      int tasks = Math.min(TASKS_PER_OVERLAY, workers);
      manager.get(
          "deploy s" + i + " " + tasks + " " + (i % PUBLISHED_EVERY == 0 ? FIRST_PORT + 1 + i : 0));
    }
    manager.get("deploy internal " + UPDATED_TASKS + " 0");
    manager.get("deploy published " + UPDATED_TASKS + " " + FIRST_PORT);
    await(manager, "running", workers + 2 * UPDATED_TASKS, "tasks run");
  }

  /**
   * Records the CPU usage of the idle leader's process. Returns the fraction of a core that its
   * application threads use, excluding the JVM's compiler and garbage collector.
   */
  private double idle(BenchProcess leader) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep((long) SETTLE_MILLIS_PER_WORKER * workers);
    double[] percent = new double[extent.samples()];
    double work = number(leader, "work");
    long begun = System.nanoTime();
    for (int i = 0; i < percent.length; i++) {
      Duration before = leader.processorTime();
      long from = System.nanoTime();
      TimeUnit.MILLISECONDS.sleep(extent.of(SAMPLE_MILLIS, 100));
      percent[i] = leader.processorTime().minus(before).toMillis() / 10.0 / secondsSince(from);
    }
    recordWithTarget("idle leader", "% of a core", 10, percent);
    return (number(leader, "work") - work) / 1e9 / secondsSince(begun);
  }

  /**
   * Measures the traffic and the leader's CPU time for replacing all tasks of a service.
   *
   * @param idle the leader's idle load as a fraction of a core, which is subtracted
   */
  private void update(BenchProcess leader, String service, double idle)
      throws InterruptedException {
    for (int i = 0; i < extent.of(WARM_UP_UPDATES, 0); i++) {
      leader.get("update " + service);
    }
    traffic();
    double[] nodes = new double[extent.samples()];
    double[] kilobytes = new double[extent.samples()];
    double[] millis = new double[extent.samples()];
    for (int i = 0; i < millis.length; i++) {
      double work = number(leader, "work");
      long begun = System.nanoTime();
      leader.get("update " + service);
      Fleet.Traffic traffic = traffic();
      millis[i] = (number(leader, "work") - work) / 1e6 - idle * 1e3 * secondsSince(begun);
      nodes[i] = traffic.workers();
      kilobytes[i] = traffic.bytes() / 1e3;
    }
    note(service + " service updated, sent to", "workers", nodes);
    note(service + " service updated, sent", "kB", kilobytes);
    note(service + " service updated, leader's CPU", "ms", millis);
  }

  private void kill(BenchProcess leader, BenchProcess witness) throws InterruptedException {
    witness.get("watch");
    fleet.forgetSessions();
    long killed = System.nanoTime();
    long killedMillis = System.currentTimeMillis();
    leader.kill();
    await(witness, "successors " + leader.name(), 1, "managers lead");
    await(fleet::sessions, workers - 1, "workers have a session with the new leader");
    await(witness, "ready", workers, "workers are ready under the new leader");
    note("leader killed to all connected", "s", secondsSince(killed));
    note("leader killed, attempts", "per worker", fleet.takeAttempts() / (workers - 1.0));
    note("sent to a worker to resume", "kB", traffic().bytes() / 1e3 / workers);
    String[] losses = witness.get("losses").split(" ", -1);
    recordWithTarget("workers taken for down", "nodes", 0, Integer.parseInt(losses[0]));
    recordWithTarget("sessions lost under a living leader", "sessions", 0, fleet.lostSessions());
    recordWithTarget("tasks moved", "tasks", 0, Integer.parseInt(losses[1]));
    // The smallest benchmark run skips this measurement, because it takes six heartbeat periods.
    if (!extent.smallest()) {
      await(() -> number(witness, "managerDown") > 0 ? 1 : 0, 1, "dead leaders are down");
      note("leader killed to down", "s", (number(witness, "managerDown") - killedMillis) / 1e3);
    }
  }

  /**
   * Waits until the leader has stopped sending, and returns the traffic that the workers have
   * received since the previous call.
   */
  private Fleet.Traffic traffic() throws InterruptedException {
    Duration quiet =
        ManagerNetwork.PROPAGATION_DELAY.plus(ManagerNetwork.PAUSE_PER_NODE.multipliedBy(workers));
    await(() -> fleet.isQuietFor(quiet) ? 1 : 0, 1, "leaders have stopped sending");
    return fleet.takeTraffic();
  }

  private void note(String name, String unit, double... samples) {
    recordWithTarget(name, unit, Measurement.NO_TARGET, samples);
  }

  private void recordWithTarget(String name, String unit, double target, double... samples) {
    String title = String.format(Locale.ROOT, "sessions: %,d workers, %s", workers, name);
    Measurement figure = new Measurement(title, unit, samples, false, target, "");
    LOG.info("{}", figure.line());
    figures.add(figure);
  }

  private static double number(BenchProcess process, String question) {
    return Double.parseDouble(process.get(question));
  }

  /** Polls a process with a command until the answer is at least {@code wanted}. */
  static void await(BenchProcess process, String question, int wanted, String what)
      throws InterruptedException {
    await(() -> Integer.parseInt(process.get(question)), wanted, what);
  }

  private static void await(IntSupplier counter, int wanted, String what)
      throws InterruptedException {
    long begun = System.nanoTime();
    for (int count = 0; count < wanted; count = counter.getAsInt()) {
      LOG.debug("{} of {} {}", count, wanted, what);
      if (secondsSince(begun) > TIMEOUT.toSeconds()) {
        throw new IllegalStateException(
            "after " + TIMEOUT.toMinutes() + " min, only " + count + " of " + wanted + " " + what);
      }
      TimeUnit.MILLISECONDS.sleep(250);
    }
  }

  private static double secondsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e9;
  }

  @Override
  public void close() {
    processes.forEach(BenchProcess::close);
    fleet.close();
    folder.close();
  }
}
