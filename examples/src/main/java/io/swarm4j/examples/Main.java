package io.swarm4j.examples;

import io.swarm4j.examples.apps.SampleImages;
import io.swarm4j.examples.bench.BenchCommand;
import io.swarm4j.examples.compare.CompareCommand;
import io.swarm4j.examples.faults.ClusterFaultsCommand;
import io.swarm4j.examples.faults.FaultsCommand;
import io.swarm4j.examples.soak.SoakCommand;
import io.swarm4j.server.CommandLineRunner;
import io.swarm4j.server.NodeCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line that starts every example: {@code examples/run <command> [args]}. */
@Command(
    name = "examples/run",
    description = "Runs the examples of Swarm4J.",
    synopsisSubcommandLabel = "<command>",
    subcommands = {
      Quickstart.class,
      Up.class,
      BenchCommand.class,
      Simulate.class,
      FaultsCommand.class,
      ClusterFaultsCommand.class,
      SoakCommand.class,
      CompareCommand.class,
      CommandLine.HelpCommand.class
    })
public final class Main implements Runnable {

  private final CommandLine commandLine =
      new CommandLine(this).addSubcommand(NodeCommand.line(SampleImages.all()));

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  @SuppressWarnings("unused") // picocli reads it
  private boolean help;

  private Main() {}

  public static void main(String[] args) {
    System.exit(CommandLineRunner.execute(new Main().commandLine, args));
  }

  /** Without a command there is nothing to run: prints the usage. */
  @Override
  public void run() {
    commandLine.usage(commandLine.getOut());
  }
}
