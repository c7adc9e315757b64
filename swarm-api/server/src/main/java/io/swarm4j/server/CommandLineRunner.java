package io.swarm4j.server;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import java.io.PrintWriter;
import java.util.List;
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
      UnmatchedArgumentException.printSuggestions(wrong, err);
      err.println("'" + command.getCommandSpec().qualifiedName() + " --help' lists the options.");
    }
    return CommandLine.ExitCode.USAGE;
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
