package io.swarm4j.examples.faults;

import io.swarm4j.examples.DataFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code cluster-faults} command. It injects real faults into several processes of an
 * application, and checks the guarantees of its singleton, shards and schedule.
 */
@Command(
    name = "cluster-faults",
    mixinStandardHelpOptions = true,
    description =
        "Runs three and then five processes of an application that has a singleton, 16 shards and a scheduled"
            + " job. It kills, pauses, disconnects and upgrades the processes, discards or"
            + " copies their disks, and restarts them at each other's addresses. It cuts their"
            + " power, tears their logs, resizes the cluster and restores a backup on one member."
            + " It lets a worker node meet such a restored copy."
            + " It fills and freezes their disks, closes their ports and limits their CPU time."
            + " During a fault it also drains or removes a member, changes a"
            + " clock or a setting, or takes or restores a backup. Checks that no singleton or shard runs"
            + " twice at once, that every shard gets a worker again, and that no scheduled run is"
            + " lost or duplicated.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {"0:all guarantees held", "1:a guarantee was violated", "2:invalid arguments"})
public final class ClusterFaultsCommand implements Callable<Integer> {

  @Option(
      names = "--faults",
      description = "Number of faults to inject (default: ${DEFAULT-VALUE}).")
  private int faults = 100;

  @Option(names = "--seed", description = "Seed for the random choice of faults (default: random).")
  private long seed = System.nanoTime() % 100_000;

  @Option(
      names = "--failover",
      paramLabel = "SECONDS",
      description =
          "Time within which the work of a failed member should run elsewhere, from 2 to 60 seconds"
              + " (default: ${DEFAULT-VALUE}).")
  private int failover = 2;

  @Option(
      names = "--kinds",
      split = ",",
      paramLabel = "KIND",
      description = "Kinds of faults to inject (default: all of ${COMPLETION-CANDIDATES}).")
  private List<ClusterRun.Kind> kinds = List.of(ClusterRun.Kind.values());

  @Mixin private ClusterSizes sizes = new ClusterSizes();

  @Override
  public Integer call() throws Exception {
    if (faults < 1 || failover < 2 || failover > 60) {
      System.err.println(
          "cluster-faults: --faults must be 1 or more and --failover must be 2 to 60, but they are "
              + faults
              + " and "
              + failover);
      return 2;
    }
    List<Integer> all = sizes.get();
    System.out.println("seed " + seed);
    Path directory = DataFolder.create();
    Consumer<String> log = System.out::println;
    for (int i = 0; i < all.size(); i++) {
      int size = all.get(i);
      int share = (faults + i) / all.size();
      if (share == 0) {
        continue;
      }
      System.out.println(size + " members");
      Path own = Files.createTempDirectory(directory, size + "-members");
      List<String> violations;
      try (ClusterRun run = new ClusterRun(own, size, seed, Duration.ofSeconds(failover), log)) {
        violations = run.run(share, kinds);
      }
      if (!violations.isEmpty()) {
        violations.forEach(System.out::println);
        System.out.println("the members' data and logs are in " + own);
        return 1;
      }
    }
    System.out.println(
        "passed: no singleton or shard ran twice at once, no shard stayed without a worker, no"
            + " scheduled run was lost or duplicated, no call ran twice, no interrupted write was"
            + " applied late, no watch fell behind, no minority confirmed a write, and"
            + " neither the cluster nor a backup lacked a confirmed write");
    new DataFolder(directory).close();
    return 0;
  }
}
