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
        "Keeps a swarm busy while clients send requests and writes. It updates a service, drains,"
            + " pauses and halts nodes, rotates a secret, deploys stacks and runs jobs. Counts failed"
            + " requests and lost writes. To find leaks, it compares heap, threads, thread groups, file"
            + " descriptors and disk use at the end with their values after the first fifth of the"
            + " run.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:no request failed, no write was lost, and resource use did not grow",
      "1:a request failed, a write was lost, or resource use grew",
      "2:invalid arguments"
    })
public final class SoakCommand implements Callable<Integer> {

  @Option(
      names = "--seconds",
      description = "Minimum duration of the run in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds = 300;

  @Option(
      names = "--seed",
      description = "Seed for the random order of the operations (default: random).")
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
