package io.swarm4j.server;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.os.internal.Heap;
import io.swarm4j.server.internal.BackupCommand;
import io.swarm4j.server.internal.CertificateCommand;
import io.swarm4j.server.internal.CleanUpCommand;
import io.swarm4j.server.internal.CommandLineRunner;
import io.swarm4j.server.internal.DoctorCommand;
import io.swarm4j.server.internal.ExplainCommand;
import io.swarm4j.server.internal.FinishUpgradeCommand;
import io.swarm4j.server.internal.LogOutput;
import io.swarm4j.server.internal.NodeCommand;
import io.swarm4j.server.internal.QuotaCommand;
import io.swarm4j.server.internal.ReleaseCommand;
import io.swarm4j.server.internal.RestartCommand;
import io.swarm4j.server.internal.ScopeCommand;
import io.swarm4j.server.internal.UpCommand;
import io.swarm4j.server.internal.Version;
import io.swarm4j.server.internal.VolumeCommand;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The entry point of the {@code swarm4j} program, which is run as {@code bin/swarm4j <command>
 * [args]}.
 *
 * @since 0.2.0
 */
@Command(
    name = "swarm4j",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "Runs and operates the nodes of a swarm.",
    synopsisSubcommandLabel = "<command>",
    footer =
        "Run `swarm4j prepare` once to create class archives that make nodes start faster with this"
            + " Java installation.")
public final class Main implements Runnable {

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  private Main() {}

  public static void main(String[] args) {
    System.setErr(LogOutput.to(System.err));
    Heap.claim();
    System.exit(run(args));
  }

  /**
   * Runs the command that the first argument names, and returns its exit code. Only that command is
   * built, because building each picocli command adds to the start-up time.
   */
  private static int run(String... args) {
    Supplier<CommandLine> named = args.length == 0 ? null : commands().get(args[0]);
    if (named == null) {
      return CommandLineRunner.execute(line(), args);
    }
    CommandLine command = named.get().setCommandName("swarm4j " + args[0]);
    if (command.getCommand() instanceof NodeCommand node) {
      node.ownProcess(List.of(args));
    }
    return CommandLineRunner.execute(command, Arrays.copyOfRange(args, 1, args.length));
  }

  /** Builds the command line with all subcommands. */
  static CommandLine line() {
    CommandLine line = new CommandLine(new Main());
    commands().forEach((name, command) -> line.addSubcommand(name, command.get()));
    return line.addSubcommand("help", new CommandLine.HelpCommand());
  }

  private static Map<String, Supplier<CommandLine>> commands() {
    Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
    commands.put("node", () -> NodeCommand.line(JvmImages.NONE));
    commands.put("up", () -> new CommandLine(new UpCommand()));
    commands.put("doctor", () -> new CommandLine(new DoctorCommand()));
    commands.put("explain", () -> new CommandLine(new ExplainCommand()));
    commands.put("promote", ReleaseCommand::promote);
    commands.put("abort", ReleaseCommand::abort);
    commands.put("scope", () -> new CommandLine(new ScopeCommand()));
    commands.put("volume", () -> new CommandLine(new VolumeCommand()));
    commands.put("quota", () -> new CommandLine(new QuotaCommand()));
    commands.put("certificate", () -> new CommandLine(new CertificateCommand()));
    commands.put("backup", () -> new CommandLine(new BackupCommand()));
    commands.put("restart", () -> new CommandLine(new RestartCommand()));
    commands.put("clean-up", () -> new CommandLine(new CleanUpCommand()));
    commands.put("finish-upgrade", () -> new CommandLine(new FinishUpgradeCommand()));
    return commands;
  }

  /** Prints the usage help. Picocli calls this method when no subcommand is given. */
  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
