package io.swarm4j.examples.faults;

import io.swarm4j.examples.DataFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code cluster-faults} command. It injects real faults into three processes of an
 * application, and checks the guarantees of its singleton, shards and schedule.
 */
@Command(
    name = "cluster-faults",
    mixinStandardHelpOptions = true,
    description =
        "Runs three copies of an application with a singleton, 16 shards and a schedule; kills,"
            + " pauses, cuts off and upgrades them, and takes or copies their disks, while it drains or removes them, sets clocks, or changes their failover time. Checks that no two"
            + " holders work at once, no shard stays without a worker, and no scheduled run is lost"
            + " or doubled.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {"0:all held", "1:something did not", "2:wrong usage"})
public final class ClusterFaultsCommand implements Callable<Integer> {

  @Option(names = "--faults", description = "How many (default: ${DEFAULT-VALUE})")
  private int faults = 100;

  @Option(names = "--seed", description = "What the faults are drawn from (default: random)")
  private long seed = System.nanoTime() % 100_000;

  @Option(
      names = "--failover",
      paramLabel = "SECONDS",
      description = "The members' failover time, 2 to 60 (default: ${DEFAULT-VALUE})")
  private int failover = 2;

  @Override
  public Integer call() throws Exception {
    if (faults < 1 || failover < 2 || failover > 60) {
      System.err.println(
          "cluster-faults: expected --faults of 1 or more and --failover from 2 to 60, not "
              + faults
              + " and "
              + failover);
      return 2;
    }
    System.out.println("seed " + seed);
    Path directory = DataFolder.create();
    List<String> violations;
    Consumer<String> log = System.out::println;
    try (ClusterRun run = new ClusterRun(directory, seed, Duration.ofSeconds(failover), log)) {
      violations = run.run(faults);
    }
    if (!violations.isEmpty()) {
      violations.forEach(System.out::println);
      System.out.println("the members' data and logs are in " + directory);
      return 1;
    }
    System.out.println("no two holders at work, no shard without a worker, no run lost or doubled");
    new DataFolder(directory).close();
    return 0;
  }
}
