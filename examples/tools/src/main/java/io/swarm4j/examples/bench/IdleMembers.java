package io.swarm4j.examples.bench;

import static io.swarm4j.examples.bench.Measurement.NO_TARGET;

import io.swarm4j.examples.TestBed;
import io.swarm4j.examples.bench.Activity.OfThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Measures the idle members of a {@link SmallCluster}, its application without Swarm4J, and the
 * idle members of etcd, all in the same periods. It measures after 40 seconds, when the JIT
 * compiler is still at work, and again after ten minutes. The system property {@code bench.brief}
 * omits the second measurement.
 */
final class IdleMembers {
  private static final int WARM_UP_MILLIS = 40_000;
  private static final int STEADY_MILLIS = 600_000;
  private static final int WINDOW_MILLIS = 10_000;

  /** Matches the ids of nodes and Raft groups, and the serial numbers, in the names of threads. */
  private static final Pattern VARIABLE =
      Pattern.compile("[0-9a-z]{20,}|[0-9A-F]{12}|(?<=[-#a-z])\\d+(?!j)");

  /** Matches a thread's name and its id in the operating system in a thread dump. */
  private static final Pattern THREAD = Pattern.compile("(?m)^\"(.*)\" .* nid=(\\w+)");

  private static final List<Metric> METRICS =
      List.of(
          new Metric("CPU", "% of a core", Activity::percentOfCore),
          new Metric("wake-ups", "per second", Activity::wakeUpsPerSecond),
          new Metric("sent", "bytes per second", Activity::sentPerSecond),
          new Metric("written", "bytes per second", each -> each.perSecond(each.written())),
          new Metric("threads", "threads", each -> each.threads().size()),
          new Metric("resident memory", "MiB", Activity::residentMebibytes));

  private record Metric(String name, String unit, ToDoubleFunction<Activity> value) {}

  private final List<ProcessHandle> processes = new ArrayList<>();
  private final List<Activity[]> readings = new ArrayList<>();

  private final String phase;

  private IdleMembers(String phase) {
    this.phase = phase;
  }

  /** Returns the figures, and prints the activity of the members' threads. */
  static List<Measurement> measure(SmallCluster cluster, Extent extent)
      throws IOException, InterruptedException {
    try (EtcdTarget etcd = EtcdTarget.start()) {
      long begun = System.nanoTime();
      Thread.sleep(extent.of(WARM_UP_MILLIS, 0));
      List<Measurement> all =
          new IdleMembers("").sample(cluster, etcd.leaderAndFollowers(), extent);
      if (!extent.smallest() && !Boolean.getBoolean("bench.brief")) {
        Thread.sleep(Math.max(0, STEADY_MILLIS - (System.nanoTime() - begun) / 1_000_000));
        all.addAll(
            new IdleMembers(" after 10 min").sample(cluster, etcd.leaderAndFollowers(), extent));
      }
      return all;
    }
  }

  private List<Measurement> sample(SmallCluster cluster, List<ProcessHandle> etcd, Extent extent)
      throws IOException, InterruptedException {
    processes.addAll(etcd);
    processes.addAll(handles(cluster.members()));
    processes.add(cluster.plain().handle());
    readings.add(Activity.of(processes));
    for (int i = 0; i < extent.samples(); i++) {
      Thread.sleep(extent.of(WINDOW_MILLIS, 1_000));
      readings.add(Activity.of(processes));
    }
    BenchProcess leader = cluster.leader();
    List<BenchProcess> followers = cluster.followers(leader);
    printThreads("leader" + phase, leader);
    printThreads("follower" + phase, followers.get(0));
    List<Measurement> all = new ArrayList<>();
    for (Metric metric : METRICS) {
      all.add(compare("idle leader", metric, List.of(leader.handle()), etcd.subList(0, 1)));
      all.add(compare("idle follower", metric, handles(followers), etcd.subList(1, 3)));
      all.add(mean("without Swarm4J", metric, List.of(cluster.plain().handle())));
    }
    return all;
  }

  private static List<ProcessHandle> handles(List<BenchProcess> processes) {
    return processes.stream().map(BenchProcess::handle).toList();
  }

  private Measurement compare(
      String role, Metric metric, List<ProcessHandle> ours, List<ProcessHandle> etcd) {
    return mean(role, metric, ours).comparedWith("etcd", mean(role, metric, etcd));
  }

  /** Returns one sample for each window, which is the mean of the given processes. */
  private Measurement mean(String role, Metric metric, List<ProcessHandle> group) {
    double[] samples =
        IntStream.range(1, readings.size())
            .mapToDouble(end ->
                group.stream()
                    .map(process -> between(process, end - 1, end))
                    .mapToDouble(metric.value)
                    .average()
                    .orElseThrow())
            .toArray();
    return new Measurement(
        "member: " + role + phase + ", " + metric.name, metric.unit, samples, false, NO_TARGET, "");
  }

  private Activity between(ProcessHandle process, int firstReading, int lastReading) {
    int index = processes.indexOf(process);
    return readings.get(lastReading)[index].since(readings.get(firstReading)[index]);
  }

  /** Prints the activity of all windows together. Threads that differ in a number share a line. */
  private void printThreads(String role, BenchProcess member) {
    Map<Long, String> names = new HashMap<>();
    // Linux knows only the first 15 characters of a thread's name. The dump is requested from
    // outside, because the management classes would add to the member's memory.
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    THREAD
        .matcher(TestBed.execute(List.of(jcmd, "" + member.handle().pid(), "Thread.print")))
        .results()
        .forEach(thread -> names.put(Long.decode(thread.group(2)), thread.group(1)));
    Activity total = between(member.handle(), 0, readings.size() - 1);
    Map<String, OfThread> byName = new HashMap<>();
    total
        .threads()
        .forEach((id, thread) ->
            byName.merge(
                VARIABLE.matcher(names.getOrDefault(id, thread.name())).replaceAll("N"),
                thread,
                OfThread::plus));
    System.out.println(
        "member: threads of the idle " + role + " (% of a core, wake-ups per second)");
    byName.entrySet().stream()
        .filter(entry -> entry.getValue().wakeUps() > 0)
        .sorted(Comparator.comparingLong(entry -> -entry.getValue().cpuNanos()))
        .forEach(entry ->
            System.out.printf(
                Locale.ROOT,
                "  %6.3f %7.1f  %s%n",
                100.0 * entry.getValue().cpuNanos() / total.nanos(),
                total.perSecond(entry.getValue().wakeUps()),
                entry.getKey()));
  }
}
