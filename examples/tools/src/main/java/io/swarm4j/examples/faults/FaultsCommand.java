package io.swarm4j.examples.faults;

import io.swarm4j.examples.DataFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code faults} command. It injects real faults into several manager processes and checks that
 * they stay consistent.
 */
@Command(
    name = "faults",
    mixinStandardHelpOptions = true,
    description =
        "Runs three and then five managers as processes. It kills, pauses and disconnects them, fills and"
            + " slows down their disks, and restarts them at each other's addresses. Checks that no confirmed write is lost, that no read is"
            + " stale, and that the history of all calls is linearizable.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all checks passed",
      "1:a check failed, for example because a write was lost",
      "2:invalid arguments"
    })
public final class FaultsCommand implements Callable<Integer> {

  @Option(
      names = "--seconds",
      description = "Duration of the run in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds = 600;

  @Option(
      names = "--seed",
      description = "Seed for the random choice of faults and calls (default: random).")
  private long seed = System.nanoTime() % 100_000;

  @Option(
      names = "--pauses",
      description =
          "Injects no faults except pauses of the leader of up to 0.4 s, and checks that the leader"
              + " does not change.")
  private boolean pauses;

  @Mixin private ClusterSizes sizes = new ClusterSizes();

  @Override
  @SuppressWarnings("ClosingStandardOutputStreams") // The run only prints to the stream.
  public Integer call() throws Exception {
    List<Integer> all = sizes.get();
    System.out.println("seed " + seed);
    Path directory = DataFolder.create();
    for (int size : all) {
      System.out.println(size + " managers");
      Path own = Files.createTempDirectory(directory, size + "-managers");
      ConfirmedWrites ledger;
      try (FaultRun run = new FaultRun(own, size, seed, pauses, System.out::println)) {
        ledger = run.run(Duration.ofSeconds(seconds).dividedBy(all.size()));
      }
      System.out.println(ledger.report());
      if (!ledger.isSound()) {
        System.out.println("the managers' data, their logs and the history are in " + own);
        return 1;
      }
    }
    new DataFolder(directory).close();
    return 0;
  }
}
