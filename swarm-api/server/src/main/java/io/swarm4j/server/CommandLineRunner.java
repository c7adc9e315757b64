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

/** Runs a command line so that what its user has to mend is told in plain words. */
public final class CommandLineRunner {
  private CommandLineRunner() {}

  /**
   * Runs the command that the arguments name.
   *
   * @return the exit code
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

  /** Says what is wrong, and where the options are listed: the list itself would hide it. */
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
   * What the engine refuses, or a secret that is not where it should be, is the user's to mend, and
   * needs no stack trace.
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
