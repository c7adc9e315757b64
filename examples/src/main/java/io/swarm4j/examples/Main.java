package io.swarm4j.examples;

import io.swarm4j.examples.apps.SampleImages;
import io.swarm4j.server.internal.CommandLineRunner;
import io.swarm4j.server.internal.NodeCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The entry point of the examples, which {@code examples/run <command> [args]} calls. */
@Command(
    name = "examples/run",
    description = "Runs the examples of Swarm4J.",
    synopsisSubcommandLabel = "<command>",
    footerHeading = "%nTools for maintainers, which are built when you first call one:%n",
    footer = {
      "  bench             Measures the speed of Swarm4J, beside its peers.",
      "  faults            Checks that managers lose no confirmed write under faults.",
      "  cluster-faults    Checks an application's cluster under faults.",
      "  container-faults  Checks real containers through crashes and reboots.",
      "  soak              Keeps a swarm busy for a long time, and looks for leaks.",
      "  compare           Compares the answers of a node with those of Docker."
    },
    subcommands = {Quickstart.class, Up.class, CommandLine.HelpCommand.class})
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

  /** Prints the usage help. This method is called when no command is given. */
  @Override
  public void run() {
    commandLine.usage(commandLine.getOut());
  }
}
