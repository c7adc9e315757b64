package io.swarm4j.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j backup} command, which asks a running manager to write a backup of the swarm's
 * state.
 */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Writes the state of the swarm to an encrypted backup file while the manager keeps running,"
            + " and prints the key of the backup. To restore the backup, run `swarm4j node"
            + " --restore FILE --key KEY`. To back up a stopped manager, run `swarm4j node --data"
            + " DIR --backup FILE`.")
final class BackupCommand implements Runnable {
  @Mixin private NodeSocket node = new NodeSocket();

  @Parameters(paramLabel = "FILE", description = "The backup file to write.")
  private Path file = Path.of("");

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public void run() {
    String path = URLEncoder.encode(file.toAbsolutePath().normalize().toString(), UTF_8);
    spec.commandLine().getOut().println(node.ask("POST", "backup?file=" + path));
  }
}
