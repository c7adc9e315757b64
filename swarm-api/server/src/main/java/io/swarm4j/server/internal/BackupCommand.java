package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import java.net.URLEncoder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
public final class BackupCommand implements Runnable {
  @Mixin private NodeSocket node = new NodeSocket();

  @Parameters(paramLabel = "FILE", description = "The backup file to write or to show.")
  private Path file = Path.of("");

  @Option(
      names = "--show",
      description =
          "Prints the time, revision and content of an existing backup instead of writing one."
              + " This needs no running node.")
  private boolean show;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "With --show, also checks the whole file with its key. Use @FILE to read the key from a"
              + " file, or - to read it from the variable SWARM_BACKUP_KEY.")
  private @Nullable String key;

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public void run() {
    if (show) {
      String secret =
          key == null ? null : SecretArgument.read(key, SecretArgument.BACKUP_KEY, System.getenv());
      spec.commandLine().getOut().println(SwarmNode.describeBackup(file, secret));
      return;
    }
    if (key != null) {
      throw new ParameterException(
          spec.commandLine(), "--key requires --show, because each new backup gets a new key");
    }
    String path = URLEncoder.encode(file.toAbsolutePath().normalize().toString(), UTF_8);
    spec.commandLine().getOut().println(node.ask("POST", "backup?file=" + path));
    // The node logs the warning too, in case this user cannot read the node's file.
    try {
      SwarmNode.describeBackup(file, null)
          .lines()
          .filter(line -> line.startsWith("Warning:"))
          .forEach(spec.commandLine().getErr()::println);
    } catch (SwarmException unreadable) {
      spec.commandLine()
          .getErr()
          .println(
              "The backup was written, but this command cannot tell whether it is complete: "
                  + unreadable.getMessage());
    }
  }
}
