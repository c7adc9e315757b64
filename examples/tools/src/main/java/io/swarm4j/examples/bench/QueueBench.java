package io.swarm4j.examples.bench;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Measures enqueued jobs on one member and on three, in turns with db-scheduler. */
final class QueueBench implements AutoCloseable {
  /** The time after which the receipts of all enqueuing calls have expired. */
  private static final int RECEIPT_MILLIS = 190_000;

  private final BenchFolder folder = BenchFolder.make();
  private final List<BenchProcess> members = new ArrayList<>();
  private final Extent extent;

  private record Sample(double rate, double cpuMillis) {
    static Sample of(int count, IntConsumer work, DoubleSupplier cpu) {
      double cpuBefore = cpu.getAsDouble();
      long begun = System.nanoTime();
      work.accept(count);
      return new Sample(
          count * 1e9 / (System.nanoTime() - begun), (cpu.getAsDouble() - cpuBefore) / count);
    }
  }

  private QueueBench(Extent extent) {
    this.extent = extent;
  }

  static List<Measurement> run(Extent extent) {
    List<Measurement> all = new ArrayList<>();
    try (DbSchedulerSide peer = new DbSchedulerSide()) {
      peer.start();
      for (int size : List.of(1, 3)) {
        try (QueueBench cluster = new QueueBench(extent)) {
          cluster.start(size);
          all.addAll(cluster.throughput(peer));
          all.add(size == 1 ? cluster.calls() : cluster.punctuality());
        }
      }
    } catch (IOException | SQLException failed) {
      throw new IllegalStateException("PostgreSQL is not usable", failed);
    }
    return all;
  }

  /** Measures what a long history of jobs and a long queue cost one member. */
  static List<Measurement> longQueue(Extent extent) {
    try (QueueBench cluster = new QueueBench(extent)) {
      cluster.start(1);
      List<Measurement> all = new ArrayList<>(List.of(cluster.heapAfterJobs()));
      all.addAll(cluster.fullQueue());
      return all;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the benchmark was interrupted", interrupted);
    }
  }

  private void start(int size) {
    for (List<String> flags : SmallCluster.addresses(size)) {
      members.add(
          new BenchProcess(QueueMember.class, folder.path(), "m" + (members.size() + 1), flags));
    }
    SmallCluster.await(
        members,
        "the members",
        () -> members.stream().allMatch(each -> each.get("troubles").isEmpty()));
  }

  /** Enqueues at a follower if there is one, because most members of a cluster are followers. */
  private Sample work(int count) {
    String leader = members.get(0).get("leader");
    BenchProcess caller =
        members.stream()
            .filter(each -> !each.name().equals(leader))
            .findFirst()
            .orElse(members.get(0));
    return Sample.of(count, jobs -> caller.ask("work " + jobs).join(), this::cpuMillis);
  }

  private double cpuMillis() {
    return members.stream().mapToDouble(each -> (double) each.processorTime().toMillis()).sum();
  }

  private List<Measurement> throughput(DbSchedulerSide peer) {
    int count = extent.of(10_000, 20);
    work(2 * count);
    peer.work(2 * count);
    List<Sample> ours = new ArrayList<>();
    List<Sample> theirs = new ArrayList<>();
    for (int i = 0; i < extent.samples(); i++) {
      ours.add(work(count));
      theirs.add(Sample.of(count, peer::work, peer::cpuMillis));
    }
    String name = members.size() == 1 ? "queue, 1 member" : "queue, 3 members";
    return List.of(
        rate(name, ours).comparedWith("db-scheduler", rate(name, theirs)),
        cpu(name, ours).comparedWith("db-scheduler", cpu(name, theirs)));
  }

  private static Measurement rate(String name, List<Sample> samples) {
    return new Measurement(
        name,
        "jobs/s",
        samples.stream().mapToDouble(Sample::rate).toArray(),
        true,
        Measurement.NO_TARGET,
        "");
  }

  private static Measurement cpu(String name, List<Sample> samples) {
    return cost(
        name + ", CPU",
        "ms per job",
        Measurement.NO_TARGET,
        samples.stream().mapToDouble(Sample::cpuMillis).toArray());
  }

  private static Measurement cost(String name, String unit, double target, double... samples) {
    return new Measurement(name, unit, samples, false, target, "");
  }

  private Measurement calls() {
    int count = extent.of(10_000, 20);
    IntConsumer work = calls -> members.get(0).ask("call " + calls).join();
    work.accept(count);
    double[] samples = new double[extent.samples()];
    Arrays.setAll(samples, i -> Sample.of(count, work, this::cpuMillis).cpuMillis());
    return cost("calls, 1 member, CPU", "ms per call", 1.6, samples);
  }

  private Measurement heapAfterJobs() {
    int few = extent.of(20_000, 20);
    Measurement early = heapAfter(few);
    return heapAfter(9 * few).comparedWith("20,000 jobs", early);
  }

  private Measurement heapAfter(int furtherJobs) {
    // The jobs come in rounds, so that the queue itself stays short.
    for (int done = 0; done < furtherJobs; done += 10_000) {
      work(Math.min(10_000, furtherJobs - done));
    }
    double megabytes = Long.parseLong(members.get(0).get("heap")) / 1e6;
    return cost("queue, heap after 200,000 jobs", "MB", Measurement.NO_TARGET, megabytes);
  }

  private Measurement punctuality() {
    double[] delays = new double[extent.of(25, 1)];
    for (int i = 0; i < delays.length; i++) {
      Instant due = Instant.parse(members.get(0).get("due"));
      Instant started =
          Collections.max(
              members.stream().map(each -> Instant.parse(each.get("started"))).toList());
      delays[i] = Duration.between(due, started).toNanos() / 1e6;
    }
    return cost("queue, due to start", "ms", 50, delays);
  }

  /** Compares a queue that is nearly full of tomorrow's requests with one that holds 100. */
  private List<Measurement> fullQueue() throws InterruptedException {
    BenchProcess member = members.get(0);
    int added = extent.of(97_900, 100);
    member.get("fill 100");
    Measurement few = cpu("", shortSamples());
    Measurement idleWithFew = idle();
    long heap = Long.parseLong(member.get("heap"));
    member.ask("fill " + added).join();
    Measurement many = cpu("queue of 100,000", shortSamples());
    Measurement idleWithMany = idle();
    double bytes = (double) (Long.parseLong(member.get("heap")) - heap) / added;
    return List.of(
        many.comparedWith("queue of 100", few),
        idleWithMany.comparedWith("queue of 100", idleWithFew),
        cost("queue of 100,000, heap", "bytes per request", 500, bytes));
  }

  private List<Sample> shortSamples() {
    return IntStream.range(0, extent.samples()).mapToObj(i -> work(extent.of(2_000, 10))).toList();
  }

  private Measurement idle() throws InterruptedException {
    Thread.sleep(extent.of(RECEIPT_MILLIS, 0));
    int window = extent.of(30_000, 10);
    double before = cpuMillis();
    Thread.sleep(window);
    return cost(
        "queue of 100,000, idle CPU",
        "ms per second",
        Measurement.NO_TARGET,
        (cpuMillis() - before) * 1000 / window);
  }

  @Override
  public void close() {
    try (folder) {
      members.forEach(BenchProcess::close);
    }
  }
}
