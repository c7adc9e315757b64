package io.swarm4j.examples.faults;

import io.swarm4j.examples.DataFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code faults} command. It injects real faults into three manager processes and checks that
 * they stay consistent.
 */
@Command(
    name = "faults",
    mixinStandardHelpOptions = true,
    description =
        "Runs three managers as processes, kills, stops and cuts them off, fills and slows down"
            + " their disks, and checks that no confirmed write is lost, no read is stale, and the"
            + " history of all calls is linearizable.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {"0:nothing was lost", "1:something was", "2:wrong usage"})
public final class FaultsCommand implements Callable<Integer> {

  @Option(names = "--seconds", description = "For how long (default: ${DEFAULT-VALUE})")
  private int seconds = 600;

  @Option(names = "--seed", description = "What the faults are drawn from (default: random)")
  private long seed = System.nanoTime() % 100_000;

  @Option(
      names = "--pauses",
      description =
          "Only stop the leading manager for up to 0.4 s at a time, which must not cost it the lead")
  private boolean pauses;

  @Override
  @SuppressWarnings("ClosingStandardOutputStreams") // The run only prints to the stream.
  public Integer call() throws Exception {
    System.out.println("seed " + seed);
    Path directory = DataFolder.create();
    ConfirmedWrites ledger;
    try (FaultRun run = new FaultRun(directory, seed, pauses, System.out::println)) {
      ledger = run.run(Duration.ofSeconds(seconds));
    }
    System.out.println(ledger.report());
    if (!ledger.isSound()) {
      System.out.println("the managers' data, their logs and the history are in " + directory);
      return 1;
    }
    new DataFolder(directory).close();
    return 0;
  }
}
