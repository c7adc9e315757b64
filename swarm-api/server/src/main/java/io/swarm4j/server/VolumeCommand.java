package io.swarm4j.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Implements {@code swarm4j volume}, which has the commands that {@code docker volume} lacks. */
@Command(
    name = "volume",
    scope = ScopeType.INHERIT,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "Chooses between the copies of a local volume.")
final class VolumeCommand {
  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Command(
      name = "accept",
      description =
          "Makes a node's copy of a volume the data of its services. No other copy is deleted.")
  void accept(
      @Mixin NodeSocket socket,
      @Parameters(
              paramLabel = "VOLUME",
              description =
                  "The name of the volume. If replicas have different volumes of that name, append the former node, as in data@h2.")
          String volume,
      @Parameters(paramLabel = "NODE", description = "The node that has the copy.") String node,
      @Option(
              names = "--scope",
              paramLabel = "NAME",
              defaultValue = "",
              description = "The scope of a tenant's volume.")
          String scope) {
    String query =
        String.join(
            "&",
            NodeSocket.parameter("volume", volume),
            NodeSocket.parameter("node", node),
            NodeSocket.parameter("scope", scope));
    spec.commandLine().getOut().println(socket.ask("POST", "volumes/accept?" + query));
  }
}
