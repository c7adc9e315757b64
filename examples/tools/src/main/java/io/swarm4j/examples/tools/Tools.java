package io.swarm4j.examples.tools;

import io.swarm4j.examples.bench.BenchCommand;
import io.swarm4j.examples.compare.CompareCommand;
import io.swarm4j.examples.containers.ContainerFaultsCommand;
import io.swarm4j.examples.faults.ClusterFaultsCommand;
import io.swarm4j.examples.faults.FaultsCommand;
import io.swarm4j.examples.soak.SoakCommand;
import io.swarm4j.server.internal.CommandLineRunner;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Starts the maintainers' tools. The script {@code examples/run} builds this module and calls this
 * class when its first argument names one of these commands.
 */
@Command(
    name = "examples/run",
    description = "Runs the tools that measure and stress Swarm4J.",
    synopsisSubcommandLabel = "<command>",
    subcommands = {
      BenchCommand.class,
      FaultsCommand.class,
      ClusterFaultsCommand.class,
      ContainerFaultsCommand.class,
      SoakCommand.class,
      CompareCommand.class,
      Simulate.class,
      CommandLine.HelpCommand.class
    })
public final class Tools {
  private Tools() {}

  public static void main(String[] args) {
    System.exit(CommandLineRunner.execute(new CommandLine(new Tools()), args));
  }
}
