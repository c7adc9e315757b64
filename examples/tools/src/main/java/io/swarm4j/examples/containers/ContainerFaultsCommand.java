package io.swarm4j.examples.containers;

import io.swarm4j.examples.DataFolder;
import io.swarm4j.examples.ExamplesHome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code container-faults} command, which runs the sequences of a range of seeds. */
@Command(
    name = "container-faults",
    mixinStandardHelpOptions = true,
    description =
        "Takes the program of the tutorial on containers through crashes, reboots, updates and"
            + " ordinary mistakes, on a real Docker Engine. Checks that no confirmed row is lost,"
            + " that no volume has two database servers, and that the web service answers after"
            + " each start. Needs Linux and root.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {"0:all guarantees held", "1:a guarantee was violated", "2:invalid arguments"})
public final class ContainerFaultsCommand implements Callable<Integer> {
  @Option(names = "--seed", description = "Seed of the first sequence (default: random).")
  private long seed = Math.floorMod(System.nanoTime(), 100_000);

  @Option(names = "--seeds", description = "Number of sequences (default: ${DEFAULT-VALUE}).")
  private int seeds = 1;

  @Option(
      names = "--events",
      split = ",",
      paramLabel = "EVENT",
      description = "Events of each sequence (default: all of ${COMPLETION-CANDIDATES}).")
  private List<Event> events = List.of(Event.values());

  @Option(
      names = "--release",
      description = "Checks the previous release, which is 0.12.0, instead of this checkout.")
  private @Nullable String release;

  @Option(
      names = "--compose",
      description =
          "Runs a compose file instead, and compares each sequence with docker compose up.")
  private boolean compose;

  @Option(
      names = "--machines",
      description =
          "Runs the tutorial on three machines instead, through redeployments, a kill, a reboot, a"
              + " power cut and a restart of the engine.")
  private boolean machines;

  @Option(
      names = "--moves",
      description =
          "Moves a database between three machines instead, with faults at the steps of the moves, and restores it from a backup.")
  private boolean moves;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (seeds < 1) {
      System.err.println("container-faults: --seeds must be 1 or more, but is " + seeds);
      return 2;
    }
    if ((machines && moves)
        || ((machines || moves)
            && (compose || release != null || !events.equals(List.of(Event.values()))))) {
      System.err.println(
          "container-faults: --machines and --moves each have their own program and events; choose one, and omit --compose, --release and"
              + " --events");
      return 2;
    }
    ContainerRun run = new ContainerRun(ExamplesHome.file(""), events, release);
    if (moves) {
      return checkMoves(run);
    }
    int failed = 0;
    for (long each = seed; each < seed + seeds; each++) {
      System.out.println("seed " + each);
      Path home = Files.createTempDirectory("swarm4j-machine");
      try {
        Consumer<String> report = line -> System.out.println("  " + line);
        if (machines) {
          run.checkThreeMachines(each, home, report);
        } else if (compose) {
          run.checkBesideCompose(each, home, report);
        } else {
          run.check(each, home, report);
        }
        new DataFolder(home).close();
      } catch (Violation violation) {
        failed++;
        System.out.println("FAILED: " + violation.getMessage());
        System.out.println(
            "The logs and the disk are in "
                + home
                + ". Repeat the sequence with --seed "
                + each
                + ".");
      }
    }
    System.out.println((seeds - failed) + " of " + seeds + " sequences passed");
    return failed == 0 ? 0 : 1;
  }

  /** Plays all sequences on the same machines, whose start takes longer than a sequence. */
  private int checkMoves(ContainerRun run) throws IOException, InterruptedException {
    Path home = Files.createTempDirectory("swarm4j-machine");
    try {
      run.checkMoves(
          home,
          line -> System.out.println("  " + line),
          sequence -> {
            for (long each = seed; each < seed + seeds; each++) {
              System.out.println("seed " + each);
              sequence.play(each);
            }
          });
    } catch (Violation violation) {
      System.out.println("FAILED: " + violation.getMessage());
      System.out.println("The logs and the disks are in " + home + ".");
      return 1;
    }
    new DataFolder(home).close();
    System.out.println(seeds + " of " + seeds + " sequences passed");
    return 0;
  }
}
