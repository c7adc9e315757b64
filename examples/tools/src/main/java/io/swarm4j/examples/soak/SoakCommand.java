package io.swarm4j.examples.soak;

import io.swarm4j.examples.DataFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code soak} command. It keeps operating on a swarm under load, and checks for failed
 * requests, lost writes and resource leaks.
 */
@Command(
    name = "soak",
    mixinStandardHelpOptions = true,
    description =
        "Updates, drains, pauses and loses nodes of a swarm, rotates a secret and deploys stacks"
            + " while clients call and write. Counts failed requests and lost writes, and compares"
            + " heap, threads, descriptors and disk with those after the first part.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:no request failed, no write was lost, nothing has grown",
      "1:something did",
      "2:wrong usage"
    })
public final class SoakCommand implements Callable<Integer> {

  @Option(names = "--seconds", description = "For how long (default: ${DEFAULT-VALUE})")
  private int seconds = 300;

  @Option(names = "--seed", description = "What the order is drawn from (default: random)")
  private long seed = System.nanoTime() % 100_000;

  @Override
  @SuppressWarnings("ClosingStandardOutputStreams") // The run only prints to the stream.
  public Integer call() throws Exception {
    System.out.println("seed " + seed);
    Path directory = DataFolder.create();
    try (DataFolder data = new DataFolder(directory);
        SoakRun run = new SoakRun(directory, seed, System.out::println)) {
      return run.run(Duration.ofSeconds(seconds)) ? 0 : 1;
    }
  }
}
