package io.swarm4j.server;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j doctor} command, which asks a running node for its own problems and those of
 * its swarm.
 */
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Reports what is wrong with the node of this machine and, on a manager, with its swarm. Exits"
            + " with 1 if there is anything.")
final class DoctorCommand implements Callable<Integer> {
  @Mixin private NodeSocket node = new NodeSocket();

  @Option(names = "--repair", description = "Corrects ports, addresses and names.")
  private boolean repair;

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public Integer call() {
    String verdict = node.ask(repair ? "POST" : "GET", "doctor");
    spec.commandLine().getOut().println(verdict);
    return verdict.equals("ok") ? 0 : 1;
  }
}
