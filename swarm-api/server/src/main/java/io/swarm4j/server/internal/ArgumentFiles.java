package io.swarm4j.server.internal;

import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Replaces each argument of the form {@code @FILE} with the arguments in that file. The syntax is
 * picocli's, but picocli's own expansion reads only the default charset.
 *
 * <p>A file that holds a secret is not expanded here but is read by {@link SecretArgument}, so that
 * the secret never becomes an argument that an error message could quote.
 */
final class ArgumentFiles {
  private static final String JOIN = "--join";
  private static final String TOKEN_PREFIX = "SWMTKN-";

  private final CommandLine command;
  private final List<String> expanded = new ArrayList<>();
  private final Set<Path> visited = new HashSet<>();

  private ArgumentFiles(CommandLine command) {
    this.command = command;
  }

  /**
   * Returns the arguments, with each {@code @FILE} replaced by the arguments in that file.
   *
   * @throws ParameterException if a file exists but cannot be read
   */
  static String[] expand(CommandLine command, String... arguments) {
    ArgumentFiles files = new ArgumentFiles(command);
    for (String argument : arguments) {
      files.visited.clear();
      files.add(argument);
    }
    return files.expanded.toArray(String[]::new);
  }

  private void add(String argument) {
    String option = expanded.isEmpty() ? "" : expanded.getLast();
    if (argument.startsWith("@@")) {
      expanded.add(argument.substring(1));
    } else if (!namesFile(argument)) {
      expanded.add(argument);
    } else if (SecretArgument.OPTIONS.contains(option)) {
      expanded.addAll(option.equals(JOIN) ? joinArguments(argument) : List.of(argument));
    } else if (visited.add(path(argument).toAbsolutePath().normalize())) {
      try {
        read(path(argument)).forEach(this::add);
      } catch (IOException | IllegalArgumentException unreadable) {
        throw new ParameterException(
            command,
            "'" + argument + "' cannot be read: " + FileErrors.reason(unreadable, path(argument)));
      }
    }
  }

  /**
   * Replaces an {@code @FILE} argument of {@code --join} with the words in the file, in two cases:
   * the file contains a token followed by a manager's address, or the file is a pipe. Otherwise
   * returns the argument unchanged, and {@link SecretArgument} reads the token later.
   */
  private static List<String> joinArguments(String argument) {
    try {
      // Reads the file. If it is a pipe, such as the shell's <(...), it cannot be read again, so
      // its content is returned below instead of its name.
      List<String> words = read(path(argument));
      boolean withAddress =
          words.size() > 1
              && words.get(0).startsWith(TOKEN_PREFIX)
              && !words.get(1).startsWith(TOKEN_PREFIX);
      return withAddress || !Files.isRegularFile(path(argument)) ? words : List.of(argument);
    } catch (IOException | IllegalArgumentException unreadable) {
      return List.of(argument); // SecretArgument reads the file later and reports the error.
    }
  }

  private static boolean namesFile(String argument) {
    try {
      return argument.length() > 1 && argument.startsWith("@") && Files.isReadable(path(argument));
    } catch (InvalidPathException plainText) {
      return false;
    }
  }

  private static Path path(String argument) {
    return Path.of(argument.substring(1));
  }

  private static List<String> read(Path file) throws IOException {
    StreamTokenizer words = new StreamTokenizer(new StringReader(TextFile.read(file)));
    words.resetSyntax();
    words.wordChars(' ' + 1, 255);
    words.whitespaceChars(0, ' ');
    words.whitespaceChars(0xa0, 0xa0);
    words.quoteChar('"');
    words.quoteChar('\'');
    words.commentChar('#');
    List<String> arguments = new ArrayList<>();
    while (words.nextToken() != StreamTokenizer.TT_EOF) {
      arguments.add(TextFile.requireValid(words.sval, words.lineno()));
    }
    return arguments;
  }
}
