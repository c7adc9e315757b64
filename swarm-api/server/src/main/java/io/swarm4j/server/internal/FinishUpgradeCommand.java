package io.swarm4j.server.internal;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j finish-upgrade} command, which raises the swarm's feature level after all
 * nodes have been upgraded.
 */
@Command(
    name = "finish-upgrade",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Completes a rolling upgrade by enabling the features of the new version. Run this command"
            + " after all nodes have been upgraded.")
public final class FinishUpgradeCommand implements Runnable {
  @Mixin private NodeSocket node = new NodeSocket();

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().getOut().println(node.ask("POST", "finish-upgrade"));
  }
}
