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
    description = "Decides which copy of a local volume holds the data.")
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

  @Command(
      name = "release",
      description =
          "Forgets a volume and keeps its files. Its tasks start empty on a node that has no copy.")
  void release(
      @Mixin NodeSocket socket,
      @Parameters(
              paramLabel = "VOLUME",
              description =
                  "The name of the volume. If several nodes have it, append the node, as in data@h2.")
          String volume,
      @Option(
              names = "--scope",
              paramLabel = "NAME",
              defaultValue = "",
              description = "The scope of a tenant's volume.")
          String scope) {
    String query =
        NodeSocket.parameter("volume", volume) + "&" + NodeSocket.parameter("scope", scope);
    spec.commandLine().getOut().println(socket.ask("POST", "volumes/release?" + query));
  }

  @Command(
      name = "confirm-restore",
      description =
          "Lets tasks start with local volumes after a restore or a forced new cluster. First lists the silent nodes and the further copies.")
  int confirmRestore(
      @Mixin NodeSocket socket,
      @Option(names = "--yes", description = "Confirms even if the list is not empty.")
          boolean yes) {
    String risks = socket.ask("GET", "volumes/restore");
    if (!risks.isBlank()) {
      spec.commandLine().getOut().println(risks);
      if (!yes) {
        spec.commandLine()
            .getErr()
            .println(
                "The restore is not confirmed. Start those nodes, accept the current copy of each volume, and add --yes once the records are right.");
        return 1;
      }
    }
    spec.commandLine().getOut().println(socket.ask("POST", "volumes/restore"));
    return 0;
  }
}
