package io.swarm4j.examples.compare;

import io.swarm4j.examples.ExamplesHome;
import io.swarm4j.examples.TestBed;
import io.swarm4j.examples.compare.Comparison.Finding;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.server.internal.TemporaryFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code compare} command. It sends the same docker commands to Swarm4J and to Docker's swarm
 * mode, which serves as the reference, and reports the differences.
 */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description =
        "Sends the same random docker commands to Docker's swarm mode and to a Swarm4J node, each"
            + " on its own test host. Prints every difference in output or state that"
            + " docs/docker-compatibility.md does not list. Needs Linux and root.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:no undeclared difference was found",
      "1:an undeclared difference was found",
      "2:invalid arguments"
    })
public final class CompareCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Option(
      names = "--sequences",
      description = "Number of random command sequences to run (default: ${DEFAULT-VALUE}).")
  private int sequences = 200;

  @Option(
      names = "--seed",
      description =
          "Seed of the first sequence. Each further sequence uses the next seed (default:"
              + " ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "SEED",
      description = "Runs only the sequences with these seeds, and ignores --seed and --sequences.")
  private List<Long> only = new ArrayList<>();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (sequences < 1) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "--sequences must be 1 or more, but is " + sequences);
    }
    Path page = ExamplesHome.file("testbed").resolveSibling("../docs/docker-compatibility.md");
    Declared declared = new Declared(Files.readString(page));
    try (TemporaryFolder folder = TemporaryFolder.create();
        TestBed bed = TestBed.up(2)) {
      Process node = startNode(bed, folder.path());
      try {
        for (int host = 0; host < 2; host++) {
          bed.docker(host, "tag", "swarm4j/base", Sequences.IMAGE + ":1");
          bed.docker(host, "tag", "swarm4j/base", Sequences.IMAGE + ":2");
        }
        bed.docker(0, "swarm", "init", "--advertise-addr", bed.address(0));
        try (Side docker = new Side(bed.engine(0), folder.path().resolve("docker"));
            Side ours = new Side(awaitNode(node, folder.path()), folder.path().resolve("ours"))) {
          return compare(new Comparison(docker, ours, declared));
        }
      } finally {
        node.destroy();
        if (!node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
          node.destroyForcibly();
        }
      }
    }
  }

  private int compare(Comparison comparison) throws IOException, InterruptedException {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    List<Long> seeds =
        only.isEmpty() ? LongStream.range(seed, seed + sequences).boxed().toList() : only;
    List<Long> differing = new ArrayList<>();
    int done = 0;
    for (long each : seeds) {
      if (done > 0 && done % 20 == 0) {
        out.println(done + " of " + seeds.size() + " sequences are done");
        out.flush();
      }
      done++;
      List<Step> steps = Sequences.of(each);
      List<Finding> findings = comparison.run(steps);
      if (!findings.isEmpty()) {
        differing.add(each);
        out.println("seed " + each + ":");
        int shown = 0;
        for (Finding finding : findings) {
          steps.subList(shown, finding.step() + 1).forEach(step -> out.println("$ " + step));
          shown = finding.step() + 1;
          finding.differences().forEach(out::println);
        }
        out.println();
        out.flush();
      }
    }
    comparison.clear();
    out.println(
        seeds.size()
            + " sequences: "
            + (differing.isEmpty()
                ? "no undeclared difference"
                : "differences with the seeds " + differing));
    out.flush();
    return differing.isEmpty() ? 0 : 1;
  }

  /**
   * Starts a Swarm4J server process on the second test host. The node is named h1, like the host
   * that runs Docker's swarm mode.
   */
  private static Process startNode(TestBed bed, Path folder) throws IOException {
    List<String> command =
        new ArrayList<>(bed.on(1, System.getProperty("java.home") + "/bin/java"));
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.swarm4j.server.Main"));
    command.addAll(List.of("node", "--init", "--name=h1", "--data-plane=kernel"));
    command.add("--advertise=" + bed.address(1));
    command.add("--docker-host=" + bed.engine(1));
    command.add("--data=" + folder.resolve("data"));
    command.add("--engine=" + folder.resolve("sock"));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  /** Waits until the node serves its Engine API, and returns the API's address. */
  private static String awaitNode(Process node, Path folder)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!Files.readString(folder.resolve("log")).contains("DOCKER_HOST=")) {
      if (node.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() > end) {
        throw new UnavailableException(
            "the Swarm4J node did not start; its log follows:\n"
                + Files.readString(folder.resolve("log")));
      }
    }
    return "unix://" + folder.resolve("sock");
  }
}
