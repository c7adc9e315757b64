package io.swarm4j.server.internal;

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
        "Reports problems of the node on this machine and, if the node is a manager, of its swarm."
            + " Exits with status 1 if it finds a problem. Notices go to the standard error stream, and do not change the status.")
public final class DoctorCommand implements Callable<Integer> {
  @Mixin private NodeSocket node = new NodeSocket();

  @Option(
      names = "--repair",
      description =
          "Also repairs the network configuration (ports, addresses and names) where it differs"
              + " from the intended state.")
  private boolean repair;

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public Integer call() {
    String[] parts = node.ask(repair ? "POST" : "GET", "doctor?notices=true").split("\n\n", 2);
    String verdict = parts[0];
    spec.commandLine().getOut().println(verdict);
    if (parts.length > 1) {
      spec.commandLine().getErr().println(parts[1]);
    }
    return verdict.equals("ok") ? 0 : 1;
  }
}
