package io.swarm4j.server.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.PicocliException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs a picocli command line, and prints errors that the user can fix as plain messages without
 * stack traces or secrets.
 *
 * @since 0.2.0
 */
public final class CommandLineRunner {
  private static final Set<String> DOCKER_COMMANDS =
      Set.of(
          "service", "stack", "swarm", "network", "secret", "config", "volume", "ps", "logs",
          "exec", "inspect", "events", "info");
  private static final Set<String> DOCKER_NODE_COMMANDS =
      Set.of("ls", "ps", "inspect", "update", "rm", "promote", "demote");

  private CommandLineRunner() {}

  /**
   * Parses the arguments and runs the command that they select.
   *
   * @return the exit code of the command
   */
  public static int execute(CommandLine line, String... args) {
    String[] expanded;
    try {
      expanded = ArgumentFiles.expand(line, args);
    } catch (ParameterException unreadable) {
      return misused(unreadable, args);
    }
    return line.setExpandAtFiles(false)
        .setExecutionExceptionHandler(CommandLineRunner::failed)
        .setParameterExceptionHandler(CommandLineRunner::misused)
        .execute(expanded);
  }

  /**
   * Prints a usage error and a pointer to {@code --help}. The full usage text is not printed,
   * because it would bury the error.
   */
  private static int misused(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(shown(SecretArgument.hide(String.valueOf(wrong.getMessage()), List.of(args))));
    if (!(wrong instanceof SettingsException)) {
      String advice = advice(wrong, args);
      if (advice.isEmpty()) {
        UnmatchedArgumentException.printSuggestions(wrong, err);
      } else {
        err.println(advice);
      }
      err.println("'" + command.getCommandSpec().qualifiedName() + " --help' lists the options.");
    }
    return CommandLine.ExitCode.USAGE;
  }

  /** Returns the remedy for a well-known usage error, or an empty string. */
  private static String advice(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    if (String.valueOf(wrong.getMessage()).contains("'--join'")
        && wrong instanceof CommandLine.MissingParameterException) {
      return "Write --join TOKEN ADDR. 'docker swarm join-token worker' on a manager prints both.";
    }
    if (wrong instanceof UnmatchedArgumentException unmatched && args.length > 0) {
      String first = unmatched.getUnmatched().stream().findFirst().orElse("");
      boolean isNode = command.getCommandSpec().findOption("--join") != null;
      String group =
          command.getSubcommands().containsKey("node") && DOCKER_COMMANDS.contains(first)
              ? first
              : isNode && DOCKER_NODE_COMMANDS.contains(first) ? "node " + first : "";
      if (!group.isEmpty()) {
        return "Use the docker CLI for this: set DOCKER_HOST to the node's socket, such as"
            + " unix:///run/swarm4j/engine.sock, and run 'docker "
            + group
            + "'.";
      }
    }
    return "";
  }

  private static String shown(String message) {
    return Printable.lines(Disclosure.withoutCredentials(message));
  }

  /**
   * Prints the message of an error that the user can fix, such as a rejected request or a missing
   * secret, without a stack trace. Any other exception is rethrown.
   */
  private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (!(failure instanceof SwarmException || failure instanceof PicocliException)) {
      throw failure;
    }
    command.getErr().println(shown(String.valueOf(failure.getMessage())));
    return CommandLine.ExitCode.SOFTWARE;
  }
}
