package io.swarm4j.server.internal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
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
    description =
        "Moves, archives and restores local volumes, and decides which copy holds the data.")
public final class VolumeCommand {
  private static final String VOLUME =
      "The name of the volume. If several nodes have it, append the node, as in data@h2.";

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  /** The option that selects a tenant's volume. */
  static final class OfScope {
    @Option(names = "--scope", paramLabel = "NAME", description = "The scope of a tenant's volume.")
    private String name = "";
  }

  @Command(
      name = "move",
      description =
          "Stops the tasks of a volume, copies and verifies its files, and starts the tasks on the new node. The former copy is kept.")
  void move(
      @Mixin NodeSocket socket,
      @Parameters(paramLabel = "VOLUME", description = VOLUME) String volume,
      @Parameters(paramLabel = "NODE", description = "The new node of the volume.") String node,
      @Mixin OfScope scope) {
    spec.commandLine().getOut().println(transfer(socket, volume, scope).move(node));
  }

  @Command(name = "archive", description = "Writes the files of a volume as a tar archive.")
  void archive(
      @Mixin NodeSocket socket,
      @Parameters(paramLabel = "VOLUME", description = VOLUME) String volume,
      @Parameters(
              paramLabel = "FILE",
              description = "The archive to write, or - for the standard output.")
          Path file,
      @Option(
              names = "--pause",
              description = "Pauses the tasks that write to the volume meanwhile.")
          boolean pause,
      @Mixin OfScope scope) {
    if (file.toString().equals("-")) {
      // System.out would hide a failed write.
      transfer(socket, volume, scope).archive(pause, new FileOutputStream(FileDescriptor.out));
    } else {
      transfer(socket, volume, scope).archive(pause, file);
    }
  }

  @Command(
      name = "restore",
      description =
          "Replaces the files of a volume that no task uses with those of a tar archive, or creates a missing volume.")
  void restore(
      @Mixin NodeSocket socket,
      @Parameters(paramLabel = "VOLUME", description = VOLUME) String volume,
      @Parameters(
              paramLabel = "FILE",
              description = "The tar or tar.gz archive to read, or - for the standard input.")
          Path file,
      @Option(
              names = "--node",
              paramLabel = "NODE",
              defaultValue = "",
              description = "The new node of a volume whose node is down or has lost it.")
          String node,
      @Mixin OfScope scope) {
    VolumeTransfer transfer = transfer(socket, volume, scope);
    spec.commandLine()
        .getOut()
        .println(
            file.toString().equals("-")
                ? transfer.restore(node, System.in)
                : transfer.restore(node, file));
  }

  private VolumeTransfer transfer(NodeSocket socket, String volume, OfScope scope) {
    return new VolumeTransfer(socket, volume, scope.name, spec.commandLine().getErr());
  }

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
      @Mixin OfScope scope) {
    String query =
        String.join(
            "&",
            NodeSocket.parameter("volume", volume),
            NodeSocket.parameter("node", node),
            NodeSocket.parameter("scope", scope.name));
    spec.commandLine().getOut().println(socket.ask("POST", "volumes/accept?" + query));
  }

  @Command(
      name = "release",
      description =
          "Forgets a volume and keeps its files. Its tasks start empty on a node that has no copy.")
  void release(
      @Mixin NodeSocket socket,
      @Parameters(paramLabel = "VOLUME", description = VOLUME) String volume,
      @Mixin OfScope scope) {
    String query =
        NodeSocket.parameter("volume", volume) + "&" + NodeSocket.parameter("scope", scope.name);
    spec.commandLine().getOut().println(socket.ask("POST", "volumes/release?" + query));
  }

  @Command(
      name = "confirm-restore",
      description =
          "Lets tasks start with local volumes after a restore or a forced new cluster, and accepts the client certificates of the backup again. First lists what to check.")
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
