package io.swarm4j.examples.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The benchmarks that {@code examples/run bench} offers, in the order in which they run. */
@SuppressWarnings("ImmutableEnumChecker") // The functions and lists are never changed.
enum Benchmark {
  START(StartBench::run),
  CREATE(CreateBench::run),
  SCALE(ScaleBench::run),
  PLACE(PlaceBench::many),
  PLACE_LARGE(PlaceBench::large),
  HEAP(HeapBench::run),
  LOGS(LogsBench::run),
  COMMIT(CommitBench::writes, Program.ETCD),
  TRANSACT(CommitBench::transactions, Program.ETCD),
  READ(ReadBench::run, Program.ETCD),
  CLUSTER(ClusterBench::run, Program.ETCD, Program.KILL),
  QUEUE(QueueBench::run, Program.POSTGRESQL),
  LONG_QUEUE(QueueBench::longQueue),
  SNAPSHOT(SnapshotBench::run),
  FAILOVER(FailoverBench::run),
  HANDOVER(HandoverBench::run),
  MEMBER(MemberBench::run, Program.ETCD, Program.SS),
  SESSIONS(SessionsBench::run),
  LB(LbBench::run, Program.NGINX, Program.NGINX_STREAM, Program.HAPROXY, Program.WRK),
  HEALTH(HealthBench::run),
  DNS(DnsBench::run, Program.DNSPERF),
  API(ApiBench::run),
  METRICS(MetricsBench::run),
  SCOPES(ScopesBench::run),
  GROWTH(GrowthBench::run),
  USAGE(UsageBench::run),
  KERNEL(KernelBench::run, Program.NFT, Program.WRK, Program.IPERF, Program.NGINX),
  UPDATE(UpdateBench::run),
  JVM_UPDATE(JvmUpdateBench::run),
  MOVE(MoveBench::run),
  LOSS(LossBench::run),
  LOSS_DRAIN(LossBench::drainOfMany),
  SIM_CASE(SimBench::testCase),
  SIM_DAY(SimBench::day),
  SIM_LARGE(SimBench::large),
  NODE(NodeBench::run),
  NEW_NODE(NewNodeBench::run),
  FOOTPRINT(FootprintBench::run),
  DOCKER(DockerBench::run);

  private final Function<Extent, List<Measurement>> run;
  private final List<Program> programs;

  Benchmark(Function<Extent, List<Measurement>> run, Program... programs) {
    this.run = run;
    this.programs = List.of(programs);
  }

  /** Returns the name that selects this benchmark on the command line, such as {@code sim-day}. */
  String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns whether this benchmark runs only when the user names it explicitly. Such a benchmark
   * either takes a long time, or changes this machine in other ways than by creating files.
   */
  boolean isOnRequest() {
    return this == DOCKER
        || this == CLUSTER
        || this == QUEUE
        || this == LONG_QUEUE
        || this == NODE
        || this == NEW_NODE
        || this == FOOTPRINT
        || this == FAILOVER
        || this == HANDOVER
        || this == MEMBER
        || this == SESSIONS
        || this == GROWTH
        || this == USAGE
        || this == JVM_UPDATE
        || this == LOSS_DRAIN;
  }

  /** Returns the prerequisites of this benchmark that this machine lacks. */
  List<String> missing() {
    List<String> missing = new ArrayList<>();
    programs.stream()
        .filter(each -> !each.isInstalled())
        .map(Program::toString)
        .forEach(missing::add);
    boolean installsNode = this == NODE || this == NEW_NODE || this == FOOTPRINT;
    if ((installsNode || this == KERNEL || this == DOCKER)
        && !Files.isWritable(Path.of("/proc/sys/kernel/hostname"))) {
      missing.add("Linux and root");
    }
    if (installsNode && NodeBench.archive().isEmpty()) {
      missing.add("the server archive (build it with ./mvnw package)");
    }
    return missing;
  }

  List<Measurement> run(Extent extent) {
    return run.apply(extent);
  }
}
